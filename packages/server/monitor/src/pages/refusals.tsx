import { Badge, listWords, Segments, Table, type TableColumn, type Tone, Two, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import { requestOf } from '../server/explain-again.ts'
import type { Refusal } from '../server/lists/refusals.ts'
import { useMonitor } from './context.ts'
import { ExplainDialog } from './explain.tsx'
import { ExportLink } from './export-link.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'

/**
 * The color of each cause of a refusal. Too few units is bad, a deliberate rule is a warning, and other causes are
 * neutral.
 */
const causeTones: Readonly<Record<string, Tone>> = {
  exhausted: 'bad',
  timeout: 'bad',
  expired: 'bad',
  restricted: 'bad',
  noHardlock: 'bad',
  noLeader: 'bad',
  metricExceeded: 'bad',
  overMax: 'warn',
  reservedForOthers: 'warn',
  excluded: 'warn',
}

const segmentsMax = 5

export function RefusalsPage({ query }: PageProps) {
  const { texts, format, server, now } = useMonitor()
  const { nowMs } = useLive()
  const [explained, setExplained] = useState<Refusal>()
  const words = texts.refusals
  const causeOf = (cause: string) => texts.causes[cause] ?? cause
  const columns: readonly TableColumn<Refusal>[] = [
    {
      name: 'at',
      title: words.at,
      sorted: true,
      look: 'corner nowrap',
      cell: ({ atMs }) => <span title={format.exact(atMs)}>{format.moment(atMs, nowMs(), true)}</span>,
    },
    {
      name: 'user',
      title: words.user,
      sorted: true,
      filter: 'text',
      look: 'lead',
      cell: ({ user, owner }) => <Two first={user || owner} second={user === owner ? '' : owner} />,
    },
    {
      name: 'product',
      title: words.product,
      sorted: true,
      filter: 'text',
      look: 'half clip',
      cell: ({ what, featureName, product, feature }) => (
        <span title={featureName === '' ? what : `${what}: ${featureName}`}>
          <Two first={what} second={feature || String(product)} />
        </span>
      ),
    },
    {
      name: 'cause',
      title: words.cause,
      sorted: true,
      look: 'half',
      cell: (row) => (
        <Two
          first={<Badge tone={causeTones[row.cause] ?? 'idle'}>{causeOf(row.cause)}</Badge>}
          second={row.circumstances && <span title={row.circumstances}>{row.circumstances}</span>}
        />
      ),
    },
    {
      name: 'company',
      title: words.company,
      sorted: true,
      filter: 'text',
      look: 'low',
      cell: ({ company, group }) => <Two first={company} second={group && texts.connections.group(group)} />,
    },
    {
      name: 'host',
      title: words.host,
      sorted: true,
      filter: 'text',
      look: 'skip-narrow low',
      cell: ({ host }) => host,
    },
    {
      name: 'client',
      title: words.client,
      sorted: true,
      filter: 'text',
      look: 'skip-narrow low',
      cell: ({ client }) => client,
    },
    {
      name: 'ticket',
      title: words.ticket,
      filter: 'text',
      look: 'skip-narrow',
      cell: ({ ticket }) =>
        ticket !== undefined && (
          <a class="code" href={`/t/${ticket}`}>
            {ticket}
          </a>
        ),
    },
    {
      name: 'explain',
      title: '',
      look: 'line',
      cell: (row) => (
        <div class="row-actions">
          <button
            class="button small quiet"
            type="button"
            aria-label={`${words.explain} ${row.user || row.owner}`}
            onClick={() => setExplained(row)}
          >
            {words.explain}
          </button>
        </div>
      ),
    },
  ]
  return (
    <>
      <PageHead title={texts.pages.refusals}>
        <ExportLink list="refusals" query={query} />
      </PageHead>
      <Table
        server={server}
        path="/v1/monitor/refusals"
        title={texts.pages.refusals}
        query={query}
        fixed={{ sort: query.get('sort') ?? '-at' }}
        columns={columns}
        rowKey={({ firstId }) => firstId}
        rowLook={() => 'two'}
        words={listWords(format, now?.keepsNoRefusals ? { ...words, ...words.notKept } : words)}
        bar={(page) => {
          const causes = Object.entries(page?.counts.cause ?? {}).toSorted(([, a], [, b]) => b - a)
          const all = causes.reduce((sum, [, count]) => sum + count, 0)
          const others = causes.slice(segmentsMax)
          return (
            <Segments
              isLoading={page === undefined}
              name="cause"
              label={words.cause}
              chosen={query.get('cause') ?? ''}
              segments={[
                { value: '', title: words.all, count: all },
                ...causes
                  .slice(0, segmentsMax)
                  .map(([cause, count]) => ({ value: cause, title: causeOf(cause), count })),
                ...(others.length > 0
                  ? [
                      {
                        value: others.map(([cause]) => cause).join(','),
                        title: words.others,
                        count: others.reduce((sum, [, count]) => sum + count, 0),
                      },
                    ]
                  : []),
              ]}
            />
          )
        }}
      />
      {explained && <ExplainDialog asked={requestOf(explained)} onClose={() => setExplained(undefined)} />}
    </>
  )
}
