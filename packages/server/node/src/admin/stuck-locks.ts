import type { LockContention, LockMiss } from '@tranca/ledger/internal'
import { holderKey, type StuckLock } from '../clients/stuck-holders.ts'
import { limits } from '../limits.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { LockMisses, type Misses } from './lock-misses.ts'
import { cachedWhenSlow } from './rested.ts'

interface Survey {
  readonly longestWaitMs: number
  readonly count: number
  /**
   * The stuck locks (those that one holder has blocked for a long time), with the longest wait first. For each
   * namespace, only the locks of the few holders that cause the longest waits are included.
   */
  readonly locks: readonly StuckLock[]
}

interface Ranked {
  readonly lock: LockContention
  readonly misses: Misses | undefined
  /**
   * The time for which requests have waited for the stuck lock. It is 0 if the lock counts as stuck only because
   * requests for it are refused repeatedly.
   */
  readonly waitedMs: number
}

/**
 * Detects stuck locks. A lock is stuck if a single hold (one owner's possession of the lock) blocks other requests for
 * a long time.
 *
 * All times are measured for that one hold. So a queue that advances is not stuck, however long it is. A lock that
 * nobody else requests is not stuck either.
 */
export class StuckLocks implements Part {
  readonly #context: Pick<NodeContext, 'ledger' | 'replica'>
  readonly #dateMs: () => number
  readonly #misses: LockMisses
  readonly #survey: () => Survey

  /**
   * @param dateMs returns the wall clock time that this leader writes into Raft entries. It is used because the
   *   machine's own clock may be wrong.
   */
  constructor(
    context: Pick<NodeContext, 'environment' | 'ledger' | 'metrics' | 'replica'>,
    dateMs: () => number,
  ) {
    this.#dateMs = dateMs
    this.#context = context
    const { environment, ledger, metrics } = context
    this.#misses = new LockMisses(
      (hold, { namespace, name }) => ledger().lockContention(namespace, name)?.hold === hold,
    )
    this.#survey = cachedWhenSlow(environment.clock, () => this.#walk())
    metrics.gauge(
      'tranca_lock_wait_longest_seconds',
      'Longest time that requests have waited for one holder of a lock. Only at the leader',
      () => (this.#ifLeading()?.longestWaitMs ?? 0) / 1_000,
    )
    metrics.gauge(
      'tranca_locks_stuck',
      'Locks whose holder has kept others out for a long time. Only at the leader',
      () => this.#ifLeading()?.count ?? 0,
    )
  }

  lockMissed(miss: LockMiss): void {
    this.#misses.note(miss)
  }

  /**
   * Returns the stuck locks for the diagnostic report. The list is shortened later, after the locks that the caller may
   * not see have been removed.
   */
  examine(): object {
    const locks = this.#ifLeading()?.locks
    return locks === undefined ? {} : { stuckLocks: { count: locks.length, locks } }
  }

  #ifLeading(): Survey | undefined {
    return this.#context.replica()?.isServing ? this.#survey() : undefined
  }

  #walk(): Survey {
    const nowMs = this.#dateMs()
    const { waitMs, namedMax } = limits.stuckLock
    const stuck: Ranked[] = []
    let longestWaitMs = 0
    for (const lock of this.#contendedLocks()) {
      const misses = this.#misses.byHold.get(lock.hold)
      const waitedMs = Math.max(0, Math.floor(waitOf(lock, misses, nowMs)))
      longestWaitMs = Math.max(longestWaitMs, waitedMs)
      if (waitedMs < waitMs && !(misses && keepsRefusing(lock, misses, nowMs))) continue
      stuck.push({ lock, misses, waitedMs: waitedMs < waitMs ? 0 : waitedMs })
    }
    const holdersIn = new Map<string, Set<string>>()
    const locks: StuckLock[] = []
    for (const one of stuck.sort(byUrgency)) {
      const holders = holdersIn.getOrInsert(one.lock.namespace, new Set<string>())
      const holder = holderKey(one.lock)
      if (holders.size < namedMax) holders.add(holder)
      if (holders.has(holder)) locks.push(viewOf(one, nowMs))
    }
    return { longestWaitMs, count: stuck.length, locks }
  }

  /** Yields each lock that has a waiting request, or for which a request has failed during the lock's current hold. */
  *#contendedLocks(): Generator<LockContention> {
    const ledger = this.#context.ledger()
    yield* ledger.contendedLocks()
    for (const [hold, { namespace, name }] of this.#misses.byHold) {
      const lock = ledger.lockContention(namespace, name)
      if (lock?.hold === hold && lock.waitingSinceMs === undefined) yield lock
    }
  }
}

/**
 * Returns how long requests have waited for the current holder of a lock. A request that times out and is retried
 * counts as one continuous wait. If the holder has a lease on the lock, such a series of retries counts only from the
 * end of that lease.
 */
function waitOf(lock: LockContention, misses: Misses | undefined, nowMs: number): number {
  const { heldSinceMs, leasedUntilMs, waitingSinceMs } = lock
  const queuedMs = waitingSinceMs === undefined ? 0 : nowMs - Math.max(waitingSinceMs, heldSinceMs)
  const series = misses?.series
  if (series === undefined || (waitingSinceMs ?? nowMs) - series.endMs > limits.stuckLock.pauseMs)
    return queuedMs
  if (waitingSinceMs === undefined && !series.isRepeated) return 0
  const endMs = waitingSinceMs === undefined ? series.endMs : nowMs
  return Math.max(queuedMs, endMs - Math.max(series.sinceMs, leasedUntilMs))
}

/**
 * Returns true if requests for a lock have been refused for so long that the lock counts as stuck. The threshold is
 * longer than for queued requests, because a program that tries a lock without waiting expects an occasional refusal.
 * If the holder has a lease on the lock, only the time after that lease counts, because a lease is meant to exclude
 * others.
 */
function keepsRefusing({ leasedUntilMs }: LockContention, misses: Misses, nowMs: number): boolean {
  const { refusingMs, oldHoldMs, refusalMemoryMs } = limits.stuckLock
  if (nowMs - misses.lastEndMs > refusalMemoryMs) return false
  return (
    misses.askedMs - Math.max(misses.firstEndMs, leasedUntilMs) >= refusingMs ||
    misses.refusedMs - leasedUntilMs >= oldHoldMs
  )
}

function byUrgency(one: Ranked, other: Ranked): number {
  return other.waitedMs - one.waitedMs || one.lock.hold - other.lock.hold
}

function viewOf({ lock, misses, waitedMs }: Ranked, nowMs: number): StuckLock {
  const ageOf = (wallMs: number) => Math.max(0, Math.floor(nowMs - wallMs))
  return {
    namespace: lock.namespace,
    ...lock.names(),
    heldMs: ageOf(lock.heldSinceMs),
    ...(waitedMs > 0 && { waitedMs }),
    ...(misses && { missed: { count: misses.count, ageMs: ageOf(misses.lastEndMs), last: misses.senders } }),
  }
}
