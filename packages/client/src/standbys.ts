import type { Clock } from './clock.ts'
import type { Limits } from './limits.ts'
import type { Link } from './link.ts'
import { Pacer } from './pacer.ts'
import type { Random } from './random.ts'
import { pauseBefore, type Spot } from './spot.ts'

/** A TLS handshake takes the process some milliseconds, in which its requests wait. */
const dialIntervalMs = 12
const dials = new Pacer(dialIntervalMs)

/** The connections to the other members that stay open while a leader serves: one of them may lead next. */
export class Standbys {
  /** The members' addresses, as the leader said last. */
  members: ReadonlySet<string> = new Set()
  readonly #spots: ReadonlyMap<string, Spot>
  /** Their `standbyMs` is a turn among the dials of this process. */
  readonly #paced = new WeakSet<Spot>()
  readonly #clock: Clock
  readonly #limits: Limits
  readonly #random: Random
  readonly #dial: (spot: Spot) => void
  readonly #drop: (spot: Spot) => void

  constructor(options: {
    readonly spots: ReadonlyMap<string, Spot>
    readonly clock: Clock
    readonly limits: Limits
    readonly random: Random
    readonly dial: (spot: Spot) => void
    readonly drop: (spot: Spot) => void
  }) {
    this.#spots = options.spots
    this.#clock = options.clock
    this.#limits = options.limits
    this.#random = options.random
    this.#dial = options.dial
    this.#drop = options.drop
  }

  /** Another leader serves: earlier failures are forgotten. */
  begin(): void {
    for (const spot of this.#spots.values()) {
      spot.standbyMs = undefined
      spot.standbyFailures = 0
    }
  }

  /** Nobody waits for it, so it may take time: the clients of a member that comes back do not all dial at once. */
  postpone(spot: Spot, nowMs: number): void {
    const { standbyMinMs, standbyMaxMs } = this.#limits
    this.#paced.delete(spot)
    spot.standbyMs = nowMs + pauseBefore(spot.standbyFailures++ / 2, standbyMinMs, standbyMaxMs, this.#random)
  }

  /** Keeps one connection to each other member, and makes those that are missing; returns the time of the next check. */
  keep(
    leader: Link,
    { nowMs, scoutsUntilMs }: { readonly nowMs: number; readonly scoutsUntilMs: number },
  ): number {
    const { dialTimeoutMaxMs, standbysMax } = this.#limits
    const nodes = new Set<number | undefined>([leader.node])
    let count = 0
    let dueMs = Number.POSITIVE_INFINITY
    for (const spot of this.#spots.values()) {
      const { link } = spot
      if (link === undefined) continue
      if (link.status !== 'ready') {
        const untilMs = link.dialedMs + dialTimeoutMaxMs
        if (nowMs < untilMs) dueMs = Math.min(dueMs, untilMs)
        else {
          this.#drop(spot)
          this.postpone(spot, nowMs)
        }
      } else if (!this.#isOfMember(spot)) this.#drop(spot)
      else if (nodes.has(link.node) || nodes.size > standbysMax) {
        // Its node is connected under another address. If the leader was only slow, this one serves in its next silence.
        if (nowMs < scoutsUntilMs) dueMs = Math.min(dueMs, scoutsUntilMs)
        else this.#drop(spot)
      } else {
        nodes.add(link.node)
        spot.standbyFailures = 0
      }
    }
    for (const { link } of this.#spots.values()) if (link !== undefined) count++
    for (const spot of this.#spots.values()) {
      const isWanted = spot.address !== leader.address && !nodes.has(spot.node) && this.#isOfMember(spot)
      if (spot.link !== undefined || count >= standbysMax || !isWanted) continue
      if (spot.standbyMs === undefined) this.postpone(spot, nowMs)
      if (nowMs >= spot.standbyMs! && !this.#paced.has(spot)) {
        this.#paced.add(spot)
        spot.standbyMs = nowMs + dials.reserve(this.#clock, this.#limits.standbyMaxMs)
      }
      if (nowMs >= spot.standbyMs!) {
        this.#dial(spot)
        count++
        dueMs = Math.min(dueMs, nowMs + dialTimeoutMaxMs)
      } else dueMs = Math.min(dueMs, spot.standbyMs!)
    }
    return dueMs
  }

  #isOfMember({ address, isLearnt }: Spot): boolean {
    return !isLearnt || this.members.has(address)
  }
}
