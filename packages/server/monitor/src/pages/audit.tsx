import { Badge, changeQuery, listWords, Table, type TableColumn, useLive } from '@tranca/web'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { IncidentRow, TimelineRow } from '../server/lists/history.ts'
import { useMonitor } from './context.ts'
import { ExportLink } from './export-link.tsx'
import { IncidentStory } from './incidents.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'
import { Who } from './who.tsx'

const MINUTE_MS = 60_000
const DAY_MS = 86_400_000

/** The page that shows what happened to the cluster, who was affected, and who did it. */
export function AuditPage({ query }: PageProps) {
  const { texts, format, server } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.audit
  const show = query.get('show') === 'faults' ? 'faults' : 'all'
  // Links say `from=24h` instead of a time, so that they stay right tomorrow. This is the time that they mean.
  const [dayAgoMs] = useState(() => Math.floor((nowMs() - DAY_MS) / MINUTE_MS) * MINUTE_MS)
  const asked = new URLSearchParams(query)
  if (query.get('from') === '24h') asked.set('from', String(dayAgoMs))
  // This page groups faults into incidents. The route's value `faults` returns them ungrouped, and is meant for programs.
  if (show === 'faults') asked.set('show', 'incidents')
  const isBackwards = Number(asked.get('to') || Number.POSITIVE_INFINITY) <= Number(asked.get('from'))
  const none = isBackwards ? words.backwards : show === 'faults' ? words.noFaults : words.none
  const columns: readonly TableColumn<TimelineRow | IncidentRow>[] = [
    {
      name: 'at',
      title: words.at,
      sorted: true,
      look: 'corner nowrap',
      cell: ({ atMs }) => <time title={format.exact(atMs)}>{format.moment(atMs, nowMs(), true)}</time>,
    },
    {
      name: 'until',
      title: words.until,
      look: 'line nowrap',
      cell: ({ atMs, untilMs = atMs, isLasting }) =>
        isLasting ? (
          <strong class="nowrap">{words.lasts}</strong>
        ) : (
          untilMs - atMs >= 1_000 && (
            <time title={format.exact(untilMs)}>
              {format.moment(untilMs, nowMs(), true)}
              <span class="sub">{format.duration(untilMs - atMs)}</span>
            </time>
          )
        ),
    },
    {
      name: 'what',
      title: words.what,
      filter: 'text',
      look: 'lead wrap',
      cell: (row) =>
        'entries' in row ? (
          <IncidentStory row={row} />
        ) : (
          <>
            {row.severity && <Badge tone={row.severity}>{words.severities[row.severity]}</Badge>} {row.what}
            {row.incident && row.namespace && (
              <span class="quiet"> · {words.inNamespace(row.namespace)}</span>
            )}
          </>
        ),
    },
    {
      name: 'by',
      title: words.by,
      sorted: true,
      filter: 'text',
      look: 'wrap line',
      cell: ({ by, incident }) => incident === undefined && <Who by={by} />,
    },
  ]
  return (
    <>
      <PageHead title={texts.pages.audit}>
        <fieldset class="segments" aria-label={words.show}>
          {(['faults', 'all'] as const).map((one) => (
            <button
              key={one}
              type="button"
              aria-pressed={one === show}
              onClick={() => changeQuery({ show: one, page: '' }, true)}
            >
              {words.shows[one]}
            </button>
          ))}
        </fieldset>
        <TimeField name="from" label={words.from} query={asked} />
        <TimeField name="to" label={words.to} query={asked} />
        <ExportLink list="timeline" query={asked} />
      </PageHead>
      <Table
        server={server}
        path="/v1/monitor/timeline"
        title={texts.pages.audit}
        query={asked}
        choices={['show', 'from', 'to']}
        fixed={{ sort: query.get('sort') ?? '-at', zone: Intl.DateTimeFormat().resolvedOptions().timeZone }}
        columns={columns.filter(({ name }) => show === 'all' || name !== 'by')}
        rowKey={({ key }) => key}
        rowLook={() => 'two'}
        words={listWords(format, { ...words, none, ...(show === 'faults' && { count: words.incidents }) })}
      />
    </>
  )
}

/** A field for a time filter. The address has milliseconds since 1970, and the field shows the browser's local time. */
function TimeField({ name, label, query }: { name: string; label: string; query: URLSearchParams }) {
  const at = new Date(Number(query.get(name) || Number.NaN))
  const local = new Date(at.getTime() - at.getTimezoneOffset() * MINUTE_MS).toJSON()?.slice(0, 16) ?? ''
  const field = useRef<HTMLInputElement>(null)
  // The page is drawn each second, which must not undo what is half typed.
  useEffect(() => {
    if (field.current && field.current !== document.activeElement) field.current.value = local
  }, [local])
  const change = (): void => {
    const ms = Date.parse(field.current!.value)
    changeQuery({ [name]: ms > 0 ? String(ms) : '', page: '' }, true)
  }
  return (
    <label class="check">
      {label}{' '}
      <input ref={field} class="input auto" type="datetime-local" max="9999-12-31T23:59" onChange={change} />
    </label>
  )
}
