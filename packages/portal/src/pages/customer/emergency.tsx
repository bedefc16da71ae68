import { AreaField, Badge, Empty, Meter, Notice, Pairs, Panel, Rows, SelectField, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Installation, RouteAnswer } from '../../api/index.ts'
import { act, to, usePortal } from '../context.ts'
import { mostImportant, todayOf } from '../installation-text.ts'
import { KeyGiven } from '../key-given.tsx'
import { PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { refusalText } from '../refusal-text.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'

/** The page for emergency keys, which let the ERP work today whatever has happened to the license or the cluster. */
export function EmergencyPage({ query }: PageProps) {
  const { texts, format } = usePortal()
  const { nowMs } = useLive()
  const words = texts.emergency
  const { value, trouble } = useRead('emergencies', {})
  const [chosen, setChosen] = useState(query.get('id') ?? '')
  const able =
    value?.installations.filter(
      ({ validUntil, state }) => validUntil && !['released', 'revoked'].includes(state),
    ) ?? []
  const one = able.find(({ id }) => id === chosen) ?? mostImportant(able)
  const today = one === undefined ? format.day(nowMs()) : format.calendarDay(todayOf(one, nowMs()))
  const isToday = (installation: string, day: string) =>
    value?.installations.some((each) => each.id === installation && todayOf(each, nowMs()) === day) === true
  return (
    <>
      <PageHead title={words.title} aside={words.onlyToday} />
      <Trouble error={trouble} />
      {value && (
        <div class="cols-wide">
          {one === undefined ? (
            <Panel title={words.make(today)}>
              <Empty
                title={words.none}
                action={
                  <a class="button" href={to('installations')}>
                    {texts.pages.installations}
                  </a>
                }
              >
                {words.noneHint}
              </Empty>
            </Panel>
          ) : (
            <Make
              one={one}
              all={able}
              today={today}
              hasToday={value.issued.some(
                ({ installation, day }) => installation === one.id && isToday(installation, day),
              )}
              onChoose={setChosen}
            />
          )}
          <div class="stack">
            {one && <Quota one={one} phone={value.phone} />}
            <Panel title={words.before}>
              {value.issued.length === 0 ? (
                <Empty title={words.noneYet}>{words.noneYetHint}</Empty>
              ) : (
                <Rows
                  label={words.before}
                  columns={[
                    { title: words.day },
                    { title: words.who, look: 'wrap line' },
                    { title: words.state, look: 'corner' },
                  ]}
                  rows={value.issued.map(({ installation, day, by, reason, byPhone }) => ({
                    key: `${installation} ${day}`,
                    cells: [
                      format.calendarDay(day),
                      <>
                        {value.installations.find(({ id }) => id === installation)?.alias ?? installation},{' '}
                        {by}
                        {byPhone && ` (${words.byPhone})`}
                        <span class="sub">{reason}</span>
                      </>,
                      isToday(installation, day) ? (
                        <Badge tone="emergency">{words.today}</Badge>
                      ) : (
                        <Badge tone="idle">{words.over}</Badge>
                      ),
                    ],
                  }))}
                />
              )}
            </Panel>
          </div>
        </div>
      )}
    </>
  )
}

const situations = ['up', 'down'] as const

function Make({
  one,
  all,
  today,
  hasToday,
  onChoose,
}: {
  one: Installation
  all: readonly Installation[]
  today: string
  hasToday: boolean
  onChoose: (id: string) => void
}) {
  const { texts, format, me, refresh } = usePortal()
  const words = texts.emergency
  const [situation, setSituation] = useState<(typeof situations)[number]>('up')
  const [reason, setReason] = useState('')
  const [problem, setProblem] = useState<{ readonly at?: 'reason'; readonly text: string }>()
  const [given, setGiven] = useState<RouteAnswer<'emergency'>>()
  const mayAsk = me.company?.role !== 'reader'
  const { used, left, next } = one.emergency
  const { nowMs } = useLive()
  const isEnded = !hasToday && one.contractUntil < todayOf(one, nowMs())
  const count = hasToday
    ? words.exists
    : isEnded
      ? words.ended
      : left > 0
        ? words.willBe(used + 1, used + left)
        : words.noneLeft(next ? format.calendarDay(next) : '')
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    if (reason.trim() === '') return setProblem({ at: 'reason', text: words.reasonMissing })
    setProblem(undefined)
    try {
      setGiven(
        await act('emergency', { installation: one.id, reason: reason.trim().replaceAll(/\s*\n\s*/g, ' ') }),
      )
      refresh()
    } catch (error) {
      setProblem({ text: refusalText(error, texts, format) })
    }
  }
  return (
    <form class="panel" noValidate onSubmit={(event) => void submit(event)}>
      <div class="panel-head">
        <h2>{words.make(today)}</h2>
      </div>
      <div class="panel-body stack">
        <SelectField
          label={words.installation}
          value={one.id}
          onChange={(event) => onChoose(event.currentTarget.value)}
        >
          {all.map(({ id, alias, type }) => (
            <option key={id} value={id}>
              {alias}, {texts.types[type]} · {id}
            </option>
          ))}
        </SelectField>
        <fieldset class="choices">
          <legend class="label">{words.what}</legend>
          {situations.map((name) => (
            <label class="choice" key={name}>
              <input
                type="radio"
                name="situation"
                value={name}
                checked={situation === name}
                onChange={() => setSituation(name)}
              />
              <span>
                <b>{words.situations[name].title}</b>
                <span class="hint">{words.situations[name].hint}</span>
              </span>
            </label>
          ))}
        </fieldset>
        <AreaField
          label={words.reason}
          hint={words.reasonHint}
          error={problem?.at === 'reason' ? problem.text : undefined}
          maxLength={500}
          value={reason}
          onInput={(event) => setReason(event.currentTarget.value)}
        />
        {problem !== undefined && problem.at === undefined && <Notice tone="bad" title={problem.text} />}
        <Notice tone="emergency" title={count}>
          {!isEnded && <p>{words.again}</p>}
        </Notice>
      </div>
      <div class="dialog-foot">
        {!mayAsk && <span class="left">{words.notReader}</span>}
        <button class="button main" type="submit" disabled={!mayAsk || isEnded}>
          {words.action}
        </button>
      </div>
      {given && (
        <KeyGiven
          given={given}
          title={words.given(one.alias)}
          steps={words.situations[situation].steps(given.fileName)}
          onClose={() => setGiven(undefined)}
        />
      )}
    </form>
  )
}

function Quota({ one, phone }: { one: Installation; phone: string }) {
  const { texts, format } = usePortal()
  const words = texts.emergency
  const { used, left, next } = one.emergency
  return (
    <Panel title={words.quota} aside={<span class="quiet">{words.inThreeMonths}</span>}>
      <div class="panel-body">
        <p class="quota">
          <b>{used}</b> {words.usedOf(used + left)}
        </p>
        <Meter used={used} total={used + left} label={words.usedOf(used + left)} />
        <div class="gap-top">
          <Pairs
            pairs={[
              [words.left, left],
              [words.next, next && format.calendarDay(next)],
              [words.more, words.call(phone)],
            ]}
          />
        </div>
      </div>
    </Panel>
  )
}
