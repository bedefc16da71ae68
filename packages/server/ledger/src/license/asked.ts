import type { ConsumerPart } from '@tranca/license-key'
import type { About } from '../contract.ts'
import type { Session } from '../graph.ts'
import type { Found } from '../result.ts'
import { keyInNamespace } from './cool-down.ts'
import type { Pool } from './pool.ts'
import type { Subject } from './rules.ts'
import type { Seat } from './seat.ts'
import type { PoolVerdict } from './verdict.ts'

/** A license check-out request, resolved against the license key into the form that the pools evaluate. */
export class LicenseRequest implements Found {
  readonly ok = true
  readonly session: Session
  readonly owner: string
  readonly subject: Subject
  readonly units: number
  readonly priority: number
  readonly feature: string
  /**
   * The pools that can serve the request, in the order of the requested feature's product list. They are the pools of
   * the session's installation type, and only of products that the customer has.
   */
  readonly pools: readonly Pool[]
  /** The business group that the application sent. It can differ from the group that the license key assigns. */
  readonly callerGroup: string
  /**
   * True for a check-out, and false for a loan, a lease or an assignment. A check-out must give every field by which a
   * product identifies a consumer (such as user and group). Also, an on-demand product that is over its limit blocks
   * the later products in the request's list.
   */
  readonly isStrict: boolean
  /** True if a named-user product serves this request only when the user already has an assigned unit. */
  readonly isAssignedOnly: boolean
  readonly isGroupFromKey: boolean
  /**
   * True if the request borrows a unit for offline use. Such a loan is counted per user, even if the product normally
   * counts by other fields, such as the host.
   */
  readonly isBorrow: boolean
  /**
   * Only for a request to borrow a unit: the user's existing seat (the units that one consumer uses), which the loan
   * will share.
   */
  readonly seat: Seat | undefined
  /**
   * True if the request is for a lease: a block of units that a program on one host takes at once and distributes
   * itself.
   */
  readonly isLease: boolean
  /**
   * True if the request is for a seat: a license grant that belongs to a user's name for a time, and not to the
   * session.
   */
  readonly isTimed: boolean
  /**
   * The pools in which the same user may already have a unit for the same business group. The request can share such a
   * unit.
   */
  readonly groupPools: readonly Pool[]
  readonly module: number | undefined
  readonly about: About | undefined
  /** The pool that the latest decision chose for this request. Undefined if no pool can grant the request. */
  chosen: Pool | undefined = undefined
  verdict: PoolVerdict = 'notInContract'
  #userGroup: string | undefined = undefined

  constructor(session: Session, owner: string, pools: readonly Pool[], fields: LicenseRequestFields) {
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
    this.isTimed = fields.isTimed ?? session.isKeeper
    this.groupPools = fields.groupPools ?? NO_POOLS
    this.module = fields.module
    this.about = fields.about
  }

  /**
   * Returns the first field (such as user or host) by which the pool identifies a consumer and which the request leaves
   * empty. Returns undefined if none is missing. Without this check, all requests that omit the field would share one
   * unit.
   */
  missingIn(pool: Pool): ConsumerPart | undefined {
    if (!this.isStrict || this.subject.isRequest) return undefined
    const { consumerKey } = pool.spec
    for (const part of consumerKey) {
      if (part === 'session' || part === 'owner') continue
      // Allow an empty business group if the license key defines no groups, and another field still identifies the
      // consumer.
      if (part === 'group' && !this.isGroupFromKey && consumerKey.length > 1) continue
      if ((part === 'callerGroup' ? this.callerGroup : this.subject[part]) === '') return part
    }
    return undefined
  }

  /**
   * Returns true if an earlier product in the request's list is an on-demand product whose metric (such as the number
   * of employees) is over the contract's limit. The later products of the list are then not tried.
   */
  isBlockedBefore(pool: Pool): boolean {
    if (!this.isStrict) return false
    for (const each of this.pools) {
      if (each === pool) return false
      if (each.isOverMetric) return true
    }
    return false
  }

  /**
   * Returns the number of units that the request needs in this pool. That is always 1 if the product counts named users
   * or counts no units.
   */
  unitsOf(pool: Pool): number {
    return pool.hasUnits ? this.units : 1
  }

  /**
   * Returns the consumer key of the request in this pool: the values of the fields by which the product counts, such as
   * user and group. Requests with the same key share units. Returns undefined if each request is counted separately.
   */
  keyIn(pool: Pool): string | undefined {
    const { consumerKey } = pool.spec
    const { subject } = this
    if (consumerKey.length === 0 || subject.isRequest) return undefined
    if (consumerKey.length === 2 && consumerKey[0] === 'user' && consumerKey[1] === 'group') {
      this.#userGroup ??= `${subject.user}\0${subject.group}`
      return this.#userGroup
    }
    // If the product does not count by user, a loan gets a special consumer key with the user's name. This key has one
    // more NUL-separated part than a normal key, so the two never collide.
    if (this.isBorrow && !consumerKey.includes('user')) return '\0'.repeat(consumerKey.length) + subject.user
    let key = ''
    for (const part of consumerKey) {
      if (key !== '' || part !== consumerKey[0]) key += '\0'
      // Grants with the same `key` share one license unit. A product may build that key from the session or the owner.
      // A seat (a license that a user keeps for a fixed time) belongs to no program's session, so for such a product
      // each seat gets a key of its own, and shares no unit.
      if (this.isTimed && (part === 'session' || part === 'owner'))
        key += `seat/${this.session.namespace.length}/${this.session.namespace}/${this.owner}`
      else if (part === 'session') key += this.session.id
      else if (part === 'owner') key += `${this.session.id}/${this.owner}`
      else if (part === 'callerGroup') key += this.callerGroup
      else key += subject[part]
    }
    return key
  }

  /**
   * Returns the cluster time at which the consumer's cool-down in this pool ends, or undefined if there is none. A
   * cool-down blocks a consumer after an administrator has taken its unit away.
   */
  coolDownEndIn(pool: Pool): number | undefined {
    const key = this.coolKeyIn(pool)
    const everywhereMs = pool.coolDowns.get(key)?.deadlineMs
    const hereMs = pool.coolDowns.get(keyInNamespace(key, this.session.namespace))?.deadlineMs
    return hereMs === undefined ? everywhereMs : Math.max(hereMs, everywhereMs ?? 0)
  }

  /**
   * Returns the key under which the pool stores a cool-down (a temporary block after a forced release) for the consumer
   * of this request.
   */
  coolKeyIn(pool: Pool): string {
    // For a lease, build the key of the cool-down (a temporary block after a forced release) from the host's name. The
    // NUL prefix makes it differ from every consumer's key, so the block affects only the leases of this host.
    if (this.isLease) return '\0'.repeat(pool.spec.consumerKey.length + 1) + this.subject.host
    return this.keyIn(pool) ?? this.subject.user
  }
}

const NO_POOLS: readonly never[] = []

export type LicenseRequestFields = {
  readonly callerGroup?: string
  readonly isStrict?: boolean
  readonly isAssignedOnly?: boolean
  readonly isGroupFromKey?: boolean
  readonly isBorrow?: boolean
  readonly seat?: Seat | undefined
  readonly isLease?: boolean
  readonly isTimed?: boolean
  readonly groupPools?: readonly Pool[]
  readonly module?: number
  readonly about?: About
  readonly subject: Subject
  readonly units: number
  readonly priority: number
  readonly feature: string
}
