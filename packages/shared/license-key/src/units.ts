import type { ConsumerPart, Distribution, InstallationType, Product } from './license.ts'

/** What the key says, or the default: everything in production. */
export function distributionOf({ distribution, quantity }: Product): Distribution {
  return distribution ?? { production: quantity, development: 0 }
}

/** What the key says, or the default of the nature. A named license always belongs to one user. */
export function consumerKeyOf({ nature, consumerKey }: Product): readonly ConsumerPart[] {
  if (nature === 'named') return ['user']
  return consumerKey ?? (nature === 'processing' ? ['host'] : ['user', 'group'])
}

/**
 * Units (for `onDemand`: the metric's limit) in force in one type of installation, including overdraft. Homologation
 * gets the same number as production; `enabling` has nothing to count.
 */
export function unitsInForce(product: Product, installation: InstallationType): number {
  if (product.nature === 'enabling') return 0
  const { production, development } = distributionOf(product)
  const units = installation === 'development' ? development : production
  // A type without units does not open through its overdraft.
  return units === 0 ? 0 : units + (product.overdraft ?? 0)
}
