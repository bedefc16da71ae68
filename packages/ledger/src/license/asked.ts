import type { ConsumerPart } from '@tranca/license-key'
import type { About } from '../contract.ts'
import type { Session } from '../graph.ts'
import type { Found } from '../result.ts'
import { keyInNamespace } from './cool-down.ts'
import type { Pool } from './pool.ts'
import type { Subject } from './rules.ts'
import type { Seat } from './seat.ts'
import type { Verdict } from './verdict.ts'

/** A check-out, as the pools see it. */
export class Asked implements Found {
  readonly ok = true
  readonly session: Session
  readonly owner: string
  readonly subject: Subject
  readonly units: number
  readonly priority: number
  readonly feature: string
  /** Of the session's installation type, in the order of the list; those that the customer has. */
  readonly pools: readonly Pool[]
  /** The group that the application says. */
  readonly callerGroup: string
  /** Every part of a consumer key must be there, and an on-demand product that is over its limit ends the list. */
  readonly isStrict: boolean
  /** Named units only for users who have one. */
  readonly isAssignedOnly: boolean
  readonly isGroupFromKey: boolean
  /** A unit that goes with its user, who is counted whatever the product counts by. */
  readonly isBorrow: boolean
  /** Of a loan: the seat of its user that it shares. */
  readonly seat: Seat | undefined
  /** Units that a host hands out by itself. */
  readonly isLease: boolean
  /** Pools in which a unit of the same user and business group may be. */
  readonly groupPools: readonly Pool[]
  readonly module: number | undefined
  readonly about: About | undefined
  /** What was decided about it last; undefined: no pool gives anything. */
  chosen: Pool | undefined = undefined
  verdict: Verdict = 'notInContract'
  #userGroup: string | undefined = undefined

  constructor(session: Session, owner: string, pools: readonly Pool[], fields: AskedFields) {
    this.session = session
    this.owner = owner
    this.pools = pools
    this.subject = fields.subject
    this.units = fields.units
    this.priority = fields.priority
    this.feature = fields.feature
    this.callerGroup = fields.callerGroup ?? fields.subject.group
    this.isStrict = fields.isStrict ?? false
    this.isAssignedOnly = fields.isAssignedOnly ?? false
    this.isGroupFromKey = fields.isGroupFromKey ?? false
    this.isBorrow = fields.isBorrow ?? false
    this.seat = fields.seat
    this.isLease = fields.isLease ?? false
    this.groupPools = fields.groupPools ?? NO_POOLS
    this.module = fields.module
    this.about = fields.about
  }

  /**
   * The part of the pool's consumer key that is missing. Without it all who leave it out would share one unit.
   */
  missingIn(pool: Pool): ConsumerPart | undefined {
    if (!this.isStrict || this.subject.isRequest) return undefined
    const { consumerKey } = pool.spec
    for (const part of consumerKey) {
      if (part === 'session' || part === 'owner') continue
      // A key without modules knows no business groups: a user without a group is still one consumer.
      if (part === 'group' && !this.isGroupFromKey && consumerKey.length > 1) continue
      if ((part === 'callerGroup' ? this.callerGroup : this.subject[part]) === '') return part
    }
    return undefined
  }

  /** Whether a contracted on-demand product before this pool is over its limit: then the list ends there. */
  isBlockedBefore(pool: Pool): boolean {
    if (!this.isStrict) return false
    for (const each of this.pools) {
      if (each === pool) return false
      if (each.isOverMetric) return true
    }
    return false
  }

  /** Several units mean nothing where a product counts users or nothing. */
  unitsOf(pool: Pool): number {
    return pool.hasUnits ? this.units : 1
  }

  /** The consumer, by the product's template; undefined where each request counts by itself. */
  keyIn(pool: Pool): string | undefined {
    const { consumerKey } = pool.spec
    const { subject } = this
    if (consumerKey.length === 0 || subject.isRequest) return undefined
    if (consumerKey.length === 2 && consumerKey[0] === 'user' && consumerKey[1] === 'group') {
      this.#userGroup ??= `${subject.user}\0${subject.group}`
      return this.#userGroup
    }
    // One part more than others have, so it is nobody else's.
    if (this.isBorrow && !consumerKey.includes('user')) return '\0'.repeat(consumerKey.length) + subject.user
    let key = ''
    for (const part of consumerKey) {
      if (key !== '' || part !== consumerKey[0]) key += '\0'
      if (part === 'session') key += this.session.id
      else if (part === 'owner') key += `${this.session.id}/${this.owner}`
      else if (part === 'callerGroup') key += this.callerGroup
      else key += subject[part]
    }
    return key
  }

  /** When its cool-down ends; undefined: it has none. */
  coolDownEndIn(pool: Pool): number | undefined {
    const key = this.coolKeyIn(pool)
    const everywhereMs = pool.coolDowns.get(key)?.deadlineMs
    const hereMs = pool.coolDowns.get(keyInNamespace(key, this.session.namespace))?.deadlineMs
    return hereMs === undefined ? everywhereMs : Math.max(hereMs, everywhereMs ?? 0)
  }

  /** What a cool-down holds on to. */
  coolKeyIn(pool: Pool): string {
    // Two parts more than others have: the host is kept from leases, and nobody from check-outs.
    if (this.isLease) return '\0'.repeat(pool.spec.consumerKey.length + 1) + this.subject.host
    return this.keyIn(pool) ?? this.subject.user
  }
}

const NO_POOLS: readonly never[] = []

export type AskedFields = {
  readonly callerGroup?: string
  readonly isStrict?: boolean
  readonly isAssignedOnly?: boolean
  readonly isGroupFromKey?: boolean
  readonly isBorrow?: boolean
  readonly seat?: Seat | undefined
  readonly isLease?: boolean
  readonly groupPools?: readonly Pool[]
  readonly module?: number
  readonly about?: About
  readonly subject: Subject
  readonly units: number
  readonly priority: number
  readonly feature: string
}
