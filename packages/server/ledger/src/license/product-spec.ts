import {
  type ConsumerPart,
  consumerKeyOf,
  distributionOf,
  type Nature,
  type Product,
} from '@tranca/license-key'
import type { Installation } from '../contract.ts'

/**
 * The settings of a product from the license key, with all defaults filled in. The product's pools use them and store
 * them in their rows.
 */
export interface ProductSpec {
  readonly id: number
  readonly name: string
  readonly nature: Nature
  /**
   * The number of units in the whole contract. For an on-demand product, it is the limit of the metric (such as the
   * number of employees).
   */
  readonly quantity: number
  readonly consumerKey: readonly ConsumerPart[]
  /**
   * The length of the time window in which a returned license unit is kept for reuse, or 0 if units are not kept. The
   * window begins when the unit is taken or when it is returned, as `reuseFrom` says.
   */
  readonly reuseMs: number
  readonly reuseFrom: 'acquire' | 'release'
  /** The most units that one host may use, or 0 for no limit. */
  readonly limitPerHost: number
  readonly overdraft: number
  readonly metric: string
  readonly production: number
  readonly development: number
  /**
   * True if development installations may use the product at all. `inProduction` says that for production and
   * homologation (test) installations.
   */
  readonly inDevelopment: boolean
  readonly inProduction: boolean
  /**
   * Only for a named-user product: the time after a user is unassigned before another user can get the unit. Absent if
   * there is no waiting time.
   */
  readonly reassignMs?: number
}

const DAY_MS = 86_400_000

/** Converts a product of the license key into the settings of its pools, with all defaults filled in. */
export function specOf(product: Product): ProductSpec {
  const { id, name, nature, quantity, reuse, limitPerHost = 0, overdraft = 0, metric = '' } = product
  const { reassignDays = 0 } = product
  const { production, development } = distributionOf(product)
  const isUncounted = nature === 'enabling'
  return {
    id,
    name,
    nature,
    quantity,
    consumerKey: consumerKeyOf(product),
    reuseMs: reuse?.windowMs ?? 0,
    reuseFrom: reuse?.from ?? 'release',
    limitPerHost,
    overdraft,
    metric,
    production,
    development,
    inProduction: production > 0 || isUncounted || nature === 'onDemand',
    inDevelopment: development > 0 || isUncounted,
    ...(reassignDays > 0 && { reassignMs: reassignDays * DAY_MS }),
  }
}

export function unitsOf(spec: ProductSpec, installation: Installation): number {
  return installation === 'development' ? spec.development : spec.production
}

export function isDistributed(spec: ProductSpec, installation: Installation): boolean {
  return installation === 'development' ? spec.inDevelopment : spec.inProduction
}
