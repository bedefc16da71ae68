import type { ResultOf } from '@tranca/client'
import { useAnswer } from '@tranca/web'
import { useMonitor } from './context.ts'

type Product = ResultOf<'license.list'>['products'][number]

/** The products of production, for choices and names. */
export function useProducts(): readonly Product[] {
  const { server } = useMonitor()
  const path = '/v1/licenses/products?installation=production'
  return useAnswer<ResultOf<'license.list'>>(server, path).value?.products ?? []
}
