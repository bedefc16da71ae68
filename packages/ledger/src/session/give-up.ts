import type { CodeHold } from '../code/codes.ts'
import type { Holding, Session } from '../graph.ts'
import type { Step } from '../job/step.ts'
import { CAPACITY_LEVEL } from '../levels.ts'
import type { EndReason } from '../license/grants.ts'
import type { Grant } from '../license/pool.ts'
import type { LockHold } from '../lock/lock.ts'
import type { Refusal } from '../result.ts'
import type { PermitHold } from '../semaphore/semaphore.ts'
import type { Reservation } from '../sequence/sequence.ts'
import type { State } from '../state.ts'
import { endLease } from './leases.ts'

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
export function endSession(state: State, session: Session, { delayMs, reason, waits }: Ending): void {
  session.alive = false
  const waiters = [...session.waiting.values()].sort(byOrder)
  for (const waiter of waiters) state.waiters.refuse(waiter, waits)
  const { core, sessions } = state
  const holdings = holdingsOf(session)
  const isLong = core.level >= CAPACITY_LEVEL && holdings.length > core.limits.stepMax
  // Licenses do not wait for a job, because their rules expect a living session.
  for (const holding of holdings)
    if (!isLong || holding.kind === 'grant') letGo(state, holding, delayMs, reason)
  for (const lease of [...session.leases.values()]) endLease(core, session, lease)
  for (const answer of session.answers.values()) sessions.forget(session, answer.id)
  if (!isLong) {
    sessions.remove(session)
    return
  }
  sessions.beginEnd(session)
  core.rows.mark(session)
  core.jobs.add({ kind: 'endSession', session: session.id, delayMs, reason })
}

/** What sessions that are ending held when their jobs began here, the oldest last. It only spares each step the sorting. */
const remaining = new WeakMap<Session, Holding[]>()

export const endSessionStep: Step<'endSession'> = (state, job) => {
  const session = state.sessions.get(job.session)
  const holdings = remaining.get(session) ?? holdingsOf(session).reverse()
  remaining.set(session, holdings)
  for (let count = 0; count < state.core.limits.stepMax && holdings.length > 0; ) {
    const holding = holdings.pop()!
    // Another session may have settled it, or an administrator taken it away.
    if (holding.previousOfOwner === undefined && holding.owner.firstHolding !== holding) continue
    letGo(state, holding, job.delayMs, job.reason as EndReason)
    count += 1
  }
  if (session.owners.size > 0) return job
  state.sessions.remove(session)
  return undefined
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
