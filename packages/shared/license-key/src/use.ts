interface ProductInUse {
  readonly nature: string
  readonly installation: string
  readonly used: number
  readonly inUse: number
  readonly waived: number
  readonly query: number
}

/**
 * Returns true if the license of a product of this nature limits a number of units. That is not so for the nature
 * `enabling`, which is only on or off, nor for `onDemand`, which limits a metric.
 */
export function isCounted(nature: string | undefined): boolean {
  return nature !== undefined && nature !== 'enabling' && nature !== 'onDemand'
}

/**
 * Adds up the license use of all products. `units` counts only production installations, and only products that are
 * licensed by units. `connections` counts the licenses granted in every type of installation.
 */
export function totalUseOf(products: readonly ProductInUse[]): { units: number; connections: number } {
  const counted = products.filter(
    ({ nature, installation }) => installation === 'production' && isCounted(nature),
  )
  return {
    units: counted.reduce((sum, { used }) => sum + used, 0),
    connections: products.reduce((sum, { inUse, waived, query }) => sum + inUse + waived + query, 0),
  }
}

interface ProductLimit extends Partial<ProductInUse> {
  readonly used: number
  readonly total: number
  readonly overdraft: number
  readonly borrowed?: number
  readonly isDropped?: boolean | undefined
}

/**
 * Returns true if a product is used beyond what the license key allows, including its overdraft, or is still in use
 * after the key has dropped it.
 */
export function isOverLimit(product: ProductLimit): boolean {
  const { nature, used, total, overdraft, inUse = 0, waived = 0, borrowed = 0 } = product
  // The named users of a dropped product stay assigned, which is no use while none of them is signed in.
  if (product.isDropped) return inUse + waived + borrowed > 0
  // An on-demand product without a limit is not distributed to this type of installation, which may still report its
  // metric.
  if (nature === 'enabling' || (nature === 'onDemand' && total === 0)) return false
  return used > total + overdraft
}

/** Returns true if another user could get a unit of a product once `units` of those in use are returned. */
export function hasRoomAfter({ used, total, overdraft }: ProductLimit, units: number): boolean {
  return used - units < total + overdraft
}
