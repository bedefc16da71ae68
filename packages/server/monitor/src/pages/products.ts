import type { ResultOf } from '@tranca/client'
import { type Page, useAnswer } from '@tranca/web'
import type { ProductUse } from '../server/lists/products.ts'
import { useMonitor } from './context.ts'

type Product = ResultOf<'license.list'>['products'][number]

/** Returns the products of the production installation, for choice fields and for product names. */
export function useProducts(): readonly Product[] {
  const { server } = useMonitor()
  const path = '/v1/licenses/products?installation=production'
  return useAnswer<ResultOf<'license.list'>>(server, path).value?.products ?? []
}

/** The present use of a product in one type of installation. Undefined until the server has answered. */
export function useProductUse({
  product,
  installation,
}: Pick<Product, 'product' | 'installation'>): ProductUse | undefined {
  const { server } = useMonitor()
  // `keep` finds the row by its key, whereas a filter would also find the products whose numbers contain this one.
  return useAnswer<Page<ProductUse>>(server, `/v1/monitor/products?size=1&keep=${product}/${installation}`)
    .value?.kept[0]
}
