import { Badge, type TableColumn, Two } from '@tranca/web'
import type { DeskContract } from '../../api/index.ts'
import { to } from '../context.ts'
import type { Wording } from '../history-text.ts'

const productsShown = 3

/** What the desk sees of a contract, in every list. */
export function contractColumns({
  texts,
  format,
  productName,
}: Wording): readonly TableColumn<DeskContract>[] {
  const words = texts.contracts
  return [
    {
      name: 'contract',
      title: words.contract,
      sorted: true,
      look: 'lead',
      cell: ({ contract, modality }) => (
        <Two
          first={<a href={to('desk/contracts', { id: contract })}>{contract}</a>}
          second={modality === 'legacy' ? words.legacy : ''}
        />
      ),
    },
    {
      name: 'customer',
      title: words.customer,
      sorted: true,
      look: 'half',
      cell: ({ customer, customerName, company }) => (
        <Two
          first={<a href={to('desk/customers', { id: customer })}>{customerName}</a>}
          second={company === customerName ? '' : company}
        />
      ),
    },
    {
      name: 'validUntil',
      title: words.validUntil,
      sorted: true,
      look: 'num half',
      cell: ({ validUntil }) => format.columnDay(validUntil),
    },
    {
      name: 'products',
      title: words.contracted,
      look: 'wrap line',
      // Users, cores and employees are different units, so there is no sum.
      cell: ({ products }) => {
        const shown = products
          .slice(0, productsShown)
          .map(({ id, quantity }) =>
            quantity ? `${productName(id)}: ${format.number(quantity)}` : productName(id),
          )
        const more = products.length - shown.length
        return [...shown, ...(more > 0 ? [texts.customers.andMore(more)] : [])].join('; ')
      },
    },
    {
      name: 'over',
      title: words.over,
      sorted: true,
      look: 'line',
      cell: ({ over }) => over.length > 0 && <Badge tone="bad">{words.overCount(over.length)}</Badge>,
    },
  ]
}
