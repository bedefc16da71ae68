import { Notice, Pairs, Panel } from '@tranca/web'
import { useState } from 'preact/hooks'
import { to, usePortal } from '../context.ts'
import { Grid } from '../customer/licenses.tsx'
import { ExtraUnitsPanel, type ExtraUnitsRow } from '../extra-units-panel.tsx'
import { HistoryPanel } from '../history.tsx'
import { PageHead } from '../page-head.tsx'
import { Trouble } from '../trouble.tsx'
import { useProductNames } from '../use-product-names.ts'
import { useRead } from '../use-read.ts'
import { ContractDialog } from './contract-dialog.tsx'
import { formOf } from './contract-form.ts'
import { ExtraUnitsDialog } from './extra-units-dialog.tsx'

/** One contract: its terms, its units over the installations, and what happened to it. */
export function ContractPage({ id }: { id: string }) {
  const { texts, format, me } = usePortal()
  const words = texts.contractPage
  const { value: one, trouble } = useRead('contract', { contract: id })
  const productName = useProductNames()
  const [isEditing, setEditing] = useState(false)
  const [extra, setExtra] = useState<{ readonly removed?: ExtraUnitsRow }>()
  const close = () => setEditing(false)
  return (
    <>
      <PageHead title={words.title(id)} aside={one?.customerName}>
        <a class="button quiet" href={to('desk/contracts')}>
          {words.back}
        </a>
        <button
          class="button"
          type="button"
          disabled={one === undefined || me.desk === 'reader'}
          onClick={() => setExtra({})}
        >
          {texts.extraUnits.add}
        </button>
        <button
          class="button main"
          type="button"
          disabled={one === undefined || me.desk === 'reader'}
          onClick={() => setEditing(true)}
        >
          {words.edit}
        </button>
      </PageHead>
      <Trouble error={trouble} />
      {one && (
        <div class="stack">
          {one.over.length > 0 && (
            <Notice tone="warn" title={words.over(one.over.map(productName).join(', '))}>
              <p>{words.overHint}</p>
            </Notice>
          )}
          <Panel title={texts.contracts.contract}>
            <div class="panel-body">
              <Pairs
                pairs={[
                  [
                    texts.contracts.customer,
                    <a href={to('desk/customers', { id: one.customer })}>{one.customerName}</a>,
                  ],
                  [words.fields.company, `${one.company}, ${one.taxId}`],
                  [words.fields.validUntil, format.calendarDay(one.validUntil)],
                  [words.modality, words.modalities[one.modality]],
                  [words.fields.salesman, one.salesman || '–'],
                ]}
              />
            </div>
          </Panel>
          <Grid licenses={one.licenses} isStaff />
          <ExtraUnitsPanel
            licenses={one.licenses}
            onRemove={me.desk === 'reader' ? undefined : (removed) => setExtra({ removed })}
          />
          <HistoryPanel history={one.history} installations={one.licenses.columns} />
        </div>
      )}
      {one && extra && (
        <ExtraUnitsDialog details={one} removed={extra.removed} onClose={() => setExtra(undefined)} />
      )}
      {one && isEditing && (
        <ContractDialog form={formOf(one)} isNew={false} onSaved={close} onClose={close} />
      )}
    </>
  )
}
