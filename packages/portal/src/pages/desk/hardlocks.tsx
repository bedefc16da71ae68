import { Badge, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { HardlockRow } from '../../api/index.ts'
import { AskDialog } from '../ask-dialog.tsx'
import { act, to, usePortal } from '../context.ts'
import { ExportLink, PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { DeskTable } from './list-page.tsx'

export function HardlocksPage({ query }: PageProps) {
  const { texts, me, refresh } = usePortal()
  const words = texts.hardlocks
  const [struck, setStruck] = useState<HardlockRow>()
  return (
    <>
      <PageHead title={texts.pages.hardlocks}>
        <ExportLink list="hardlocks" query={query} />
      </PageHead>
      <DeskTable
        list="hardlocks"
        title={texts.pages.hardlocks}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'customer' }}
        rowKey={({ installation, serial }) => `${installation} ${serial}`}
        words={words}
        foot={words.foot}
        columns={[
          {
            name: 'serial',
            title: words.serial,
            sorted: true,
            filter: 'text',
            look: 'lead',
            cell: ({ serial }) => <span class="code">{serial}</span>,
          },
          {
            name: 'state',
            title: texts.installations.state,
            sorted: true,
            look: 'corner',
            cell: ({ state }) => (
              <Badge tone={state === 'valid' ? 'ok' : 'idle'}>{words.states[state]}</Badge>
            ),
          },
          {
            name: 'customer',
            title: texts.today.customer,
            sorted: true,
            filter: 'text',
            look: 'half',
            cell: ({ customerName }) => customerName,
          },
          {
            name: 'installation',
            title: texts.today.installation,
            filter: 'text',
            look: 'half',
            cell: ({ installation }) => (
              <a class="code" href={to('desk/installations', { id: installation })}>
                {installation}
              </a>
            ),
          },
          { name: 'kind', title: words.kind, sorted: true, cell: ({ kind }) => words.kinds[kind] },
          { name: 'role', title: words.role, sorted: true, cell: ({ role }) => words.roles[role] },
          { name: 'term', title: words.term, sorted: true, look: 'half', cell: ({ term = '–' }) => term },
          {
            name: 'actions',
            title: '',
            look: 'line',
            cell: (row) => (
              <div class="row-actions">
                <button
                  class="button small quiet"
                  type="button"
                  disabled={me.desk === 'reader' || row.state === 'struck'}
                  aria-label={`${words.strike} ${row.serial}`}
                  onClick={() => setStruck(row)}
                >
                  {words.strike}
                </button>
              </div>
            ),
          },
        ]}
      />
      {struck && (
        <AskDialog
          title={words.strikeTitle(struck.serial)}
          will={[
            { tone: 'bad', text: words.strikeWill },
            { tone: 'info', text: words.strikeThen },
          ]}
          fields={[{ name: 'reason', label: texts.emergency.reason, kind: 'area', sizeMax: 150 }]}
          action={words.strike}
          danger
          onAction={async ({ reason = '' }) => {
            const { installation, serial } = struck
            await act('strikeHardlock', { installation, serial, reason: reason.replaceAll(/\s*\n\s*/g, ' ') })
            setStruck(undefined)
            refresh()
            toast(words.struck(serial))
          }}
          onClose={() => setStruck(undefined)}
        />
      )}
    </>
  )
}
