import { Badge, type Page, Panel, useAnswer, useLive } from '@tranca/web'
import type { IncidentRow, TimelineRow } from '../server/lists/history.ts'
import { to, useMonitor } from './context.ts'

/** The limit on the incidents that the first page shows. */
const SHOWN_MAX = 5

/** The unannounced incidents of the last 24 hours, for the first page. It shows nothing if there was none. */
export function RecentIncidents() {
  const { texts, format, server } = useMonitor()
  const words = texts.audit
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone
  const query = new URLSearchParams({ show: 'recent', language: format.language, zone, size: '200' })
  const { value } = useAnswer<Page<IncidentRow>>(server, `/v1/monitor/timeline?${query}`)
  if (!value?.rows.length) return null
  // If there are too many incidents, the warnings are left out first.
  const shown = value.rows
    .toSorted((a, b) => Number(b.severity === 'bad') - Number(a.severity === 'bad'))
    .slice(0, SHOWN_MAX)
  const link = <a href={to('audit', { show: 'faults', from: '24h' })}>{words.allIncidents}</a>
  return (
    <Panel title={words.recent(format.number(value.total))} aside={link}>
      <ul class="incidents">
        {value.rows
          .filter((row) => shown.includes(row))
          .map((row) => (
            <li key={row.key}>
              <span class="quiet">
                <Period of={row} />
              </span>
              <IncidentStory row={row} />
            </li>
          ))}
      </ul>
    </Panel>
  )
}

/** The summary of an incident, with its entries folded below it. */
export function IncidentStory({ row }: { row: IncidentRow }) {
  const { texts, format } = useMonitor()
  const words = texts.audit
  const { severity = 'warn', isPlanned, title, notes, entries } = row
  return (
    <div class="incident">
      <p>
        <Badge tone={isPlanned ? 'info' : severity}>
          {isPlanned ? words.planned : words.severities[severity]}
        </Badge>{' '}
        {title}
      </p>
      {notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
      {entries.length > 1 && (
        <details>
          <summary>{words.details(format.number(entries.length))}</summary>
          <ul>
            {entries.map((entry) => (
              <li key={entry.key}>
                <span class="quiet">
                  <Period of={entry} />
                </span>{' '}
                {entry.what}
                {entry.incident && entry.namespace && ` · ${words.inNamespace(entry.namespace)}`}
              </li>
            ))}
          </ul>
        </details>
      )}
    </div>
  )
}

function Period({ of: { atMs, untilMs = atMs, isLasting } }: { of: TimelineRow }) {
  const { texts, format } = useMonitor()
  const { nowMs } = useLive()
  const moment = (ms: number) => format.moment(ms, nowMs(), true)
  if (isLasting)
    return (
      <>
        {moment(atMs)}, <strong>{texts.audit.lasts}</strong>
      </>
    )
  return <>{untilMs - atMs < 1_000 ? moment(atMs) : `${moment(atMs)} ${texts.audit.to} ${moment(untilMs)}`}</>
}
