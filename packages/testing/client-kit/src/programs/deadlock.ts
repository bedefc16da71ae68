import type { Call } from './call.ts'
import { hintedCycleMs, roundingMs } from './program.ts'

// This file judges deadlocks by the rules in the section "Deadlocks" of docs/lock-rules.md.

/**
 * Whether the waits of these calls can have formed a cycle through `refused`. A cycle passes at least one holder, and no place in the
 * queue of a lock.
 */
export function mayBeInCycle(refused: Call, calls: readonly Call[], nowMs: number): boolean {
  const present = calls.filter(({ over }) => over >= refused.began)
  const waiting = present.filter(
    (call) => call.waitMs !== 0 && (call.answered >= refused.began || call.isCanceled),
  )
  const behind = (call: Call) =>
    call.want.kind === 'lock'
      ? []
      : waiting.filter((other) => other !== call && other.common(call).length > 0)
  const heldUp = (call: Call) =>
    present
      .filter((holder) => holder !== call && mayBlock(holder, call) && mayHaveHeld(holder))
      .flatMap((holder) => waiting.filter((wait) => isStuck(holder, wait, nowMs)))
  const beforeHolder = closure([refused], behind)
  return closure([...beforeHolder].flatMap(heldUp), (call) => [...behind(call), ...heldUp(call)]).has(refused)
}

/**
 * Whether the cluster promises to refuse one of these calls, if they all wait for each other's blocks.
 *
 * @param followsHints the program may last until a cycle that rests on a hint is refused
 */
export function isDetectable(
  waiting: readonly Call[],
  held: readonly Call[],
  followsHints: boolean,
): boolean {
  const waitsForOwnTask = (call: Call) =>
    held.some(({ owner, want }) => owner === call.owner && want.kind === 'permits')
  const isHidden = (call: Call) =>
    call.want.kind === 'license' || (call.want.kind === 'permits' && waitsForOwnTask(call))
  const needsHints = [...waiting, ...held].some((call) => call.isOwnHolder)
  return (followsHints || !needsHints) && !waiting.some(isHidden)
}

function mayBlock(holder: Call, call: Call): boolean {
  if (holder.common(call).length === 0) return false
  if (call.want.kind !== 'lock') return true
  return !holder.hasHolderOf(call) && (holder.asksExclusive || call.asksExclusive)
}

/** The answer to a call that still asks may be on its way. */
function mayHaveHeld(call: Call): boolean {
  return call.state !== 'failed' || call.isCanceled || call.excuses.size > 0
}

/** Whether the cluster may count `holder` as unable to release while `wait` waits. */
function isStuck(holder: Call, wait: Call, nowMs: number): boolean {
  if (holder === wait || holder.owner !== wait.owner) return false
  if (holder.want.kind !== 'lock' || holder.hasHolderOf(wait) || wait.proofs.includes(holder)) return true
  const isHint =
    !(holder.isOwnHolder && holder.isBlock) || holder.task === wait.task || wait.want.kind !== 'lock'
  return isHint && nowMs - wait.beganMs >= hintedCycleMs - roundingMs
}

function closure(first: readonly Call[], next: (call: Call) => readonly Call[]): Set<Call> {
  const reached = new Set(first)
  for (const call of reached) for (const other of next(call)) reached.add(other)
  return reached
}
