import type { LockMiss } from '@tranca/ledger/internal'
import { limits } from '../limits.ts'

/** The maximum number of blocked requesters (client and owner) that are remembered for one hold of a lock. */
const NAMED_MAX = 5

/**
 * A series of waits for one lock, with only short pauses between them. The users experience such a series as one long
 * wait.
 */
export interface WaitSeries {
  readonly sinceMs: number
  readonly firstEndMs: number
  readonly endMs: number
  /** True if a wait for the lock began after an earlier wait had ended, which means that a requester is retrying. */
  readonly isRepeated: boolean
}

/**
 * The statistics of the lock requests that ended without the lock because one hold (one owner's possession of the lock)
 * blocked them. All times are wall clock times.
 */
export interface Misses {
  readonly namespace: string
  readonly name: string
  count: number
  readonly firstEndMs: number
  lastEndMs: number
  /** The time at which the most recent of the failed lock requests was sent. */
  askedMs: number
  /** The time at which a lock request was last refused at once, without waiting. It is 0 if that never happened. */
  refusedMs: number
  /** The most recent series of waits for the lock, or undefined if no request has waited. */
  series: WaitSeries | undefined
  /** The last few distinct requesters that failed to get the lock, with the most recently added first. */
  senders: readonly Pick<LockMiss, 'client' | 'owner'>[]
}

/**
 * Records the lock requests that gave up or never waited, grouped by the hold that blocked them. A lock's queue does
 * not show such requests.
 *
 * Each member keeps these records only in its memory; they are not replicated. A new leader has the records that it
 * collected as a follower.
 */
export class LockMisses {
  readonly #isHeld: (hold: number, misses: Misses) => boolean
  /**
   * The failed lock requests, by the id of the hold that blocked them. The hold whose last failed request is the oldest
   * comes first.
   */
  readonly #byHold = new Map<number, Misses>()

  constructor(isHeld: (hold: number, misses: Misses) => boolean) {
    this.#isHeld = isHeld
  }

  note({ namespace, name, hold, client, owner, waitedSinceMs, wallMs }: LockMiss): void {
    const misses = this.#byHold.get(hold) ?? {
      namespace,
      name,
      count: 0,
      firstEndMs: wallMs,
      lastEndMs: wallMs,
      askedMs: 0,
      refusedMs: 0,
      series: undefined,
      senders: [],
    }
    misses.count += 1
    misses.lastEndMs = wallMs
    misses.askedMs = Math.max(misses.askedMs, waitedSinceMs ?? wallMs)
    if (waitedSinceMs === undefined) misses.refusedMs = wallMs
    else misses.series = withWait(misses.series, waitedSinceMs, wallMs)
    if (!misses.senders.some((one) => one.client === client && one.owner === owner))
      misses.senders = [{ client, owner }, ...misses.senders].slice(0, NAMED_MAX)
    this.#byHold.delete(hold)
    this.#byHold.set(hold, misses)
    if (this.#byHold.size > limits.stuckLock.holdsMax) this.#evict()
  }

  /**
   * The failed lock requests, by the id of the hold that blocked them. Some of these holds may already have been
   * released.
   */
  get byHold(): ReadonlyMap<number, Misses> {
    return this.#byHold
  }

  /**
   * Shrinks the map of failed lock requests to at most half of its limit. Released holds are removed first, so that
   * busy locks do not evict the record of a stuck lock.
   */
  #evict(): void {
    for (const [hold, misses] of this.#byHold) if (!this.#isHeld(hold, misses)) this.#byHold.delete(hold)
    for (const hold of this.#byHold.keys()) {
      if (this.#byHold.size <= limits.stuckLock.holdsMax / 2) return
      this.#byHold.delete(hold)
    }
  }
}

function withWait(series: WaitSeries | undefined, sinceMs: number, endMs: number): WaitSeries {
  if (series === undefined || sinceMs - series.endMs > limits.stuckLock.pauseMs)
    return { sinceMs, firstEndMs: endMs, endMs, isRepeated: false }
  return {
    sinceMs: Math.min(series.sinceMs, sinceMs),
    firstEndMs: series.firstEndMs,
    endMs,
    isRepeated: series.isRepeated || sinceMs >= series.firstEndMs,
  }
}
