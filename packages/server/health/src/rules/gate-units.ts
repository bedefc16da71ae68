import { type Facts, tenantNamespace } from '../facts.ts'
import { type Finding, warn } from '../finding.ts'
import { worst } from './worst.ts'

/**
 * Warns about named license units that an old version of `tranca gate` took for generated user names. A named unit
 * stays with its user, so real users cannot get it until an administrator frees it.
 */
export function checkGateUnits({ gateUnits = [], best }: Facts): Finding[] {
  const found = gateUnits.map(({ product, name, installation, user }) =>
    warn('gateHasUnit', {
      name: `${product}/${installation}/${user}`,
      product,
      productName: name,
      installation,
      user,
      ...tenantNamespace(best),
    }),
  )
  return worst(found, 'moreGateUnits')
}
