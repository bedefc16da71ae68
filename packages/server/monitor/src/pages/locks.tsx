import { Badge, type IconName, listWords, Segments, Table, type TableColumn, Two, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Holding } from '../server/names.ts'
import { useMonitor } from './context.ts'
import { ExportLink } from './export-link.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'
import { QueueDialog } from './queue-dialog.tsx'
import { TakeAwayDialog } from './take-away.tsx'

const icons: Readonly<Record<string, IconName>> = { exclusive: 'lock', shared: 'user', delay: 'clock' }
const kinds = ['lock', 'code', 'semaphore'] as const

/** The page of locks, codes and semaphores, with their holders and waiters. */
export function LocksPage({ query }: PageProps) {
  const { texts, format, server, me } = useMonitor()
  const [taken, setTaken] = useState<Holding>()
  const [opened, setOpened] = useState<Holding>()
  const { nowMs } = useLive()
  const words = texts.locks
  const columns: readonly TableColumn<Holding>[] = [
    {
      name: 'name',
      title: words.name,
      sorted: true,
      filter: 'text',
      look: 'lead',
      cell: ({ name, kind }) => (
        <span title={name}>
          <Two first={name} second={words.kinds[kind]} />
        </span>
      ),
    },
    {
      name: 'mode',
      title: words.mode,
      look: 'corner',
      cell: ({ mode, kind }) =>
        kind === 'semaphore' ? (
          words.permits(mode)
        ) : (
          <Badge tone="plain" icon={icons[mode]}>
            {words.modes[mode] ?? mode}
          </Badge>
        ),
    },
    {
      name: 'owner',
      title: words.owner,
      sorted: true,
      filter: 'text',
      look: 'half',
      cell: ({ holders: [first], holderCount }) => {
        // If the first holder is a user's lease, the only other possible holder is that user's running save.
        const others = first?.untilMs === undefined ? words.others(holderCount - 1) : words.saving
        return <Two first={first?.owner ?? ''} second={holderCount > 1 ? others : (first?.client ?? '')} />
      },
    },
    {
      name: 'namespace',
      title: words.namespace,
      sorted: true,
      filter: 'text',
      look: 'skip-narrow low',
      cell: ({ namespace }) => namespace,
    },
    {
      name: 'since',
      title: words.since,
      sorted: true,
      look: 'num',
      cell: ({ holders: [first] }) =>
        first && (
          <span title={format.exact(first.sinceMs)}>
            <Two
              first={format.moment(first.sinceMs, nowMs())}
              second={
                first.untilMs === undefined
                  ? format.duration(nowMs() - first.sinceMs)
                  : words.until(format.moment(first.untilMs, nowMs()))
              }
            />
          </span>
        ),
    },
    {
      name: 'token',
      title: words.token,
      sorted: true,
      look: 'num skip-narrow low',
      cell: ({ holders: [first] }) => (first && first.token > 0 ? String(first.token) : ''),
    },
    {
      name: 'queued',
      title: words.queued,
      sorted: true,
      look: 'num',
      cell: ({ queued, waiters: [first] = [] }) => (
        <Two
          first={
            queued > 0 ? <span class="is-warn strong">{format.number(queued)}</span> : format.number(queued)
          }
          second={first && format.duration(Math.max(0, nowMs() - first.sinceMs))}
        />
      ),
    },
    {
      name: 'waiters',
      title: words.waiters,
      look: 'half',
      cell: (row) => {
        const [first] = row.waiters ?? []
        if (first === undefined) return ''
        return (
          <Two
            first={first.owner}
            second={
              row.queued === 1 ? (
                first.client
              ) : (
                <button
                  class="button quiet small"
                  type="button"
                  aria-label={words.queueTitle(row.name)}
                  onClick={() => setOpened(row)}
                >
                  {words.others(row.queued - 1)}
                </button>
              )
            }
          />
        )
      },
    },
    {
      name: 'take',
      title: '',
      look: 'line',
      cell: (row) =>
        row.mode !== 'delay' && (
          <div class="row-actions">
            <button
              class="button small"
              type="button"
              disabled={me.role !== 'admin'}
              title={me.role === 'admin' ? undefined : texts.notAllowed}
              aria-label={`${words.take} ${row.name}`}
              onClick={() => setTaken(row)}
            >
              {words.take}
            </button>
          </div>
        ),
    },
  ]
  return (
    <>
      <PageHead title={texts.pages.locks}>
        <ExportLink list="holdings" query={query} />
      </PageHead>
      <Table
        server={server}
        path="/v1/monitor/holdings"
        title={texts.pages.locks}
        query={query}
        fixed={{ sort: query.get('sort') ?? '-queued' }}
        columns={columns}
        rowKey={({ id }) => id}
        rowLook={({ queued }) => (queued > 0 ? 'two near' : 'two')}
        words={listWords(format, words)}
        foot={words.foot}
        bar={(page) => {
          const counts = page?.counts.kind ?? {}
          const all = Object.values(counts).reduce((sum, count) => sum + count, 0)
          return (
            <Segments
              isLoading={page === undefined}
              name="kind"
              label={words.kind}
              chosen={query.get('kind') ?? ''}
              segments={[
                { value: '', title: words.all, count: all },
                ...kinds.map((kind) => ({
                  value: kind,
                  title: words.plural[kind],
                  count: counts[kind] ?? 0,
                })),
              ]}
            />
          )
        }}
      />
      {opened && <QueueDialog holding={opened} onClose={() => setOpened(undefined)} />}
      {taken && <TakeAwayDialog holding={taken} onClose={() => setTaken(undefined)} />}
    </>
  )
}
