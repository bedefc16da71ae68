import { type Holding, type Session, waitersOf } from '../graph.ts'
import { heavyStepMax, type Step } from '../job/step.ts'
import { NUMBER_GUARDS_LEVEL } from '../levels.ts'
import type { SessionCommand } from '../operation.ts'
import { READY, refuse } from '../result.ts'
import { giveBackNumber } from '../sequence/reservations.ts'
import { Reservation } from '../sequence/sequence.ts'
import type { State } from '../state.ts'
import { releaseHolding } from './give-up.ts'
import { endLease } from './leases.ts'

// `owner.release` releases everything that one owner holds, when a user logs out or a thread ends. The owner's waiting
// requests get the refusal `canceled`, and are not included in the returned count.

export const ownerRelease: SessionCommand<'owner.release'> = {
  look: () => READY,

  take(state, session, { owner }) {
    return { ok: true, value: { released: releaseOwner(state, session, owner, 'asked') } }
  },
}

/**
 * Releases everything that an owner holds, and cancels its waiting requests. Its lease ends too, because a later owner
 * with the same name is a different user or thread.
 *
 * @param cause `gone` if the program has not asked for this release, so that its numbers may be on documents
 * @returns the number of holdings that the owner had
 */
export function releaseOwner(state: State, session: Session, name: string, cause: 'asked' | 'gone'): number {
  const owner = session.owners.get(name)
  const lease = session.leases.get(name)
  const { limits, jobs, order } = state.core
  let numbers = 0
  for (let each = owner?.firstHolding; each !== undefined; each = each.nextOfOwner)
    if (each.kind === 'reservation') numbers += 1
  // If the owner has very many reserved numbers, leave them to a background job. Other holdings are never left to a
  // job, because the next owner with the same name would treat a leftover lock as its own.
  const later = numbers > limits.stepMax ? numbers : 0
  const holdings: Holding[] = []
  for (let each = owner?.firstHolding; each !== undefined; each = each.nextOfOwner)
    if (later === 0 || each.kind !== 'reservation') holdings.push(each)
  if (lease !== undefined) endLease(state.core, session, lease)
  for (const waiter of waitersOf(owner)) state.waiters.refuse(waiter, refuse('canceled'))
  for (const holding of holdings) release(state, holding, cause === 'gone')
  if (later > 0)
    jobs.add({
      kind: 'releaseNumbers',
      session: session.id,
      owner: name,
      upTo: order,
      ...(cause === 'gone' && state.core.level >= NUMBER_GUARDS_LEVEL && { isGone: true }),
    })
  return holdings.length + later
}

function release(state: State, holding: Holding, isGone: boolean): void {
  if (isGone && holding instanceof Reservation && holding.doubts)
    giveBackNumber(state.sequences, holding, 'ownerGone')
  else releaseHolding(state, holding, 0, 'ownerReleased')
}

export const releaseNumbersStep: Step<'releaseNumbers'> = (state, job) => {
  // The owner is undefined if its session has ended since the job began. The end of the session then releases the
  // remaining numbers.
  const owner = state.sessions.table.get(job.session)?.owners.get(job.owner)
  for (let count = 0; count < heavyStepMax(state.core.limits); count += 1) {
    const oldest = owner?.firstHolding
    if (oldest?.kind !== 'reservation' || oldest.order > job.upTo) return undefined
    release(state, oldest, job.isGone === true)
  }
  return job
}
