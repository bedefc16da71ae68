import type { CodeHold } from '../code/codes.ts'
import type { Holding, Session } from '../graph.ts'
import { heavyStepMax, type Step } from '../job/step.ts'
import { CAPACITY_LEVEL } from '../levels.ts'
import type { Grant } from '../license/grant.ts'
import type { EndReason } from '../license/grants.ts'
import type { LockHold } from '../lock/lock.ts'
import { type Refusal, refuse } from '../result.ts'
import type { PermitHold } from '../semaphore/semaphore.ts'
import type { Reservation } from '../sequence/sequence.ts'
import type { State } from '../state.ts'
import { endLease } from './leases.ts'
import { isInUse, recordLoss } from './lost.ts'

// How more than one thing is given up at once. First the waits end, so that nothing is granted to who is going; then
// what is held goes back, in the order in which it was taken; what others get of it is settled at the end of the
// same step. A session that holds very much ends at once, and a job gives back what it held.

interface Ending {
  readonly delayMs: number
  readonly reason: EndReason
  /** The answer of requests that still wait. */
  readonly waits: Refusal
}

/** Ends a session: the process is gone, or says that it is done. */
export function endSession(state: State, session: Session, ending: Ending): void {
  const { level, limits, jobs } = state.core
  if (endWithin(state, session, ending, level >= CAPACITY_LEVEL ? limits.stepMax : Number.POSITIVE_INFINITY))
    return
  jobs.add({ kind: 'endSession', session: session.id, delayMs: ending.delayMs, reason: ending.reason })
}

/** Ends all sessions. Their processes may still be at work, so their lock-delays apply. */
export function endAllSessions(state: State, onEnded: (session: Session) => void): void {
  const { level, limits, jobs } = state.core
  let left = level >= CAPACITY_LEVEL ? limits.stepMax : Number.POSITIVE_INFINITY
  let upTo = 0
  for (const session of [...state.sessions.table.values()]) {
    const waits = refuse('sessionUnknown', { session: session.id })
    const ending = { delayMs: session.lockDelayMs, reason: 'sessionExpired', waits } as const
    if (isInUse(session)) recordLoss(state, session)
    const count = countHoldings(session)
    if (endWithin(state, session, ending, left)) left -= count
    else upTo = Math.max(upTo, session.id)
    onEnded(session)
  }
  if (upTo > 0) jobs.add({ kind: 'endSessions', upTo })
}

/** Returns false if the session holds more than `max` things. A job must then give them back. */
function endWithin(state: State, session: Session, { delayMs, reason, waits }: Ending, max: number): boolean {
  session.alive = false
  const waiters = [...session.waiting.values()].sort(byOrder)
  for (const waiter of waiters) state.waiters.refuse(waiter, waits)
  const { core, sessions } = state
  const isLong = countHoldings(session) > max
  // Licenses do not wait for a job, because their rules expect a living session.
  for (const holding of isLong && session.grantCount === 0 ? [] : holdingsOf(session))
    if (!isLong || holding.kind === 'grant') letGo(state, holding, delayMs, reason)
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
  giveBackSome(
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
    left -= 1 + giveBackSome(state, session, { delayMs: session.lockDelayMs, reason: 'sessionExpired' }, left)
    if (state.sessions.isKnown(session)) return job
  }
  return undefined
}

/** What sessions that are ending held when their jobs began here, the oldest last. It only spares each step the sorting. */
const remaining = new WeakMap<Session, Holding[]>()

/** Removes the session when it holds nothing any more. Returns how many things went back. */
function giveBackSome(
  state: State,
  session: Session,
  { delayMs, reason }: Omit<Ending, 'waits'>,
  max: number,
): number {
  const holdings = remaining.get(session) ?? holdingsOf(session).reverse()
  remaining.set(session, holdings)
  let count = 0
  while (count < max && holdings.length > 0) {
    const holding = holdings.pop()!
    // Another session may have settled it, or an administrator taken it away.
    if (holding.previousOfOwner === undefined && holding.owner.firstHolding !== holding) continue
    letGo(state, holding, delayMs, reason)
    count += 1
  }
  if (session.owners.size === 0) state.sessions.remove(session)
  return count
}

function countHoldings({ lockCount, permitCount, codeCount, reservationCount, grantCount }: Session): number {
  return lockCount + permitCount + codeCount + reservationCount + grantCount
}

/** In the order in which they were taken. */
function holdingsOf({ owners }: Session): Holding[] {
  const holdings: Holding[] = []
  for (const owner of owners.values()) {
    for (let each = owner.firstHolding; each !== undefined; each = each.nextOfOwner) holdings.push(each)
  }
  return holdings.sort(byOrder)
}

/** A kind that an owner can hold and that is missing here does not compile. */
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
  reservation: ({ sequences }, reservation, _delayMs, reason) => sequences.giveBack(reservation, reason),
}

export function letGo(state: State, holding: Holding, delayMs: number, reason: EndReason): void {
  const give = giveBack[holding.kind] as GiveBack<Holding>
  give(state, holding, delayMs, reason)
}

function byOrder(a: { readonly order: number }, b: { readonly order: number }): number {
  return a.order - b.order
}
