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
