import { limits as wireLimits } from '@tranca/protocol/limits'
import {
  type Consequence,
  Dialog,
  listWords,
  Table,
  type TableColumn,
  TextField,
  Two,
  toast,
  useLive,
} from '@tranca/web'
import { useState } from 'preact/hooks'
import type { SessionRow } from '../server/lists/sessions.ts'
import { useMonitor } from './context.ts'
import { ExportLink } from './export-link.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'

/** The programs that have a session, and what each one holds. */
export function SessionsPage({ query }: PageProps) {
  const { texts, format, server, me } = useMonitor()
  const [ending, setEnding] = useState<SessionRow>()
  const { nowMs } = useLive()
  const words = texts.sessions
  const count = (
    name: 'grants' | 'locks' | 'codes' | 'reservations',
    look: string,
  ): TableColumn<SessionRow> => ({
    name,
    title: words[name],
    sorted: true,
    look,
    cell: ({ [name]: value }) => (value === undefined ? '–' : format.number(value)),
  })
  const columns: readonly TableColumn<SessionRow>[] = [
    {
      name: 'client',
      title: words.client,
      sorted: true,
      filter: 'text',
      look: 'lead clip',
      cell: ({ client, session }) => (
        <span title={client}>
          <Two first={client} second={words.numbered(session)} />
        </span>
      ),
    },
    {
      name: 'address',
      title: words.address,
      sorted: true,
      filter: 'text',
      look: 'half',
      cell: ({ address, holdsSeats, holdsLeases, software = '' }) => (
        <Two
          first={
            address ?? (holdsSeats ? words.holdsSeats : holdsLeases ? words.holdsLeases : words.notConnected)
          }
          second={software}
        />
      ),
    },
    {
      name: 'namespace',
      title: words.namespace,
      sorted: true,
      filter: 'text',
      look: 'half low',
      cell: ({ namespace }) => namespace,
    },
    count('grants', 'num'),
    count('locks', 'num'),
    count('codes', 'num skip-narrow low'),
    count('reservations', 'num'),
    {
      name: 'opened',
      title: words.opened,
      sorted: true,
      look: 'num',
      cell: ({ openedMs }) => <span title={format.exact(openedMs)}>{format.moment(openedMs, nowMs())}</span>,
    },
    {
      name: 'end',
      title: '',
      look: 'line',
      cell: (row) =>
        !row.holdsSeats &&
        !row.holdsLeases && (
          <div class="row-actions">
            <button
              class="button small"
              type="button"
              disabled={me.role !== 'admin'}
              title={me.role === 'admin' ? undefined : texts.notAllowed}
              aria-label={`${words.end} ${row.client}, ${words.numbered(row.session)}`}
              onClick={() => setEnding(row)}
            >
              {words.end}
            </button>
          </div>
        ),
    },
  ]
  return (
    <>
      <PageHead title={texts.pages.sessions}>
        <ExportLink list="sessions" query={query} />
      </PageHead>
      <Table
        server={server}
        path="/v1/monitor/sessions"
        title={texts.pages.sessions}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'client' }}
        columns={columns}
        rowKey={({ session }) => session}
        rowLook={() => 'two'}
        words={listWords(format, words)}
        foot={words.foot}
      />
      {ending && <EndDialog row={ending} onClose={() => setEnding(undefined)} />}
    </>
  )
}

const kindsHeld = ['locks', 'grants', 'reservations', 'codes', 'permits'] as const

function EndDialog({ row, onClose }: { row: SessionRow; onClose: () => void }) {
  const { texts, format, server } = useMonitor()
  const words = texts.sessions
  const { session, client, address, namespace } = row
  const [reason, setReason] = useState('')
  const [isMissing, setMissing] = useState(false)
  const act = async () => {
    setMissing(reason.trim() === '')
    if (reason.trim() === '') return
    const seen = kindsHeld.filter((kind) => (row[kind] ?? 0) > 0)
    const body = { op: 'session.end', session, reason: reason.trim(), seen }
    await server.ask('/v1/monitor/command', { method: 'POST', body })
    onClose()
    toast(words.ended(client))
  }
  const held = ([...kindsHeld, 'waiting'] as const).flatMap((kind): Consequence[] => {
    const count = row[kind] ?? 0
    const tone = kind === 'locks' || kind === 'grants' ? 'bad' : 'warn'
    return count === 0 ? [] : [{ tone, text: words.loses[kind](format.number(count), count) }]
  })
  return (
    <Dialog
      title={words.endTitle(client)}
      sub={[words.numbered(session), address ?? words.notConnected, namespace].join(', ')}
      will={[
        ...(held.length > 0 ? held : [{ tone: 'ok', text: words.holdsNothing } as const]),
        { tone: 'info', text: words.mayReturn },
      ]}
      back={words.keep}
      action={words.endSession}
      danger
      onAction={act}
      onClose={onClose}
    >
      <TextField
        label={texts.connections.reason}
        value={reason}
        maxLength={wireLimits.reasonLengthMax}
        error={isMissing && reason.trim() === '' ? texts.connections.reasonMissing : undefined}
        onInput={(event) => setReason(event.currentTarget.value)}
      />
    </Dialog>
  )
}
