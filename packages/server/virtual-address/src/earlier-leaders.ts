import { Followed } from './followed.ts'
import { limits } from './limits.ts'
import type { Claim, LeaseAnswer } from './messages.ts'

/** A placeholder for the id of a leader that a member may have followed before its last restart, and has forgotten. */
const UNKNOWN = 0

/**
 * The longest time that a leader's short lease on the virtual address can last on this member's clock, which may run
 * faster than the leader's.
 */
const SHORT_WAIT_MS = limits.shortLeaseMs * limits.clockRateMax

/**
 * The times at which a leader's full lease and short lease on the virtual address end. They are equal if the leader
 * asked for no short lease.
 */
export interface Ends {
  readonly leasedMs: number
  readonly shortMs: number
}

export interface EarlierLeadersOptions {
  readonly self: number
  readonly lifetimeMs: number
  /** The time at which this process started. The member does not remember which leaders it followed before then. */
  readonly startedMs: number
  /**
   * If false, this member as a new leader does not trust that an earlier leader drops the virtual IP address when its
   * lease ends. It waits for the longer `lifetimeMs`, after which that leader's kernel has removed the address.
   */
  readonly reliesOnLeases: boolean
  /**
   * True if this member counts the empty TCP connections ("knocks") by which a leader's helper process extends its
   * short lease on the virtual address.
   */
  readonly acceptsKnocks: boolean
  /** Returns the ids of all other members of the cluster. */
  readonly others: () => readonly number[]
  /** Returns true if `member` said in its latest answer to this leader that it does not have the virtual address. */
  readonly hasDropped: (member: number) => boolean
}

/**
 * The record of the leaders that may still have the virtual address, and of their leases. It holds the leaders that
 * this member followed, and those that the other members report to it while it leads.
 */
export class EarlierLeaders {
  readonly #options: EarlierLeadersOptions
  /**
   * For each leader that this member has followed, by its id: when this member last followed it, and when the leases
   * that this member granted to it end.
   */
  readonly #followed = new Map<number, Ends & { readonly atMs: number }>()
  /**
   * When this member last accepted a connection at its port for members. Any such connection may be a "knock", by which
   * a leader's machine extends its short lease on the virtual IP address.
   */
  #knockedMs = Number.NEGATIVE_INFINITY
  /**
   * For each member whose process was reported as ended, by its id: a time at or after which that process was not
   * running. Leases that were granted to the member before that time no longer count.
   */
  readonly #gone = new Map<number, number>()
  /** The earlier leaders that the other members report having followed, and when they last followed each. */
  #before = new Followed()
  /** The times at which the leases of the earlier leaders end, as the other members reported them. */
  #leases = new Followed()
  #shortLeases = new Followed()

  constructor(options: EarlierLeadersOptions) {
    this.#options = options
  }

  /** Records that this member follows the leader `from`, and grants it the lease that its `claim` message asks for. */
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

  /**
   * Returns this member's report to the leader `to`: which other leaders it has followed, and when their leases end. It
   * first forgets the leaders that it followed so long ago that they can no longer have the virtual address.
   */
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

  /** Returns how far back this member knows which leaders it followed, which is the time since its process started. */
  remembersMs(nowMs: number): number {
    return nowMs - this.#options.startedMs
  }

  /** Records what the follower `from` reports about earlier leaders. */
  learn(from: number, answer: LeaseAnswer, nowMs: number): void {
    // If the follower itself still has the virtual IP address, record the follower as an earlier leader that led until
    // now, with a lease that has no known end. The other members may never have followed it, so their reports of
    // earlier leaders may omit it.
    if (answer.holds) {
      this.#before.bound(from, from, nowMs)
      this.#leases.bound(from, from, Number.POSITIVE_INFINITY)
      this.#shortLeases.bound(from, from, Number.POSITIVE_INFINITY)
    }
    // The follower's answer gives times relative to when it was sent. Counting from its arrival instead is safe,
    // because this leader then only waits longer before it takes the virtual IP address.
    const leases = new Map(answer.leases)
    const shortLeases = new Map(answer.shortLeases ?? answer.leases)
    for (const [member, agoMs] of answer.followed) {
      this.#before.bound(from, member, nowMs - agoMs)
      this.#leases.bound(from, member, nowMs + (leases.get(member) ?? Number.POSITIVE_INFINITY))
      this.#shortLeases.bound(from, member, nowMs + (shortLeases.get(member) ?? Number.POSITIVE_INFINITY))
    }
    if (answer.remembersMs < this.#waitMs) this.#before.bound(from, UNKNOWN, nowMs - answer.remembersMs)
  }

  /** Forgets what the other members reported about earlier leaders. A leader asks them again in each term. */
  forgetReports(): void {
    this.#before = new Followed()
    this.#leases = new Followed()
    this.#shortLeases = new Followed()
  }

  /**
   * Records that the process of `member` has ended, so that a new leader need not wait for the leases on the virtual IP
   * address that `member` got up to `sinceMs`. `sinceMs` must not be later than that member's next start, because a
   * restarted member may have got a new lease.
   */
  gone(member: number, sinceMs: number): void {
    this.#gone.set(member, Math.max(sinceMs, this.#gone.get(member) ?? sinceMs))
  }

  /**
   * Records the arrival of a connection that may be a knock: an empty TCP connection by which a leader's helper process
   * extends its short lease on the virtual address.
   */
  knocked(nowMs: number): void {
    this.#knockedMs = nowMs
  }

  /**
   * Returns two times by which all earlier leaders will have dropped the virtual address: the first follows from their
   * short leases, and the second from their full leases. `-Infinity` means that none of them can have the address. The
   * result is `[Infinity]` if one of them may have it and this member does not rely on leases.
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
      // An earlier leader extends its short lease on the virtual IP address by connecting to each member that it knows.
      // If this member never followed that leader, it may not see those extensions, and so must wait until the leader's
      // longer, full lease ends.
      const isKnockedAt = this.#options.acceptsKnocks && this.#followed.has(member)
      return isKnockedAt ? Math.min(leasedMs, Math.max(shortMs, this.#knockedMs + SHORT_WAIT_MS)) : leasedMs
    })
    return [shortEnds, owners.map(({ leasedMs }) => leasedMs)].map(
      (ends) => Math.max(...ends) + limits.leaseGraceMs,
    )
  }

  /** How long another leader may still have the virtual address after a member last followed that leader. */
  get #waitMs(): number {
    return this.#options.lifetimeMs * limits.clockRateMax
  }
}
