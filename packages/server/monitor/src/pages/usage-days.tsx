import { Badge, type IconName, listWords, Table, type TableColumn, type Tone, useLive } from '@tranca/web'
import type { Sending, UsageDay } from '../server/lists/usage-days.ts'
import { useMonitor } from './context.ts'
import type { PageProps } from './page-props.ts'
import { amountColumns, usageChoices } from './usage-columns.tsx'

const looks: Readonly<Record<Sending, { readonly tone: Tone; readonly icon?: IconName }>> = {
  today: { tone: 'plain', icon: 'clock' },
  transmitted: { tone: 'ok' },
  pending: { tone: 'plain', icon: 'clock' },
  refused: { tone: 'bad' },
  off: { tone: 'idle' },
  notSent: { tone: 'idle' },
}

/** The use of each day, and whether the vendor has it. */
export function UsageDays({ query }: PageProps) {
  const { texts, format, server } = useMonitor()
  const words = texts.usage
  const columns: readonly TableColumn<UsageDay>[] = [
    {
      name: 'day',
      title: words.by.day,
      sorted: true,
      look: 'lead',
      cell: ({ day }) => format.calendarDay(day),
    },
    {
      name: 'state',
      title: words.state,
      sorted: true,
      filter: Object.entries(words.states),
      look: 'line',
      cell: ({ state }) => <Badge {...looks[state]}>{words.states[state]}</Badge>,
    },
    ...amountColumns(words, ['peak', 'unitHours', 'checkouts', 'denied']),
  ]
  return (
    <Table
      server={server}
      path="/v1/monitor/usage-days"
      title={words.by.day}
      query={query}
      choices={usageChoices}
      fixed={{ sort: query.get('sort') ?? '-day' }}
      columns={columns}
      rowKey={({ day }) => day}
      words={listWords(format, { ...words, count: words.counts.day })}
      bar={() => <LastReport />}
      foot={words.daysFoot}
    />
  )
}

/** Shows when the vendor last accepted a usage report, and why no later report has succeeded. */
function LastReport() {
  const { texts, format, now } = useMonitor()
  const { nowMs } = useLive()
  const { header } = texts
  if (now?.validity === undefined) return null
  const { onlineMs, failure } = now.validity
  return (
    <>
      <span>
        {header.validation}: <b>{onlineMs === undefined ? header.never : format.exact(onlineMs)}</b>
      </span>
      {failure !== undefined && (
        <span>
          {header.failure}: {header.failures[failure.cause] ?? failure.reason}. {header.next}:{' '}
          {format.moment(failure.nextMs, nowMs())}
        </span>
      )}
    </>
  )
}
