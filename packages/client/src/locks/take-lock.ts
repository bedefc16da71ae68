import { limits } from '@tranca/protocol'
import { mistake } from '../database/mistakes.ts'
import { AbortedError, InvalidRequestError } from '../errors.ts'
import { holdingsOf } from '../holding/holdings.ts'
import { whileHeld } from '../holding/while-held.ts'
import type { RequestOf } from '../operations.ts'
import { checkCallOptions } from '../session/call-options.ts'
import { type Caller, inSession } from '../session/caller.ts'
import { enclosing, nothingEnclosing, runInside } from './enclosing.ts'
import { type BlockOptions, Lock, type LockOptions } from './lock.ts'
import { listOfNames, scopedName } from './scoped-name.ts'

/** Who asks for a lock. */
export interface Asker {
  readonly caller: Caller
  readonly owner: string
  /** True if the owner serves only this call, and so has no handles that could be a hint. */
  readonly isSingleUse?: boolean
  /** The user's lease under which the call holds its names. */
  readonly lease?: RequestOf<'lock.acquire'>['lease']
}

type Names = string | readonly string[]

const CURES =
  'draw.lock or SELECT ... FOR UPDATE, or pass guardsRows: false if the lock guards no rows of this transaction'

/** Acquires a lock that the program releases itself. */
export function takeHandle(asker: Asker, names: Names, options: LockOptions): Promise<Lock> {
  return take(asker, names, options, 'handle', contextOf(options).locks, false)
}

/** Runs `work` while holding a lock, and always releases the lock afterwards. */
export async function runBlock<T>(
  asker: Asker,
  names: Names,
  work: (lock: Lock) => T | Promise<T>,
  options: BlockOptions,
): Promise<T> {
  const { locks, transaction } = contextOf(options)
  const isInTransaction = transaction !== undefined && options.guardsRows !== false
  const lock = await take(asker, names, options, 'block', locks, isInTransaction)
  return whileHeld(lock, () => runInside({ locks: [...locks, lock], transaction }, () => work(lock)))
}

/** Returns what encloses a call. `within: null` drops the locks, but only `guardsRows: false` excuses a transaction. */
function contextOf({ within, guardsRows }: BlockOptions): ReturnType<typeof enclosing> {
  if (within !== null) return enclosing()
  return guardsRows === false ? nothingEnclosing : { ...enclosing(), locks: [] }
}

async function take(
  { caller, owner, isSingleUse = false, lease }: Asker,
  given: Names,
  options: LockOptions,
  kind: 'block' | 'handle',
  around: readonly Lock[],
  isInTransaction: boolean,
): Promise<Lock> {
  const all = listOfNames('lock.acquire', given).map((name) => scopedName(name, options))
  const names = all.length === 1 ? all : [...new Set(all)]
  const { mode = 'exclusive', waitMs = -1, priority = 0 } = options
  const within = checkedWithin(options)
  const proven = within?.provenLocks() ?? []
  const { borrowed, fresh } = Lock.borrow(proven, names, mode)
  const call = options.reentrant === true && !isSingleUse ? undefined : kind
  const nesting = { names, within, borrowed }
  try {
    if (isInTransaction && fresh.length > 0)
      throw mistake('lockInTransaction', CURES, { detail: { name: fresh[0] } })
    if (names.length === 0) return new Lock(caller, { owner, names, token: 0, counts: [] }, nesting)
    return await inSession(caller, 'lock.acquire', options, async (session, rest) => {
      if (within !== undefined && !proven.every((lock) => lock.isOfSession(session)))
        throw wrongWithin('a lock of another session', 'a lock of the same connector or session')
      if (fresh.length === 0) return new Lock(session, { owner, names: [], token: 0, counts: [] }, nesting)
      if (mode === 'shared') holdingsOf(session).hasShared = true
      const proofs = tokensOf(proven, session)
      const hints = tokensOf(
        around.flatMap((lock) => lock.usedLocks()),
        session,
      ).filter((token) => !proofs.includes(token))
      const request = {
        op: 'lock.acquire',
        owner,
        locks: fresh.map((name) => ({ name, mode })),
        waitMs,
        priority,
        ...(call && { call }),
        ...(lease && { lease }),
        ...(proofs.length > 0 && { proofs }),
        ...((hints.length > 0 || (!isSingleUse && options.within !== null)) && { hints }),
      } as const
      return session.call(request, rest, ({ token, counts }) => {
        const exclusive = mode === 'shared' ? [] : fresh
        const grant = { owner, names: fresh, token, counts, exclusive, isOfCall: call !== undefined }
        return new Lock(session, grant, nesting)
      })
    })
  } catch (error) {
    await Lock.giveBack(borrowed).catch(() => undefined)
    throw error
  }
}

/** Checks the options that no request would check if all names are borrowed, and returns the enclosing lock. */
function checkedWithin(options: LockOptions): Lock | undefined {
  const { within, signal } = options
  const trouble = checkCallOptions('lock.acquire', options)
  if (trouble !== undefined) throw trouble
  if (signal?.aborted) throw new AbortedError('lock.acquire', signal.reason)
  if (within === undefined || within === null || within instanceof Lock) return within ?? undefined
  throw wrongWithin(typeof within, 'the lock that withLock has passed to its work, or null')
}

function wrongWithin(value: string, expected: string): InvalidRequestError {
  const detail = { field: 'within', value, expected }
  return new InvalidRequestError('lock.acquire', `within: ${value} given, expected ${expected}`, { detail })
}

/** Returns the tokens of those locks that this session has from the cluster. The innermost ones stay if there are too many. */
function tokensOf(locks: readonly Lock[], session: Caller): number[] {
  const tokens = new Set(locks.flatMap((lock) => (lock.isOfSession(session) && lock.ownToken) || []))
  return [...tokens].slice(-limits.withinMax)
}
