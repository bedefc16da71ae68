import { Panel, Rows } from '@tranca/web'
import type { Installation } from '../api/index.ts'
import { usePortal } from './context.ts'

/** The panel of the units that this cluster has lent to its sites. */
export function LentPanel({ one: { lent = [] } }: { one: Pick<Installation, 'lent'> }) {
  const { texts, format } = usePortal()
  const words = texts.lent
  if (lent.length === 0) return null
  return (
    <Panel title={words.title} foot={words.foot}>
      <Rows
        label={words.title}
        columns={[
          { title: words.site },
          { title: texts.usage.product, look: 'half' },
          { title: words.units, look: 'num' },
        ]}
        rows={lent.map(({ site, product, name, units }) => ({
          key: `${site} ${product}`,
          cells: [site, name, format.number(units)],
        }))}
      />
    </Panel>
  )
}
