import { RefusedError } from '../errors.ts'
import { type Holdings, holdingsOf } from '../holding/holdings.ts'
import { checkEncodable, type RequestOf } from '../operations.ts'
import { checkCallOptions, withNormalizedWait } from '../session/call-options.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import { Lock } from './lock.ts'
import type { LockForm, LockQueueEntry } from './lock-queue.ts'

type Request = RequestOf<'lock.acquire'>

/**
 * The limit on attempts to get a non-reentrant lock that the same owner already holds according to the cluster, but not
 * according to the client. The unknown grant may belong to a canceled call and be released soon, so a retry can
 * succeed. If the grant persists, the program took it directly with `Session.request`. The client cannot detect the
 * release of such a grant, so the call fails instead of waiting.
 */
const unknownHolderMax = 3
/**
 * The wait after which a lock call in the client's local queue is suspected of being in a deadlock. The client needs
 * this timeout because it cannot tell which async task holds a non-reentrant lock taken with `lock()`. The cluster uses
 * a timeout in the same way.
 */
const overdueMs = 10_000
/**
 * The interval at which a lock call whose task holds a lock tries to overtake the calls ahead of it in the client's
 * local queue. This prevents a deadlock that the client cannot see: a call ahead may wait for another lock holder, who
 * in turn waits for the lock that this task holds.
 */
const overtakeEveryMs = 1_000

/**
 * Acquires a lock. A re-entrant call is sent directly to the cluster, unless a task of the same owner holds or awaits
 * one of the names as non-reentrant. All other calls first pass through the client's local queue.
 */
export function takeLock(
  caller: Caller,
  request: Request,
  options: CallOptions,
  form: LockForm,
): Promise<Lock> {
  const holdings = holdingsOf(caller)
  const { clock, lockQueue } = holdings
  if (request.locks[0]?.mode === 'shared') holdings.hasShared = true
  const beganMs = clock.now()
  const inTurn = () => lockInTurn(caller, request, options, form, beganMs)
  if (form !== 'reentrant' || request.locks.some(({ name }) => lockQueue.barsReentry(request.owner, name)))
    return inTurn()
  return send(caller, request, options, undefined, inTurn) as Promise<Lock>
}

/**
 * Sends a lock request and returns the lock. The cluster cannot tell the async tasks of one owner apart, so it also
 * grants a lock that another task of the same owner holds. If the two tasks must not hold the lock together, this
 * function releases the new grant, and returns the result of `onShared`. That callback gets the lock name, and the
 * value that `place.hadRival` had before the release.
 */
function send<T>(
  caller: Caller,
  request: Request,
  options: CallOptions,
  place: LockQueueEntry | undefined,
  onShared: (name: string, hadRival: boolean) => T,
): Promise<Lock | T> {
  const { owner, locks } = request
  const form = place?.form ?? 'reentrant'
  return caller.call(request, options, ({ token, counts }) => {
    const { lockQueue } = holdingsOf(caller)
    const names = locks.map(({ name }) => name)
    const shared = names.find(
      (name, at) => counts[at]! > 1 && (form !== 'reentrant' || lockQueue.barsReentry(owner, name, place)),
    )
    const isAlone = form === 'alone' && shared === undefined
    const lock = new Lock(caller, {
      owner,
      names,
      token,
      counts,
      exclusive: locks[0]!.mode === 'shared' ? [] : names,
      isAlone,
      isPlain: isAlone && request.scoped !== true,
    })
    if (shared === undefined) {
      if (!isAlone) for (const name of names) lockQueue.heldReentrantly(owner, name)
      return lock
    }
    const hadRival = place?.hadRival === true
    // Release the unwanted lock grant without waiting, and ignore errors. The retry of the lock request follows on the
    // same session, so it would report any such error.
    lock.release().catch(() => undefined)
    return onShared(shared, hadRival)
  })
}

