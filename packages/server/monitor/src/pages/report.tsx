import type { ResultOf } from '@tranca/client'
import { changeQuery, Pairs, Panel, Rows, useAnswer, useLive } from '@tranca/web'
import type { ProductUse } from '../server/lists/products.ts'
import type { UsageRow } from '../server/lists/usage.ts'
import { useMonitor } from './context.ts'
import { ContractUse } from './contract-use.tsx'
import { PageHead } from './page-head.tsx'
import { UsageCoverage } from './usage-coverage.tsx'
import { useWholeList } from './whole-list.ts'

const days = 30

/** The printable report on thirty days of license use, which helps to negotiate the contract. */
export function Report() {
  const { texts, format, server } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.history
  const { value: key } = useAnswer<ResultOf<'key.show'>>(server, '/v1/ops/key.show')
  const products = useWholeList<ProductUse>('/v1/monitor/products', { installation: 'production' })
  const usage = { days: String(days) }
  const byProduct = useWholeList<UsageRow>('/v1/monitor/usage', { ...usage, by: 'product' })
  const byCompany = useWholeList<UsageRow>('/v1/monitor/usage', { ...usage, by: 'company' })
  const used = new Map(byProduct?.map((row) => [row.key, row]))
  const validity = key?.validity
  const counts = (row: UsageRow | undefined) => [
    format.number(row?.unitHours ?? 0),
    format.number(row?.checkouts ?? 0),
    format.number(row?.denied ?? 0),
  ]
  const countColumns = [texts.usage.unitHours, texts.usage.checkouts, texts.usage.denied].map((title) => ({
    title,
    look: 'num',
  }))
  return (
    <>
      <PageHead title={words.reportTitle}>
        <button class="button" type="button" onClick={() => changeQuery({ report: '' }, true)}>
          {words.back}
        </button>
        <button class="button main" type="button" onClick={() => print()}>
          {words.print}
        </button>
      </PageHead>
      <div class="stack">
        <Panel title={words.reportOf(format.number(days), format.day(nowMs()))}>
          <div class="panel-body">
            <Pairs
              pairs={[
                [texts.header.customer, validity?.customer],
                [texts.header.installation, validity?.installationId],
                [texts.header.lastDay, validity && format.calendarDay(validity.validUntil)],
              ]}
            />
          </div>
        </Panel>
        <UsageCoverage part="counted" />
        <Panel title={words.byProduct}>
          <Rows
            label={`${words.reportTitle}: ${texts.usage.by.product}`}
            columns={[
              { title: texts.usage.by.product },
              { title: words.contracted, look: 'num' },
              { title: texts.usage.peak, look: 'num' },
              { title: words.share, look: 'num' },
              ...countColumns,
            ]}
            // Products are listed only after their use has loaded. Until then they would seem unused.
            rows={((byProduct && products) ?? [])
              .filter(({ total, fill, product }) => total > 0 || fill === 'over' || used.has(String(product)))
              .map(({ product, name, total, isDropped }) => {
                const row = used.get(String(product))
                const peak = row?.peak ?? 0
                return {
                  key: product,
                  cells: [
                    `${product} ${name}`,
                    format.number(total),
                    format.number(peak),
                    isDropped ? texts.licenses.dropped : format.percent(peak, total),
                    ...counts(row),
                  ],
                }
              })}
          />
        </Panel>
        {byCompany && byCompany.length > 0 && (
          <Panel title={texts.pages.companies} foot={texts.usage.foot}>
            <Rows
              label={`${words.reportTitle}: ${texts.usage.by.company}`}
              columns={[{ title: texts.usage.by.company }, ...countColumns]}
              rows={byCompany.map((row) => ({
                key: row.id,
                cells: [row.name || row.key || texts.usage.nobody, ...counts(row)],
              }))}
            />
          </Panel>
        )}
        <ContractUse />
      </div>
    </>
  )
}
