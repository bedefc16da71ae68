import { type Facts, tenantNamespace } from '../facts.ts'
import { type Finding, warn } from '../finding.ts'
import { worst } from './worst.ts'

/** A named unit stays with its user, so one that an older gate has taken is lost to people until somebody frees it. */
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