async function lockInTurn(
  caller: Caller,
  given: Request,
  options: CallOptions,
  form: LockForm,
  beganMs: number,
): Promise<Lock> {
  const request = withNormalizedWait(given) as Request
  const trouble = checkCallOptions(request.op, options)
  if (trouble !== undefined) throw trouble
  checkEncodable(request)
  const holdings = holdingsOf(caller)
  const { clock, lockQueue } = holdings
  const { waitMs = 0 } = request
  const { signal, deadlineMs } = options
  const leftOf = (ms: number) => Math.max(1, Math.ceil(beganMs + ms - clock.now()))
  const waitLeft = () => (waitMs > 0 ? Math.min(waitMs, leftOf(waitMs)) : waitMs)
  const optionsLeft = () => ({ signal, deadlineMs: deadlineMs && Math.min(deadlineMs, leftOf(deadlineMs)) })
  const names = request.locks.map(({ name }) => name)
  const place = lockQueue.enter(request.owner, names, form, request.within ?? [])
  const holdsLock = Boolean(request.inside?.length)
  const isBlocked = () => lockQueue.obstacle(place) !== undefined
  // Another task of the same owner may get one of the locks in shared mode while this request is in flight. The cluster
  // then treats this exclusive request as a lock upgrade, and refuses it instead of queuing it. A non-reentrant call
  // must wait for that other task, so it ignores the refusal and tries again.
  const retryIfUpgrade = (error: unknown) => {
    const isUpgrade = error instanceof RefusedError && (error.code === 'upgrade' || error.code === 'held')
    if (!isUpgrade || waitMs === 0 || form === 'reentrant' || !(place.hadRival || isBlocked())) throw error
  }
  try {
    for (let unknownHolders = 0; ;) {
      if (isBlocked()) {
        await waitForTurn(caller, holdings, place, { holdsLock, waitMs: waitLeft(), ...optionsLeft() })
      }
      place.hadRival = false
      const outcome = await send(
        caller,
        { ...request, waitMs: waitLeft() },
        optionsLeft(),
        place,
        (name, hadRival) => (hadRival ? undefined : name),
      ).catch(retryIfUpgrade)
      if (outcome instanceof Lock) return outcome
      if (typeof outcome === 'string' && !isBlocked() && ++unknownHolders >= unknownHolderMax) {
        throw refusal('held', { name: outcome, queued: 0 })
      }
    }
  } finally {
    lockQueue.leave(place)
  }
}

async function waitForTurn(
  caller: Caller,
  { clock, lockQueue }: Holdings,
  place: LockQueueEntry,
  { holdsLock, waitMs, ...options }: CallOptions & { readonly holdsLock: boolean; readonly waitMs: number },
): Promise<void> {
  const obstacle = lockQueue.obstacle(place)!
  if (waitMs === 0) throw refusal('held', obstacle)
  const onTimeout = () => place.waiting?.reject(refusal('timeout', lockQueue.obstacle(place) ?? obstacle))
  const timer = waitMs < 0 ? undefined : clock.setTimer(onTimeout, waitMs)
  const overdue = clock.setTimer(() => lockQueue.markOverdue(place), overdueMs)
  const tryToOvertake = () => {
    overtaking = clock.setTimer(tryToOvertake, overtakeEveryMs)
    lockQueue.checkNested(place)
  }
  let overtaking = holdsLock ? clock.setTimer(tryToOvertake, overtakeEveryMs) : undefined
  try {
    await caller.within(lockQueue.wait(place), 'lock.acquire', options)
  } finally {
    place.waiting = undefined
    clock.clearTimer(overdue)
    if (overtaking !== undefined) clock.clearTimer(overtaking)
    if (timer !== undefined) clock.clearTimer(timer)
  }
}

function refusal(cause: 'held' | 'timeout', obstacle: { name: string; queued: number }): RefusedError {
  const hint =
    ': the same owner holds or awaits this lock, in this task or another, and one of the calls is not re-entrant'
  return new RefusedError('lock.acquire', cause, { ...obstacle, holders: [] }, hint)
}
