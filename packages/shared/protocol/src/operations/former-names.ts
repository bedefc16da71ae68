import type { Operations } from './index.ts'

/**
 * Maps the name that an operation had in an earlier release to its current name. The operation's code and fields are
 * the same under both names.
 */
export const formerNames = {
  'license.pool': 'license.lease',
  'license.poolTake': 'license.leaseTake',
  'license.poolGive': 'license.leaseGive',
} as const

export type FormerName = keyof typeof formerNames
export type FormerOperations = { readonly [N in FormerName]: Operations[(typeof formerNames)[N]] }
