import { useEffect, useState } from 'preact/hooks'
import { read, usePortal } from './context.ts'

/** The name of a product, for the vendor's staff. Until the catalog is known, and for other people, it is its number. */
export function useProductNames(): (id: number) => string {
  const { texts, me } = usePortal()
  const [names, setNames] = useState<ReadonlyMap<number, string>>()
  useEffect(() => {
    if (me.desk === undefined) return
    read('products', {}).then(
      ({ products }) => setNames(new Map(products.map(({ id, name }) => [id, name]))),
      // The error is ignored here, because the page itself reports that the service does not answer.
      () => undefined,
    )
  }, [me.desk])
  return (id) => names?.get(id) ?? `${texts.contracts.product} ${id}`
}
