import { Panel, Rows, Two } from '@tranca/web'
import type { Demand } from '../api/index.ts'
import { usePortal } from './context.ts'

/** The panel that shows which features have used each product. It is hidden if no cluster has reported that. */
export function FeaturesPanel({ products }: { products: readonly Demand[] }) {
  const { texts, format } = usePortal()
  const words = texts.byFeature
  const rows = products.flatMap(({ product, name, features = [] }) =>
    features.map((use) => ({
      key: `${use.feature}/${product}`,
      look: 'two',
      cells: [
        <Two first={use.name} second={use.feature} />,
        name,
        ...[use.unitHours, use.checkouts, use.peak, use.denied].map((amount) => format.number(amount)),
      ],
    })),
  )
  if (rows.length === 0) return null
  return (
    <Panel title={words.title} foot={words.foot}>
      <Rows
        label={words.title}
        columns={[
          { title: words.feature },
          { title: texts.usage.product },
          { title: words.unitHours, look: 'num' },
          { title: words.checkouts, look: 'num' },
          { title: texts.usage.peak, look: 'num' },
          { title: texts.usage.denied, look: 'num' },
        ]}
        rows={rows}
      />
    </Panel>
  )
}
