import { RefusedError } from './errors.ts'
import { holdingsOf } from './holding/holdings.ts'
import { Grant } from './licenses/license.ts'
import { Lock } from './locks/lock.ts'
import { exclusiveOf } from './locks/lock-mode.ts'
import { Permits } from './locks/semaphore.ts'
import { namesWithin } from './locks/task-locks.ts'
import { Reservation, Sequence } from './numbers/sequence.ts'
import type { RequestOf, ResultOf } from './operations.ts'
import type { Caller, CallOptions } from './session/caller.ts'

/**
 * One part of a bundle (a request that acquires several resources atomically): an operation and its fields, without
 * `owner` and `waitMs`.
 */
export type BundlePart = RequestOf<'bundle'>['parts'][number]

interface HeldBy {
  'license.checkout': Grant
  'lock.acquire': Lock
  'semaphore.acquire': Permits
  'sequence.reserve': Reservation
  'sequence.next': ResultOf<'sequence.next'>
}

/**
 * The result type of one part of a bundle. It is the type that the same operation returns when it is called outside a
 * bundle.
 */
export type HeldOf<P extends BundlePart> = HeldBy[P['op']]
export type AllHeld<P extends readonly BundlePart[]> = { readonly [I in keyof P]: HeldOf<P[I]> }

/** A set of licenses, locks, semaphore permits and numbers that were acquired in one atomic step. */
export class Bundle<P extends readonly BundlePart[] = readonly BundlePart[]> {
  /** The fencing token of the whole bundle (the resources that were acquired in one atomic step). */
  readonly token: number
  /** The result of each part of the bundle, in the order in which the parts were requested. */
  readonly held: AllHeld<P>

  constructor(caller: Caller, owner: string, parts: P, result: ResultOf<'bundle'>) {
    this.token = result.token
    this.held = parts.map((part, at) =>
      heldOf(caller, owner, part, result.results[at]),
    ) as unknown as AllHeld<P>
  }

  /**
   * Releases the licenses, locks and semaphore permits of the bundle. Reserved numbers are not affected: the caller
   * must confirm them or roll them back.
   */
  async release(options: CallOptions = {}): Promise<void> {
    const held: readonly unknown[] = this.held
    const returns = held.map((one) => {
      return one instanceof Grant || one instanceof Lock || one instanceof Permits
        ? one.release(options)
        : undefined
    })
    await Promise.all(returns)
  }

  /**
   * Disposes each part of the bundle at the end of an `await using` block. Licenses, locks and permits are released,
   * and a reserved number that is still open is rolled back.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    const held: readonly unknown[] = this.held
    await Promise.all(held.map((one) => (one as Partial<Lock>)[Symbol.asyncDispose]?.()))
  }
}

/**
 * Acquires a bundle (several resources in one atomic request). A bundle never waits. So it is refused if it includes a
 * lock that the same owner already holds as non-reentrant, unless the call is made inside that lock's `withLock`
 * callback.
 */
export async function takeBundle<P extends readonly BundlePart[]>(
  session: Caller,
  owner: string,
  parts: P,
  options: CallOptions,
): Promise<Bundle<P>> {
  const holdings = holdingsOf(session)
  // Any part of the bundle may ask for a shared lock. Record this, so that later release requests say whether they
  // release a shared or an exclusive lock.
  holdings.hasShared = true
  // Get the names of the locks that the calling async task holds. Do so before sending the request, because the
  // response is handled in a different async context.
  const own = namesWithin(owner)
  const refusal = (): RefusedError | undefined => {
    for (const [at, part] of (Array.isArray(parts) ? (parts as P) : []).entries()) {
      if (part?.op !== 'lock.acquire' || !Array.isArray(part.locks)) continue
      const barred = part.locks.find(
        (lock) => holdings.lockQueue.isHeldAlone(owner, lock?.name) && !own.has(lock.name),
      )
      if (barred)
        return new RefusedError('bundle', 'held', { name: barred.name, holders: [], queued: 0, part: at })
    }
    return undefined
  }
  const early = refusal()
  if (early !== undefined) throw early
  const request = { op: 'bundle', owner, parts, waitMs: 0 } as const
  const [late, bundle] = await session.call(request, options, (result) => {
    return [refusal(), new Bundle<P>(session, owner, parts, result)] as const
  })
  if (late === undefined) return bundle
  // Another task of this owner got one of the locks as non-reentrant while the bundle's request was in flight. Release
  // the bundle, and ignore an error of that release, because the caller must get the refusal.
  await bundle[Symbol.asyncDispose]().catch(() => undefined)
  throw late
}

/**
 * Removes duplicate lock names from each part of a bundle. If a name occurs as shared and as exclusive, the exclusive
 * mode is kept. The resulting `Lock` then has each name once.
 */
export function withDistinctLocks<P extends readonly BundlePart[]>(parts: P): P {
  // Pass a value that is not an array through unchanged. The validation of the request reports the error later.
  if (!Array.isArray(parts)) return parts
  const distinct = parts.map((part: BundlePart) => {
    if (part?.op !== 'lock.acquire' || !Array.isArray(part.locks)) return part
    const byName = new Map<string, (typeof part.locks)[number]>()
    for (const lock of part.locks) {
      const known = byName.get(lock?.name)
      if (known === undefined || known.mode === 'shared') byName.set(lock?.name, lock)
    }
    return { ...part, locks: [...byName.values()] }
  })
  return distinct as unknown as P
}

function heldOf(caller: Caller, owner: string, part: BundlePart, result: unknown): HeldBy[keyof HeldBy] {
  switch (part.op) {
    case 'license.checkout':
      return new Grant(caller, owner, result as ResultOf<'license.checkout'>)
    case 'lock.acquire': {
      const { token, counts } = result as ResultOf<'lock.acquire'>
      return new Lock(caller, {
        owner,
        names: part.locks.map((lock) => lock.name),
        token,
        counts,
        exclusive: exclusiveOf(part.locks),
      })
    }
    case 'semaphore.acquire': {
      const { token, held } = result as ResultOf<'semaphore.acquire'>
      return new Permits(caller, { owner, name: part.name, count: part.permits ?? 1, token, held })
    }
    case 'sequence.reserve': {
      const { company, branch, period } = part.scope
      const sequence = new Sequence(caller, owner, part.name, {
        company,
        branch,
        ...(period === undefined ? {} : { period }),
        ...(part.spec === undefined ? {} : { spec: part.spec }),
      })
      return new Reservation(caller, sequence, result as ResultOf<'sequence.reserve'>)
    }
    case 'sequence.next':
      return result as ResultOf<'sequence.next'>
  }
}
