import type { Licenses } from './licenses.ts'

/**
 * A part of the license usage in reports. `counted` is the use that the vendor counts for this installation.
 * `homologation` is the rest: use in test installations, which no contract counts.
 */
export type UsagePart = 'counted' | 'homologation'

/**
 * Returns a function that tests whether a pool belongs to the given part of the license usage, `counted` or
 * `homologation` (test). If the whole cluster is for homologation, all pools are `counted`, because the vendor already
 * has a record that this cluster is for tests.
 */
export function poolsOfPart({ catalog }: Licenses, part: UsagePart): (poolId: string) => boolean {
  const isMixed = catalog.soleInstallation !== 'homologation'
  return (id) => (isMixed && id.endsWith('/homologation')) === (part === 'homologation')
}
