import { SelectField } from '@tranca/web'
import type { ComponentChild } from 'preact'
import { useState } from 'preact/hooks'
import { useMonitor } from './context.ts'
import { useProducts } from './products.ts'

/** Lets the person choose one of the named products, whose units are assigned to users. */
export function useNamedProduct(): {
  /** The id of the chosen product as text, or empty if there is no named product. */
  readonly chosen: string
  readonly field: ComponentChild
} {
  const { texts } = useMonitor()
  const words = texts.named
  const products = useProducts().filter(({ nature, total }) => nature === 'named' && total > 0)
  const [product, setProduct] = useState('')
  const chosen = product || String(products[0]?.product ?? '')
  const field = (
    <SelectField
      label={words.product}
      value={chosen}
      disabled={products.length === 0}
      onChange={(event) => setProduct(event.currentTarget.value)}
    >
      {products.map((one) => (
        <option key={one.product} value={String(one.product)}>
          {one.product} {one.name} ({words.ofTotal(one.assigned, one.total)})
        </option>
      ))}
    </SelectField>
  )
  return { chosen, field }
}
