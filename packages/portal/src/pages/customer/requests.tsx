import { AreaField, Badge, Empty, Pairs, Panel, Rows, SelectField, Two, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { OwnRequest } from '../../api/index.ts'
import { act, to, usePortal } from '../context.ts'
import { More } from '../more.tsx'
import { PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { refusalText } from '../refusal-text.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'
import { UndistributedNotice } from './undistributed.tsx'

const tones = { open: 'info', done: 'ok', refused: 'bad' } as const

/** Orders and questions to the vendor. */
export function RequestsPage({ query }: PageProps) {
  const { texts, format, me } = usePortal()
  const { nowMs } = useLive()
  const words = texts.requests
  const { value, trouble } = useRead('requests', {})
  return (
    <>
      <PageHead title={texts.pages.requests} />
      <Trouble error={trouble} />
      {me.company?.hasContract && <BoughtUnits />}
      {value && (
        <div class="cols-wide">
          <Panel title={words.sent}>
            {value.requests.length === 0 ? (
              <Empty title={words.none}>{words.noneHint}</Empty>
            ) : (
              <Rows
                label={words.sent}
                columns={[
                  { title: words.text, look: 'wrap' },
                  { title: words.state, look: 'corner' },
                  { title: words.at, look: 'half' },
                  { title: words.answer, look: 'wrap line' },
                ]}
                rows={value.requests.map(({ id, kind, text, by, atMs, state, answer }) => ({
                  key: id,
                  look: 'two',
                  cells: [
                    <Two first={text} second={words.kinds[kind]} />,
                    <Badge tone={tones[state]}>{words.states[state]}</Badge>,
                    <Two first={format.moment(atMs, nowMs())} second={by} />,
                    answer ?? '',
                  ],
                }))}
              />
            )}
            <More count={value.requests.at(-1)?.earlier} />
          </Panel>
          {me.company?.role === 'reader' ? (
            <Panel title={words.ask} foot={texts.access.onlyWriters}>
              <div class="panel-body">
                <Pairs pairs={[[words.salesman, value.salesman]]} />
              </div>
            </Panel>
          ) : (
            <Send salesman={value.salesman} text={query.get('text') ?? ''} />
          )}
        </div>
      )}
    </>
  )
}

function Send({ salesman, text: first }: { salesman: string; text: string }) {
  const { texts, format, refresh } = usePortal()
  const words = texts.requests
  const [kind, setKind] = useState<OwnRequest['kind']>('units')
  const [text, setText] = useState(first)
  const [problem, setProblem] = useState<string>()
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    if (text.trim() === '') return setProblem(words.missing)
    setProblem(undefined)
    try {
      const sentence = text.trim().replaceAll(/\s*\n\s*/g, ' ')
      await act('sendRequest', { kind: kind === 'contact' ? 'contact' : 'units', text: sentence })
      setText('')
      toast(words.isSent, words.isSentHint)
      refresh()
    } catch (error) {
      setProblem(refusalText(error, texts, format))
    }
  }
  return (
    <form class="panel" noValidate onSubmit={(event) => void submit(event)}>
      <div class="panel-head">
        <h2>{words.ask}</h2>
      </div>
      <div class="panel-body stack">
        <Pairs pairs={[[words.salesman, salesman]]} />
        <SelectField
          label={words.kind}
          value={kind}
          onChange={(event) => setKind(event.currentTarget.value as OwnRequest['kind'])}
        >
          <option value="units">{words.kinds.units}</option>
          <option value="contact">{words.kinds.contact}</option>
        </SelectField>
        <AreaField
          label={words.text}
          hint={words.textHint}
          error={problem}
          maxLength={1_500}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </div>
      <div class="dialog-foot">
        <button class="button main" type="submit">
          {words.send}
        </button>
      </div>
    </form>
  )
}

/** Shows the units that are bought but not distributed, before somebody orders more. */
function BoughtUnits() {
  const { texts } = usePortal()
  const { value } = useRead('licenses', {})
  const link = (
    <a class="button small" href={to('licenses')}>
      {texts.pages.licenses}
    </a>
  )
  return value === undefined ? null : <UndistributedNotice licenses={value} action={link} />
}
