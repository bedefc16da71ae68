import * as fc from 'fast-check'
import { type OwnerName, owners } from './program.ts'

// This file generates test programs that take all locks with nested `withLock` calls (blocks), in alphabetical order.
// Such a program cannot deadlock. A block stores no lock names, but indexes into the names that the order still allows.
// So the order is kept when fast-check shrinks a failing program to a smaller one.

/**
 * How a test program takes a lock: with `owner.withLock` (`reentrant`), with `owner.withLock` and the option
 * `reentrant: false` (`alone`), or with `connector.withLock` (`connector`).
 */
export type LockCall = 'reentrant' | 'alone' | 'connector'

export interface Block {
  readonly call: LockCall
  /**
   * Selects the locks that this `withLock` call takes, which may be none. Each number is an index into the lock names
   * that come alphabetically after all locks of the enclosing calls.
   */
  readonly picks: readonly number[]
  /**
   * True if this `withLock` call also asks again for the locks of the enclosing call. It is ignored where the two calls
   * do not allow re-entrant locking.
   */
  readonly reenters: boolean
  readonly mode: 'exclusive' | 'shared'
  /** How long the task works inside this `withLock` call before it makes the nested calls in `inner`. */
  readonly workMs: number
  readonly inner: readonly Block[]
  /** True if each nested `withLock` call runs in its own child task, as with `Promise.all`. */
  readonly isParallel: boolean
}

export interface FixedOrderProgram {
  readonly tasks: readonly { readonly owner: OwnerName; readonly startMs: number; readonly block: Block }[]
  /** The time after which the leader fails, or undefined if the leader does not fail. */
  readonly failoverMs: number | undefined
}

export const lockNames = ['A', 'B', 'C', 'D', 'E', 'F']
const tasksMax = 32
const depthMax = 3
const plain = { noNullPrototype: true }

const styles: readonly (readonly LockCall[])[] = [
  ['reentrant'],
  ['alone'],
  ['connector'],
  ['reentrant', 'alone'],
  ['reentrant', 'alone', 'connector'],
]

const pick = fc.nat(lockNames.length - 1)
const picks = fc.oneof(
  { withCrossShrink: true },
  { weight: 6, arbitrary: fc.tuple(fc.nat(2)) },
  { weight: 3, arbitrary: fc.tuple(pick, pick) },
  { weight: 1, arbitrary: fc.array(pick, { maxLength: 4 }) },
)
/**
 * Generates the time for which a task works while it holds a lock. The longest time exceeds 10 s, because the cluster
 * begins to suspect a deadlock when a request has waited that long.
 */
const workMs = fc.oneof(
  { withCrossShrink: true },
  { weight: 100, arbitrary: fc.constantFrom(0, 5, 20) },
  { weight: 4, arbitrary: fc.constant(1_500) },
  { weight: 1, arbitrary: fc.constant(11_000) },
)

function blocks(calls: readonly LockCall[], depth: number): fc.Arbitrary<Block> {
  return fc.record(
    {
      call: fc.constantFrom(...calls),
      picks,
      reenters: fc.constantFrom(false, false, false, true),
      mode: fc.constantFrom('exclusive', 'exclusive', 'exclusive', 'exclusive', 'shared'),
      workMs,
      inner: depth < depthMax ? fc.array(blocks(calls, depth + 1), { maxLength: 2 }) : fc.constant([]),
      isParallel: fc.boolean(),
    },
    plain,
  )
}

export const fixedOrderPrograms: fc.Arbitrary<FixedOrderProgram> = fc.oneof(
  ...styles.map((calls) => {
    const task = fc.record(
      { owner: fc.constantFrom(...owners), startMs: fc.nat(40), block: blocks(calls, 1) },
      plain,
    )
    return fc.record(
      {
        tasks: fc.array(task, { maxLength: tasksMax, size: 'max' }),
        failoverMs: fc.constantFrom(undefined, undefined, undefined, undefined, undefined, undefined, 30),
      },
      plain,
    )
  }),
)
