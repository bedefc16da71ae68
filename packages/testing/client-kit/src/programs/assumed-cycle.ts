import type { Block } from './fixed-order.ts'
import type { OwnerName } from './program.ts'

// This file recognizes the only `deadlock` that a program with a fixed lock order may get. See "The rule of 10 seconds"
// in docs/lock-rules.md.

/** A block that a task of the program has begun. */
export interface Entered extends Pick<Block, 'call' | 'mode'> {
  readonly owner: OwnerName
  readonly text: string
  /** The names that the block takes, without those that it re-enters. */
  readonly names: readonly string[]
  /** The lock names that the fixed order allows inside the block. */
  readonly allowed: readonly string[]
  readonly outer: Entered | undefined
  readonly askedMs: number
  /** The time at which the request was granted or refused. It is undefined while the request waits. */
  answeredMs?: number
  isRefused?: boolean
  /** The time at which the task began to leave the block. */
  leftMs?: number
}

const overdueMs = 10_000
/** The longest time between a decision of the cluster and the moment at which the program learns of it. */
const lagMs = 500

/**
 * Returns true if the rule of 10 seconds allows the cluster to refuse a request now. The request must be that of an owner,
 * and must be in a cycle of waits. In that cycle, a lock is stuck if the task that holds it waits. A re-entrant lock is
 * also stuck if its owner has held it for 10 s, and another request of that owner has waited for 10 s.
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

/** Returns the earliest time since which the owner of a re-entrant block can have held one of its names without a break. */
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

/** Returns the earliest time at which the cluster can have granted a block: after its request, and after its rivals. */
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
