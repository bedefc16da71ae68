import { AreaField, Badge, Notice, Panel, TextField, useLive } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { DeskInstallation, RouteAnswer } from '../../api/index.ts'
import { act, listPath, server, usePortal } from '../context.ts'
import { todayOf } from '../installation-text.ts'
import { KeyGiven } from '../key-given.tsx'
import { PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { refusalText } from '../refusal-text.ts'
import { DeskTable } from './list-page.tsx'

/** The page on which the desk issues emergency keys by telephone, and sees all that were issued. */
export function EmergenciesPage({ query: given }: PageProps) {
  const { texts, format } = usePortal()
  const words = texts.emergencies
  const query = new URLSearchParams(given)
  query.delete('id')
  /** The count of keys issued here. A change of it rebuilds the list, which then shows the new key. */
  const [issues, setIssues] = useState(0)
  return (
    <>
      <PageHead title={texts.pages.emergencies} />
      <div class="stack">
        <Issue first={given.get('id') ?? ''} onIssue={() => setIssues(issues + 1)} />
        <DeskTable
          key={issues}
          list="deskEmergencies"
          title={words.given}
          query={query}
          fixed={{ sort: query.get('sort') ?? '-day' }}
          rowKey={({ installation, day }) => `${installation} ${day}`}
          words={words}
          columns={[
            {
              name: 'day',
              title: texts.emergency.day,
              sorted: true,
              look: 'corner',
              cell: ({ day }) => format.columnDay(day),
            },
            {
              name: 'customer',
              title: texts.today.customer,
              sorted: true,
              filter: 'text',
              look: 'lead',
              cell: ({ customerName }) => customerName,
            },
            {
              name: 'installation',
              title: texts.today.installation,
              filter: 'text',
              look: 'half',
              cell: ({ installation }) => <span class="code">{installation}</span>,
            },
            { name: 'number', title: words.number, look: 'num low', cell: ({ number }) => words.nth(number) },
            {
              name: 'by',
              title: texts.history.by,
              look: 'half clip',
              cell: ({ by, byPhone }) => (
                <>
                  {by}{' '}
                  {byPhone && (
                    <Badge tone="info" icon="phone">
                      {texts.emergency.byPhone}
                    </Badge>
                  )}
                </>
              ),
            },
            {
              name: 'reason',
              title: texts.emergency.reason,
              look: 'wrap line',
              cell: ({ reason }) => reason,
            },
          ]}
        />
      </div>
    </>
  )
}

type Field = 'installation' | 'caller' | 'proof' | 'reason'
const fields: readonly Field[] = ['installation', 'caller', 'proof', 'reason']

function Issue({ first, onIssue }: { first: string; onIssue: () => void }) {
  const { texts, format, me, refresh } = usePortal()
  const words = texts.emergencies
  const [values, setValues] = useState<Readonly<Record<Field, string>>>({
    installation: first,
    caller: '',
    proof: '',
    reason: '',
  })
  const [problem, setProblem] = useState<{ readonly at?: Field; readonly text: string }>()
  const [made, setMade] = useState<RouteAnswer<'emergencyByPhone'>>()
  const found = useInstallation(values.installation)
  const { nowMs } = useLive()
  const isEnded = found !== undefined && found.contractUntil < todayOf(found, nowMs())
  const mayIssue = me.desk !== 'reader'
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    const missing = fields.find((name) => values[name].trim() === '')
    if (missing !== undefined) return setProblem({ at: missing, text: texts.missing(words.fields[missing]) })
    if (found === undefined) return setProblem({ at: 'installation', text: words.unknown })
    setProblem(undefined)
    const given = Object.fromEntries(
      fields.map((name) => [name, values[name].trim().replaceAll(/\s*\n\s*/g, ' ')]),
    )
    try {
      setMade(await act('emergencyByPhone', { ...(given as Record<Field, string>), installation: found.id }))
      onIssue()
      refresh()
    } catch (error) {
      setProblem({ text: refusalText(error, texts, format) })
    }
  }
  const field = (name: Field) => ({
    label: words.fields[name],
    hint: words.hints[name],
    maxLength: name === 'caller' ? 100 : 1_000,
    value: values[name],
    error: problem?.at === name ? problem.text : undefined,
    onInput: (event: { readonly currentTarget: { readonly value: string } }) =>
      setValues({ ...values, [name]: event.currentTarget.value }),
  })
  return (
    <form noValidate onSubmit={(event) => void submit(event)}>
      <Panel title={words.issue}>
        <div class="panel-body cols-2">
          <div class="stack">
            <TextField {...field('installation')} placeholder="TR-XXXX-XXXX-XXXX-XXXX" autocomplete="off" />
            {found && (
              <Notice
                tone={found.emergency.left > 0 && !isEnded ? 'info' : 'bad'}
                title={`${found.customerName}, ${found.alias}`}
              >
                <p>
                  {found.emergency.left > 0
                    ? texts.emergency.willBe(
                        found.emergency.used + 1,
                        found.emergency.used + found.emergency.left,
                      )
                    : texts.emergency.noneLeft(
                        found.emergency.next ? format.calendarDay(found.emergency.next) : '',
                      )}
                </p>
                {isEnded && <p>{texts.emergency.ended}</p>}
              </Notice>
            )}
            <TextField {...field('caller')} autocomplete="off" />
          </div>
          <div class="stack">
            <AreaField {...field('proof')} />
            <AreaField {...field('reason')} />
          </div>
        </div>
        {problem !== undefined && problem.at === undefined && (
          <div class="panel-body">
            <Notice tone="bad" title={problem.text} />
          </div>
        )}
        <div class="dialog-foot">
          <button class="button main" type="submit" disabled={!mayIssue}>
            {texts.emergency.action}
          </button>
        </div>
      </Panel>
      {made && (
        <KeyGiven
          given={made}
          title={texts.emergency.given(found?.alias ?? '')}
          steps={words.steps(made.fileName)}
          onClose={() => setMade(undefined)}
        />
      )}
    </form>
  )
}

const pauseMs = 300

/** Looks up the installation whose id a clerk types during a telephone call. */
function useInstallation(typed: string): DeskInstallation | undefined {
  const { beat } = useLive()
  const [found, setFound] = useState<DeskInstallation>()
  useEffect(() => {
    const id = typed.trim().toUpperCase()
    setFound((before) => (before?.id === id ? before : undefined))
    if (!/^TR(-[0-9A-Z]{4}){4}$/.test(id)) return
    const timer = setTimeout(() => {
      server
        .ask<{ rows: readonly DeskInstallation[] }>(`${listPath('deskInstallations')}?installation=${id}`)
        .then(
          ({ rows }) => setFound(rows.find((row) => row.id === id)),
          () => undefined,
        )
    }, pauseMs)
    return () => clearTimeout(timer)
  }, [typed, beat])
  return found
}
