import type { Operations } from './index.ts'

/** Operations that had another name in an earlier release. Their codes and fields are the same. */
export const formerNames = {
  'license.pool': 'license.lease',
  'license.poolTake': 'license.leaseTake',
  'license.poolGive': 'license.leaseGive',
} as const

export type FormerName = keyof typeof formerNames
export type FormerOperations = { readonly [N in FormerName]: Operations[(typeof formerNames)[N]] }
