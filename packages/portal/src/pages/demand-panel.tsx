import { Meter, Panel, Rows, Two } from '@tranca/web'
import type { Demand } from '../api/index.ts'
import { usePortal } from './context.ts'
import { forecastText } from './demand-text.ts'

/** Use against the contract, and the forecast, product by product. */
export function DemandPanel({
  products,
  linkOf,
}: {
  products: readonly Demand[]
  /** The page of a product, if there is one. */
  linkOf?: (product: number) => string
}) {
  const { texts, format } = usePortal()
  const words = texts.usage
  return (
    <Panel title={words.byProduct} foot={words.foot}>
      <Rows
        label={words.byProduct}
        columns={[
          { title: words.product },
          { title: words.contracted, look: 'num' },
          { title: words.peak, look: 'num' },
          { title: words.ofContract, isHidden: true, look: 'meter-cell line' },
          { title: words.denied, look: 'num' },
          { title: words.needed, look: 'num' },
          { title: words.forecast, look: 'wrap line' },
        ]}
        rows={products.map((row) => ({
          key: row.product,
          look: `two ${row.denied > 0 ? 'full' : row.neededFor99 > row.contracted ? 'near' : ''}`,
          cells: [
            <Two
              first={linkOf === undefined ? row.name : <a href={linkOf(row.product)}>{row.name}</a>}
              second={String(row.product)}
            />,
            format.number(row.contracted),
            format.number(row.peak),
            <Meter
              used={row.peak}
              total={row.contracted}
              label={format.percent(row.peak, row.contracted) || words.outside}
            />,
            row.denied > 0 ? <b class="is-bad">{format.number(row.denied)}</b> : <span class="quiet">0</span>,
            <b>{format.number(row.neededFor99)}</b>,
            forecastText(row, { texts, format }),
          ],
        }))}
      />
    </Panel>
  )
}
