import { Followed } from './followed.ts'
import { limits } from './limits.ts'
import type { Claim, LeaseAnswer } from './messages.ts'

/** The member id that stands for an unknown leader, which a member may have followed before its process started. */
const UNKNOWN = 0

/** How long a short lease may last by the clock of another member. */
const SHORT_WAIT_MS = limits.shortLeaseMs * limits.clockRateMax

/** The ends of the lease and of the short lease. They are equal if a question named no short lease. */
export interface Ends {
  readonly leasedMs: number
  readonly shortMs: number
}

export interface EarlierLeadersOptions {
  readonly self: number
  readonly lifetimeMs: number
  /** The start of this process. It does not remember whom it followed before this moment. */
  readonly startedMs: number
  /** False: this member ignores the leases of earlier leaders, and waits for the lifetime of the address. */
  readonly reliesOnLeases: boolean
  /** True if a leader's helper can extend its short lease with a knock (an empty TCP connection) at this member. */
  readonly acceptsKnocks: boolean
  /** All other members. */
  readonly others: () => readonly number[]
  /** Whether a member said in its last answer to this leader that it does not have the address. */
  readonly hasDropped: (member: number) => boolean
}

/**
 * The record of the leaders that may still have the address, and of their leases. It holds the leaders that this
 * member followed, and those that the other members report to it while it leads.
 */
export class EarlierLeaders {
  readonly #options: EarlierLeadersOptions
  /** The leaders that this member followed, when it last did, and when all that it granted them ends. */
  readonly #followed = new Map<number, Ends & { readonly atMs: number }>()
  /**
   * The arrival time of the latest connection that may be a knock: an empty TCP connection by which a leader's helper
   * extends its short lease.
   */
  #knockedMs = Number.NEGATIVE_INFINITY
  /** A moment after which the process of a member was gone, by the latest report. */
  readonly #gone = new Map<number, number>()
  /** The leaders that the other members followed before this one. */
  #before = new Followed()
  /** The times at which the leases of the earlier leaders end, as the other members reported them. */
  #leases = new Followed()
  #shortLeases = new Followed()

  constructor(options: EarlierLeadersOptions) {
    this.#options = options
  }

  /** This member follows the leader `from`, and grants the lease that the claim names. */
  follow(from: number, claim: Claim, nowMs: number): void {
    const leasedMs = nowMs + (claim.leaseMs ?? this.#options.lifetimeMs) * limits.clockRateMax
    const shortMs = claim.isShort ? nowMs + SHORT_WAIT_MS : leasedMs
    const earlier = this.#followed.get(from) ?? { leasedMs, shortMs }
    this.#followed.set(from, {
      atMs: nowMs,
      leasedMs: Math.max(leasedMs, earlier.leasedMs),
      shortMs: Math.max(shortMs, earlier.shortMs),
    })
  }

  /** What this member tells the leader `to` about other leaders. It first forgets those whose lifetime has passed. */
  reportTo(to: number, nowMs: number): Pick<LeaseAnswer, 'followed' | 'leases' | 'shortLeases'> {
    for (const [member, { atMs }] of this.#followed) {
      if (atMs + this.#waitMs <= nowMs) this.#followed.delete(member)
    }
    const earlier = [...this.#followed].filter(([member]) => member !== to)
    return {
      followed: earlier.map(([member, { atMs }]) => [member, nowMs - atMs]),
      leases: earlier.map(([member, { leasedMs }]) => [member, leasedMs - nowMs]),
      shortLeases: earlier.map(([member, { shortMs }]) => [member, shortMs - nowMs]),
    }
  }

  /** How far back this member remembers whom it followed. */
  remembersMs(nowMs: number): number {
    return nowMs - this.#options.startedMs
  }

  /** Records what the follower `from` reports about earlier leaders. */
  learn(from: number, answer: LeaseAnswer, nowMs: number): void {
    // A member that has the address followed itself until now. Perhaps nobody else of this majority did.
    if (answer.holds) {
      this.#before.bound(from, from, nowMs)
      this.#leases.bound(from, from, Number.POSITIVE_INFINITY)
      this.#shortLeases.bound(from, from, Number.POSITIVE_INFINITY)
    }
    // The message needed some time to arrive, so the event is at least this old.
    const leases = new Map(answer.leases)
    const shortLeases = new Map(answer.shortLeases ?? answer.leases)
    for (const [member, agoMs] of answer.followed) {
      this.#before.bound(from, member, nowMs - agoMs)
      this.#leases.bound(from, member, nowMs + (leases.get(member) ?? Number.POSITIVE_INFINITY))
      this.#shortLeases.bound(from, member, nowMs + (shortLeases.get(member) ?? Number.POSITIVE_INFINITY))
    }
    if (answer.remembersMs < this.#waitMs) this.#before.bound(from, UNKNOWN, nowMs - answer.remembersMs)
  }

  /** Forgets what the other members reported. A leader asks them again in each term. */
  forgetReports(): void {
    this.#before = new Followed()
    this.#leases = new Followed()
    this.#shortLeases = new Followed()
  }

  /** The process of a member ended after `sinceMs`, or had ended by then and not yet started again. */
  gone(member: number, sinceMs: number): void {
    this.#gone.set(member, Math.max(sinceMs, this.#gone.get(member) ?? sinceMs))
  }

  /** Records a connection that may be a knock, by which a leader's helper extends its short lease. */
  knocked(nowMs: number): void {
    this.#knockedMs = nowMs
  }

  /**
   * Returns the times by which the helpers of all earlier leaders have dropped the address: first by their short
   * leases, then by their full leases. `-Infinity` means that none of them can have the address. The only element is
   * `Infinity` if one of them may have it and this member does not rely on leases.
   */
  droppedMs(nowMs: number): number[] {
    const isCleared = (member: number, atMs: number): boolean => {
      if (member === this.#options.self || this.#options.hasDropped(member)) return true
      return (this.#gone.get(member) ?? Number.NEGATIVE_INFINITY) >= atMs
    }
    const reported = this.#before.list().map((one) => ({
      ...one,
      leasedMs: this.#leases.latestMs(one.member),
      shortMs: this.#shortLeases.latestMs(one.member),
    }))
    const own = [...this.#followed].map(([member, followed]) => ({ member, ...followed }))
    const unknown = {
      member: UNKNOWN,
      atMs: this.#options.startedMs,
      leasedMs: Number.POSITIVE_INFINITY,
      shortMs: Number.POSITIVE_INFINITY,
    }
    const owners = [...reported, ...own, unknown].filter(({ member, atMs }) => {
      if (atMs + this.#waitMs <= nowMs) return false
      if (member === UNKNOWN) return !this.#options.others().every((one) => isCleared(one, atMs))
      return !isCleared(member, atMs)
    })
    if (owners.length > 0 && !this.#options.reliesOnLeases) return [Number.POSITIVE_INFINITY]
    const shortEnds = owners.map(({ member, leasedMs, shortMs }) => {
      // The helper of a leader that this member never followed may not know this member, and so does not knock here.
      const isKnockedAt = this.#options.acceptsKnocks && this.#followed.has(member)
      return isKnockedAt ? Math.min(leasedMs, Math.max(shortMs, this.#knockedMs + SHORT_WAIT_MS)) : leasedMs
    })
    return [shortEnds, owners.map(({ leasedMs }) => leasedMs)].map(
      (ends) => Math.max(...ends) + limits.leaseGraceMs,
    )
  }

  /** How long another leader may still have the address after a member last followed it. */
  get #waitMs(): number {
    return this.#options.lifetimeMs * limits.clockRateMax
  }
}
