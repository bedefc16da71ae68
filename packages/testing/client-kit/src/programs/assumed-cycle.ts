import type { Block } from './fixed-order.ts'
import type { OwnerName } from './program.ts'

// A program that takes its locks in a fixed order cannot deadlock. But after a wait of 10 seconds, the cluster may
// wrongly assume a deadlock, and refuse a request with the error `deadlock`. This file recognizes when that is allowed.
// See "The rule of 10 seconds" in docs/lock-rules.md.

/** The record of one `withLock` call (a block) that a task of the generated test program has made. */
export interface Entered extends Pick<Block, 'call' | 'mode'> {
  readonly owner: OwnerName
  readonly text: string
  /** The names of the locks that this `withLock` call takes, except those that an enclosing call already holds. */
  readonly names: readonly string[]
  /** The locks that a nested `withLock` call may take without breaking the program's alphabetical lock order. */
  readonly allowed: readonly string[]
  readonly outer: Entered | undefined
  readonly askedMs: number
  /** The time at which the request was granted or refused. It is undefined while the request waits. */
  answeredMs?: number
  isRefused?: boolean
  /** The time at which the task began to release the locks of this `withLock` call. */
  leftMs?: number
}

const overdueMs = 10_000
/**
 * The longest delay that the test allows between the cluster's grant, refusal or release of a lock and the time that
 * the test program records for it.
 */
const lagMs = 500

/**
 * Returns true if the cluster may now refuse the lock request `refused` with `deadlock` ("The rule of 10 seconds" in
 * docs/lock-rules.md). The request must be made through an owner object, not directly through the connector. It must
 * also be in a cycle of requests that each wait for a lock whose holder waits too. A holder counts as waiting if its
 * task waits. The holder of a re-entrant lock also counts as waiting if its owner has held the lock for 10 s, and any
 * request of that owner has waited for 10 s.
 */
export function isInAssumedCycle(refused: Entered, blocks: readonly Entered[], nowMs: number): boolean {
  if (refused.call === 'connector') return false
  const waiting = blocks.filter(({ answeredMs = nowMs }) => answeredMs >= nowMs - lagMs)
  const granted = blocks.filter(({ answeredMs, isRefused }) => answeredMs !== undefined && !isRefused)
  const held = granted.filter(({ leftMs = nowMs }) => leftMs >= nowMs - lagMs)
  const isAssumed = (holder: Entered, wait: Entered) =>
    holder.call === 'reentrant' &&
    isOfSameOwner(holder, wait) &&
    nowMs - wait.askedMs >= overdueMs &&
    nowMs - heldSinceMs(holder, granted) >= overdueMs
  const reached = new Set([refused])
  for (const wait of reached) {
    for (const holder of held) {
      if (holder === wait || isOfSameOwner(holder, wait) || !excludes(holder, wait)) continue
      for (const next of waiting) {
        if (next === holder || !(isInside(next, holder) || isAssumed(holder, next))) continue
        if (next === refused) return true
        reached.add(next)
      }
    }
  }
  return false
}

/** Returns true if two blocks must not hold their locks at the same time. */
export function excludes(one: Entered, other: Entered): boolean {
  if (one.mode === 'shared' && other.mode === 'shared') return false
  if (one.owner === other.owner && one.call === 'reentrant' && other.call === 'reentrant') return false
  return overlaps(one, other)
}

/**
 * Returns the earliest time since which the owner of `holder`, a re-entrant `withLock` call, may have held one of that
 * call's locks. Overlapping calls of the same owner count as one unbroken hold.
 */
function heldSinceMs(holder: Entered, granted: readonly Entered[]): number {
  const chain = new Set([holder])
  for (const later of chain) {
    for (const other of granted) {
      const isOwn = other.call === 'reentrant' && other.owner === holder.owner && overlaps(other, holder)
      if (isOwn && (other.leftMs ?? Number.POSITIVE_INFINITY) + lagMs >= grantedMs(later, granted))
        chain.add(other)
    }
  }
  return Math.min(...[...chain].map((block) => grantedMs(block, granted)))
}

/**
 * Returns the earliest time at which the cluster can have granted the locks of a `withLock` call: after the call was
 * made, and after the earlier holders of conflicting locks began to release them.
 */
function grantedMs(block: Entered, granted: readonly Entered[]): number {
  const rivals = granted.filter((other) => other !== block && excludes(other, block))
  return Math.max(
    block.askedMs,
    ...rivals.map(({ leftMs = 0 }) => (leftMs <= block.answeredMs! ? leftMs : 0)),
  )
}

function isInside({ outer }: Entered, holder: Entered): boolean {
  return outer !== undefined && (outer === holder || isInside(outer, holder))
}

function isOfSameOwner(one: Entered, other: Entered): boolean {
  return one.owner === other.owner && one.call !== 'connector' && other.call !== 'connector'
}

function overlaps(one: Entered, other: Entered): boolean {
  return one.names.some((name) => other.names.includes(name))
}
