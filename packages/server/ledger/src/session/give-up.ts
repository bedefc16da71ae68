import type { CodeHold } from '../code/codes.ts'
import type { Holding, Session } from '../graph.ts'
import { heavyStepMax, type Step } from '../job/step.ts'
import type { Grant } from '../license/grant.ts'
import type { EndReason } from '../license/grants.ts'
import type { LockHold } from '../lock/lock.ts'
import { type Refusal, refuse } from '../result.ts'
import type { PermitHold } from '../semaphore/semaphore.ts'
import { giveBackNumber } from '../sequence/reservations.ts'
import type { Reservation } from '../sequence/sequence.ts'
import type { State } from '../state.ts'
import { endLease } from './leases.ts'
import { isExpiryALoss, recordLoss } from './lost.ts'

// This file ends sessions and releases what they hold. First the session's waiting requests are refused, so that
// nothing more is granted to it. Then its holdings are released, in the order in which they were taken. Waiting
// requests of other sessions get their grants at the end of the same command. A session with very many holdings ends at
// once, and a background job releases them.

interface Ending {
  readonly delayMs: number
  readonly reason: EndReason
  /** The refusal that the ending session's waiting requests get. */
  readonly waits: Refusal
}

/**
 * Ends a session and releases what it holds. If the session holds very much, a background job releases the holdings.
 */
export function endSession(state: State, session: Session, ending: Ending): void {
  const { limits, jobs } = state.core
  if (endAndReleaseUpTo(state, session, ending, limits.stepMax)) return
  jobs.add({ kind: 'endSession', session: session.id, delayMs: ending.delayMs, reason: ending.reason })
}

/**
 * Ends all sessions. Their client processes may still be working, so each session's locks stay blocked for its
 * configured safety pause (the lock-delay).
 */
export function endAllSessions(state: State, onEnded: (session: Session) => void): void {
  const { limits, jobs } = state.core
  let left = limits.stepMax
  let upTo = 0
  for (const session of [...state.sessions.table.values()]) {
    const waits = refuse('sessionUnknown', { session: session.id })
    const ending = { delayMs: session.lockDelayMs, reason: 'sessionExpired', waits } as const
    if (isExpiryALoss(session)) recordLoss(state, session)
    const count = countHoldings(session)
    if (endAndReleaseUpTo(state, session, ending, left)) left -= count
    else upTo = Math.max(upTo, session.id)
    onEnded(session)
  }
  if (upTo > 0) jobs.add({ kind: 'endSessions', upTo })
}

/**
 * Ends a session, and releases its holdings if there are at most `max`. Returns false if there are more. The caller
 * must then add a background job that releases them.
 */
function endAndReleaseUpTo(
  state: State,
  session: Session,
  { delayMs, reason, waits }: Ending,
  max: number,
): boolean {
  session.alive = false
  const waiters = [...session.waiting.values()].sort(byOrder)
  for (const waiter of waiters) state.waiters.refuse(waiter, waits)
  const { core, sessions } = state
  const isLong = countHoldings(session) > max
  // Release all holdings, or only the license grants if a background job will release the rest. Licenses are never left
  // to the job, because the license rules expect an open session.
  for (const holding of isLong && session.grantCount === 0 ? [] : holdingsOf(session))
    if (!isLong || holding.kind === 'grant') releaseHolding(state, holding, delayMs, reason)
  for (const lease of [...session.leases.values()]) endLease(core, session, lease)
  for (const answer of session.answers.values()) sessions.forget(session, answer.id)
  if (isLong) {
    sessions.beginEnd(session)
    core.rows.mark(session)
  } else sessions.remove(session)
  return !isLong
}

export const endSessionStep: Step<'endSession'> = (state, job) => {
  const session = state.sessions.get(job.session)
  releaseSomeHoldings(
    state,
    session,
    { delayMs: job.delayMs, reason: job.reason as EndReason },
    heavyStepMax(state.core.limits),
  )
  return state.sessions.isKnown(session) ? job : undefined
}

export const endSessionsStep: Step<'endSessions'> = (state, job) => {
  let left = state.core.limits.stepMax
  const sessions = [...state.sessions.ending.values()].filter(({ id }) => id <= job.upTo)
  for (const session of sessions.sort((a, b) => a.id - b.id)) {
    if (left <= 0) return job
    left -=
      1 +
      releaseSomeHoldings(state, session, { delayMs: session.lockDelayMs, reason: 'sessionExpired' }, left)
    if (state.sessions.isKnown(session)) return job
  }
  return undefined
}

/**
 * A cache of the holdings (locks, numbers and so on) that a background job must still release for each ending session.
 * The oldest holding is last. The cache only avoids sorting the holdings again in each step of the job.
 */
const remainingHoldings = new WeakMap<Session, Holding[]>()

/**
 * Releases at most `max` holdings of an ending session, and removes the session once it holds nothing. Returns the
 * number of released holdings.
 */
function releaseSomeHoldings(
  state: State,
  session: Session,
  { delayMs, reason }: Omit<Ending, 'waits'>,
  max: number,
): number {
  const holdings = remainingHoldings.getOrInsertComputed(session, () => holdingsOf(session).reverse())
  let count = 0
  while (count < max && holdings.length > 0) {
    const holding = holdings.pop()!
    // Skip a holding that is no longer in its owner's list. Another session may have settled the reservation, or an
    // administrator may have forced its release.
    if (holding.previousOfOwner === undefined && holding.owner.firstHolding !== holding) continue
    releaseHolding(state, holding, delayMs, reason)
    count += 1
  }
  if (session.owners.size === 0) state.sessions.remove(session)
  return count
}

function countHoldings({ lockCount, permitCount, codeCount, reservationCount, grantCount }: Session): number {
  return lockCount + permitCount + codeCount + reservationCount + grantCount
}

/** Returns the holdings of all owners of a session, in the order in which they were taken. */
function holdingsOf({ owners }: Session): Holding[] {
  const holdings: Holding[] = []
  for (const owner of owners.values()) {
    for (let each = owner.firstHolding; each !== undefined; each = each.nextOfOwner) holdings.push(each)
  }
  return holdings.sort(byOrder)
}

/**
 * Maps each kind of thing that an owner can hold to its class. If a kind is missing from this list, the code does not
 * compile.
 */
interface Kinds {
  readonly lock: LockHold
  readonly permits: PermitHold
  readonly code: CodeHold
  readonly grant: Grant
  readonly reservation: Reservation
}
type GiveBack<H> = (state: State, holding: H, delayMs: number, reason: EndReason) => void

const giveBack: { readonly [K in Holding['kind']]: GiveBack<Kinds[K]> } = {
  lock: ({ locks }, hold, delayMs) => locks.drop(hold, delayMs),
  permits: ({ semaphores }, hold) => semaphores.drop(hold),
  code: ({ codes }, hold) => codes.drop(hold),
  grant: ({ licenses }, grant, _delayMs, reason) => void licenses.grants.end(grant, reason),
  reservation: ({ sequences }, reservation, _delayMs, reason) =>
    giveBackNumber(sequences, reservation, reason),
}

export function releaseHolding(state: State, holding: Holding, delayMs: number, reason: EndReason): void {
  const give = giveBack[holding.kind] as GiveBack<Holding>
  give(state, holding, delayMs, reason)
}

function byOrder(a: { readonly order: number }, b: { readonly order: number }): number {
  return a.order - b.order
}
