import { Dialog, listWords, Table, type TableColumn, TextField, Two, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { NamedUser } from '../server/lists/named.ts'
import { useMonitor } from './context.ts'
import { ExportLink } from './export-link.tsx'
import { AfterUnassign } from './freed-unit.tsx'
import { ImportDialog } from './import-named.tsx'
import { useNamedProduct } from './named-product.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'
import { Who } from './who.tsx'

/** Users who have a unit of a named product. */
export function NamedPage({ query }: PageProps) {
  const { texts, format, server, me } = useMonitor()
  const { nowMs } = useLive()
  const [asked, setAsked] = useState<'assign' | 'import' | NamedUser>()
  const words = texts.named
  const mayName = me.role === 'admin' || me.role === 'keyUser'
  const columns: readonly TableColumn<NamedUser>[] = [
    { name: 'user', title: words.user, sorted: true, filter: 'text', look: 'lead', cell: ({ user }) => user },
    {
      name: 'product',
      title: words.product,
      sorted: true,
      filter: 'text',
      look: 'half',
      cell: ({ name, product }) => <Two first={name} second={String(product)} />,
    },
    {
      name: 'since',
      title: words.since,
      sorted: true,
      look: 'num',
      cell: ({ sinceMs }) => <span title={format.exact(sinceMs)}>{format.moment(sinceMs, nowMs())}</span>,
    },
    {
      name: 'by',
      title: words.by,
      sorted: true,
      filter: 'text',
      look: 'clip half',
      cell: ({ by }) => by !== undefined && <Who by={by} />,
    },
    {
      name: 'grants',
      title: words.grants,
      sorted: true,
      look: 'num corner',
      cell: ({ grants, assigned, freeInMs }) =>
        assigned
          ? format.number(grants)
          : freeInMs === undefined
            ? words.unassignedInUse
            : words.freeIn(format.duration(freeInMs)),
    },
    {
      name: 'actions',
      title: '',
      look: 'line',
      cell: (row) =>
        row.assigned && (
          <div class="row-actions">
            <button
              class="button small"
              type="button"
              disabled={!mayName}
              title={mayName ? undefined : texts.notAllowed}
              aria-label={`${words.unassign} ${row.user}`}
              onClick={() => setAsked(row)}
            >
              {words.unassign}
            </button>
          </div>
        ),
    },
  ]
  const close = () => setAsked(undefined)
  return (
    <>
      <PageHead title={texts.pages.named}>
        <button class="button main" type="button" disabled={!mayName} onClick={() => setAsked('assign')}>
          {words.assign}
        </button>
        <button class="button" type="button" disabled={!mayName} onClick={() => setAsked('import')}>
          {words.import}
        </button>
        <ExportLink list="named" query={query} />
      </PageHead>
      <Table
        server={server}
        path="/v1/monitor/named"
        title={texts.pages.named}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'user' }}
        columns={columns}
        rowKey={({ id }) => id}
        rowLook={() => 'two'}
        words={listWords(format, words)}
        foot={words.foot}
      />
      {asked === 'assign' && <AssignDialog onClose={close} />}
      {asked === 'import' && <ImportDialog onClose={close} />}
      {typeof asked === 'object' && (
        <Dialog
          title={words.unassignTitle(asked.user)}
          sub={`${asked.product} ${asked.name}, ${texts.installations[asked.installation] ?? asked.installation}`}
          will={[{ tone: 'warn', text: <AfterUnassign user={asked} /> }]}
          back={words.keep}
          action={words.unassign}
          danger
          onAction={async () => {
            const { product, installation, user, sinceMs, grants } = asked
            const body = {
              op: 'license.unassign',
              product,
              installation,
              user,
              seen: { sinceMs, isInUse: grants > 0 },
            }
            await server.ask('/v1/monitor/command', { method: 'POST', body })
            close()
            toast(words.unassigned(asked.user))
          }}
          onClose={close}
        />
      )}
    </>
  )
}

function AssignDialog({ onClose }: { onClose: () => void }) {
  const { texts, server } = useMonitor()
  const words = texts.named
  const { chosen, field } = useNamedProduct()
  const [user, setUser] = useState('')
  const [isTried, setTried] = useState(false)
  const act = async () => {
    setTried(true)
    const name = user.trim()
    if (name === '' || chosen === '') return
    const body = { op: 'license.assign', product: Number(chosen), user: name }
    const answer = await server.ask<{ assigned: number; total: number }>('/v1/monitor/command', {
      method: 'POST',
      body,
    })
    onClose()
    toast(words.assigned(name), words.ofTotal(answer.assigned, answer.total))
  }
  return (
    <Dialog
      title={words.assignTitle}
      sub={chosen === '' ? words.noProduct : undefined}
      back={texts.cancel}
      action={chosen === '' ? undefined : words.assign}
      onAction={act}
      onClose={onClose}
    >
      {field}
      <TextField
        label={words.user}
        hint={words.userHint}
        value={user}
        maxLength={255}
        autocapitalize="none"
        error={isTried && user.trim() === '' ? words.userHint : undefined}
        onInput={(event) => setUser(event.currentTarget.value)}
      />
    </Dialog>
  )
}
