import { AsyncLocalStorage } from 'node:async_hooks'
import { AbortedError, InvalidRequestError, RefusedError } from '../errors.ts'
import { whileHeld } from '../holding/while-held.ts'
import { Owner } from '../owner.ts'
import { anySignal } from '../runtime/any-signal.ts'
import { checkCallOptions } from '../session/call-options.ts'
import type { Caller } from '../session/caller.ts'
import type { Lock, LockOptions } from './lock.ts'
import { listOfNames, scopedName } from './scoped-name.ts'
import { isOfOneTask, isScoped, runWithin } from './task-locks.ts'

export interface WithLockOptions extends Omit<LockOptions, 'reentrant'> {
  /**
   * The user whom the monitor shows as the holder of the lock, in at most 200 bytes. The name does not affect which calls
   * exclude each other. A nested call is shown with the user of the outermost call.
   */
  readonly user?: string | undefined
}

/** The lock that `Connector.withLock` passes to its work. Only `withLock` itself releases the lock. */
export type TaskLock = Pick<Lock, 'names' | 'token' | 'signal' | 'isHeld'>

/** A lock from the cluster, with the number of `withLock` calls that use it. The last of these calls releases it. */
interface CountedLock {
  readonly lock: Lock
  readonly isShared: boolean
  calls: number
}

/** One call of `Connector.withLock`, with the lock for each of its names. */
interface Block {
  readonly locker: TaskLocker
  readonly owner: Owner
  readonly locks: ReadonlyMap<string, CountedLock>
  /** True until the work of the `withLock` call ends. A task that outlives the work cannot re-enter its locks. */
  isOpen: boolean
}

const userSizeMax = 200
/** The `Connector.withLock` calls inside whose work the current async task began, with the innermost last. */
const enclosingBlocks = new AsyncLocalStorage<readonly Block[]>()

/**
 * Implements `Connector.withLock`. Each outermost call gets a new owner (the cluster's identity of a lock holder), so
 * the cluster makes all other tasks wait for its lock. Nested calls share that owner, so the cluster can detect their
 * deadlocks.
 */
export class TaskLocker {
  readonly #caller: Caller
  #ownerCount = 0

  constructor(caller: Caller) {
    this.#caller = caller
  }

  async withLock<T>(
    given: string | readonly string[],
    work: (lock: TaskLock) => T | Promise<T>,
    options: WithLockOptions,
  ): Promise<T> {
    checkOptions(options)
    const names = [...new Set(listOfNames('lock.acquire', given))].map((name) => scopedName(name, options))
    const enclosing = (enclosingBlocks.getStore() ?? []).filter(({ isOpen }) => isOpen)
    const own = enclosing.filter(({ locker }) => locker === this)
    const isShared = options.mode === 'shared'
    const locks = reenteredLocks(names, own, isShared)
    const newNames = names.filter((name) => !locks.has(name))
    const owner = own[0]?.owner ?? this.#newOwner(options.user)
    const block: Block = { locker: this, owner, locks, isOpen: true }
    const used = [...new Set(locks.values())]
    for (const reentered of used) reentered.calls++
    let joined: ReturnType<typeof anySignal> | undefined
    const run = () =>
      enclosingBlocks.run([...enclosing, block], work, {
        names,
        token: Math.max(0, ...used.map(({ lock }) => lock.token)),
        get isHeld() {
          return block.isOpen && used.every(({ lock }) => lock.isHeld)
        },
        get signal() {
          joined ??= anySignal(block.isOpen ? used.map(({ lock }) => lock.signal) : [])
          return joined.signal
        },
      })
    const release = async () => {
      block.isOpen = false
      joined?.release()
      await Promise.all(used.map(leave))
    }
    return whileHeld({ release }, async () => {
      if (newNames.length === 0) return run()
      const ofTask = {
        ...options,
        company: undefined,
        branch: undefined,
        reentrant: false,
        [isScoped]: true,
        [isOfOneTask]: true,
      }
      const taken = { lock: await owner.lock(newNames, ofTask), isShared, calls: 1 }
      used.push(taken)
      for (const name of newNames) locks.set(name, taken)
      return runWithin(taken.lock, false, run)
    })
  }

  #newOwner(user: string | undefined): Owner {
    return new Owner(this.#caller, `${user ? `${user} ` : ''}(task ${++this.#ownerCount})`)
  }
}

/**
 * Returns, by name, the locks that enclosing `withLock` calls already hold among `names`.
 *
 * @throws RefusedError `upgrade` for an exclusive call inside a shared lock. If one of these locks has been lost,
 *   throws the error that describes the loss.
 */
function reenteredLocks(
  names: readonly string[],
  enclosing: readonly Block[],
  isShared: boolean,
): Map<string, CountedLock> {
  const reentered = new Map<string, CountedLock>()
  for (const name of names) {
    const held = enclosing.find(({ locks }) => locks.has(name))?.locks.get(name)
    if (held === undefined) continue
    held.lock.signal.throwIfAborted()
    if (held.isShared && !isShared) {
      const hint = ': an enclosing withLock holds this name in shared mode'
      throw new RefusedError('lock.acquire', 'upgrade', { name, holders: [] }, hint)
    }
    reentered.set(name, held)
  }
  return reentered
}

/** Ends one call's use of a lock, and releases the lock if no other call uses it. Throws if the lock was lost. */
async function leave(used: CountedLock): Promise<void> {
  if (--used.calls === 0) await used.lock.release()
  else used.lock.signal.throwIfAborted()
}

function checkOptions(options: WithLockOptions): void {
  const { user = '', signal } = options
  if (typeof user !== 'string' || Buffer.byteLength(user) > userSizeMax) {
    const value = typeof user === 'string' ? `${Buffer.byteLength(user)} bytes` : String(user)
    const detail = { field: 'user', value, expected: `a text of at most ${userSizeMax} bytes` }
    throw new InvalidRequestError('lock.acquire', `user: ${value} given, expected ${detail.expected}`, {
      detail,
    })
  }
  const trouble = checkCallOptions('lock.acquire', options)
  if (trouble !== undefined) throw trouble
  if (signal?.aborted) throw new AbortedError('lock.acquire', signal.reason)
}
