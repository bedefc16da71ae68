import { holdingsOf } from './holding/holdings.ts'
import { Grant } from './licenses/license.ts'
import { Lock, type LockOptions } from './locks/lock.ts'
import { exclusiveOf } from './locks/lock-mode.ts'
import { Permits } from './locks/semaphore.ts'
import { Reservation, Sequence } from './numbers/sequence.ts'
import type { RequestOf, ResultOf } from './operations.ts'
import type { Caller, CallOptions } from './session/caller.ts'

/**
 * One part of a bundle (a request that acquires several resources atomically): an operation and its fields, without
 * `owner` and `waitMs`.
 */
export type BundlePart = Exclude<WirePart, { op: 'lock.acquire' }> | LockPart

type WirePart = RequestOf<'bundle'>['parts'][number]
type LockPart = Omit<Extract<WirePart, { op: 'lock.acquire' }>, 'call' | 'ownerless'> &
  Pick<LockOptions, 'reentrant'>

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

/** Acquires a bundle (several resources in one atomic request). Its locks are handles, like those of `Owner.lock`. */
export function takeBundle<P extends readonly BundlePart[]>(
  session: Caller,
  owner: string,
  given: P,
  options: CallOptions,
): Promise<Bundle<P>> {
  // Any part of the bundle may ask for a shared lock. Record this, so that later release requests say whether they
  // release a shared or an exclusive lock.
  holdingsOf(session).hasShared = true
  const parts = Array.isArray(given) ? given.map(onWire) : given
  return session.call(
    { op: 'bundle', owner, parts, waitMs: 0 },
    options,
    (result) => new Bundle<P>(session, owner, given, result),
  )
}

function onWire(part: BundlePart): WirePart {
  if (part?.op === 'sequence.reserve' || part?.op === 'sequence.next') {
    const lacksOffset = typeof part.spec === 'object' && part.spec?.utcOffsetMinutes === undefined
    const draw = { omitted: [], ...part, ...(lacksOffset && { spec: { ...part.spec!, lacksOffset } }) }
    return draw.op === 'sequence.reserve' ? { doubts: true, ...draw } : draw
  }
  if (part?.op !== 'lock.acquire') return part
  const { reentrant, ...rest } = part
  return reentrant === true ? rest : { ...rest, call: 'handle' }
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
        isOfCall: part.reentrant !== true,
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
