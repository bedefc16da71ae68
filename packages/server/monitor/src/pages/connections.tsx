import { Badge, type IconName, listWords, Table, type TableColumn, Two, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Connection } from '../server/lists/connections.ts'
import { useMonitor } from './context.ts'
import { ExportLink } from './export-link.tsx'
import { MessageDialog } from './message.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'
import { ReleaseDialog } from './release.tsx'
import { withoutPort } from './who.tsx'

const icons: Readonly<Record<string, IconName>> = { inUse: 'ok', waived: 'off', query: 'search' }

/** The time left at which an idle timeout is worth showing. Active users always have more left. */
const soonMs = 10 * 60_000

export function ConnectionsPage({ query }: PageProps) {
  const { texts, format, server, me } = useMonitor()
  const { nowMs } = useLive()
  const [released, setReleased] = useState<Connection>()
  const [messageTarget, setMessageTarget] = useState<Connection>()
  const words = texts.connections
  const mayRelease = me.role === 'admin' || me.role === 'keyUser'
  const columns: readonly TableColumn<Connection>[] = [
    {
      name: 'user',
      title: words.user,
      sorted: true,
      filter: 'text',
      hint: words.userHint,
      look: 'lead',
      cell: ({ userName, user, owner }) => (
        <Two
          first={userName ?? (user || owner)}
          second={userName ? user : user && user !== owner ? owner : ''}
        />
      ),
    },
    {
      name: 'status',
      title: words.status,
      sorted: true,
      filter: Object.entries(words.statuses),
      look: 'corner',
      cell: ({ status, idleLeftMs, renewedMs }) => (
        <Two
          first={
            <Badge tone="plain" icon={icons[status]}>
              {words.statuses[status] ?? status}
            </Badge>
          }
          second={
            idleLeftMs !== undefined && idleLeftMs < soonMs ? (
              <span class="hide-small">{words.idleLeft(format.duration(idleLeftMs))}</span>
            ) : (
              renewedMs !== undefined && (
                <span class="hide-small" title={format.exact(renewedMs)}>
                  {words.lastActive(format.ago(nowMs() - renewedMs))}
                </span>
              )
            )
          }
        />
      ),
    },
    {
      name: 'company',
      title: words.company,
      sorted: true,
      filter: 'text',
      cell: ({ company, branch, group }) => (
        <span title={group && words.group(group)}>
          <Two first={company} second={branch ? words.branch(branch) : group && words.group(group)} />
        </span>
      ),
    },
    {
      name: 'module',
      title: words.module,
      sorted: true,
      filter: 'text',
      look: 'clip',
      cell: ({ featureName, routine = '' }) => (
        <span title={featureName}>
          <Two first={featureName} second={routine} />
        </span>
      ),
    },
    {
      name: 'product',
      title: words.product,
      sorted: true,
      filter: 'text',
      look: 'half clip',
      cell: ({ name, product, unit }) => (
        <span title={name}>
          <Two first={name} second={words.unit(product, unit)} />
        </span>
      ),
    },
    {
      name: 'host',
      title: words.host,
      sorted: true,
      filter: 'text',
      look: 'skip-narrow low',
      cell: ({ host, address = '' }) => <Two first={host} second={withoutPort(address)} />,
    },
    {
      name: 'client',
      title: words.client,
      sorted: true,
      filter: 'text',
      look: 'skip-narrow low',
      cell: ({ client, thread, session }) => (
        <Two first={client} second={thread ? words.thread(thread) : words.session(session)} />
      ),
    },
    {
      name: 'since',
      title: words.since,
      sorted: true,
      look: 'num',
      cell: ({ sinceMs, endsMs }) => (
        <span title={format.exact(sinceMs)}>
          <Two
            first={format.moment(sinceMs, nowMs())}
            second={
              endsMs === undefined ? (
                <span class="hide-small">{format.duration(nowMs() - sinceMs)}</span>
              ) : (
                words.seatUntil(format.moment(endsMs, nowMs()))
              )
            }
          />
        </span>
      ),
    },
    {
      name: 'release',
      title: '',
      look: 'line',
      cell: (row) => (
        <div class="row-actions">
          {!row.isSeat && (
            <button
              class="button small quiet"
              type="button"
              disabled={!mayRelease}
              title={mayRelease ? undefined : texts.notAllowed}
              aria-label={`${words.message} ${row.userName ?? (row.user || row.owner)}`}
              onClick={() => setMessageTarget(row)}
            >
              {words.message}
            </button>
          )}
          <button
            class="button small"
            type="button"
            disabled={!mayRelease}
            title={mayRelease ? undefined : texts.notAllowed}
            aria-label={`${words.release} ${row.userName ?? (row.user || row.owner)}`}
            onClick={() => setReleased(row)}
          >
            {words.release}
          </button>
        </div>
      ),
    },
  ]
  return (
    <>
      <PageHead title={texts.pages.connections}>
        <ExportLink list="connections" query={query} />
      </PageHead>
      <Table
        server={server}
        path="/v1/monitor/connections"
        title={texts.pages.connections}
        query={query}
        fixed={{ sort: query.get('sort') ?? '-since' }}
        columns={columns}
        rowKey={({ grant }) => grant}
        rowLook={() => 'two'}
        words={listWords(format, words)}
      />
      {messageTarget && (
        <MessageDialog connection={messageTarget} onClose={() => setMessageTarget(undefined)} />
      )}
      {released && <ReleaseDialog connection={released} onClose={() => setReleased(undefined)} />}
    </>
  )
}
