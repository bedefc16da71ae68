import { type Holding, type Session, waitersOf } from '../graph.ts'
import { heavyStepMax, type Step } from '../job/step.ts'
import { CAPACITY_LEVEL } from '../levels.ts'
import type { SessionCommand } from '../operation.ts'
import { READY, refuse } from '../result.ts'
import type { State } from '../state.ts'
import { letGo } from './give-up.ts'
import { endLease } from './leases.ts'

// owner.release: a user's log-out or a thread's end. Waits are answered `canceled` and not counted.

export const ownerRelease: SessionCommand<'owner.release'> = {
  look: () => READY,

  take(state, session, { owner }) {
    return { ok: true, value: { released: releaseOwner(state, session, owner) } }
  },
}

/** Its lease ends, too: whoever comes under this name later is another one. @returns how many things it held */
export function releaseOwner(state: State, session: Session, name: string): number {
  const owner = session.owners.get(name)
  const lease = session.leases.get(name)
  const { level, limits, jobs, order } = state.core
  let numbers = 0
  for (let each = owner?.firstHolding; each !== undefined; each = each.nextOfOwner)
    if (each.kind === 'reservation') numbers += 1
  // Only numbers can wait for a job: the next owner of this name would take a lock that is left for its own.
  const later = level >= CAPACITY_LEVEL && numbers > limits.stepMax ? numbers : 0
  const holdings: Holding[] = []
  for (let each = owner?.firstHolding; each !== undefined; each = each.nextOfOwner)
    if (later === 0 || each.kind !== 'reservation') holdings.push(each)
  if (lease !== undefined) endLease(state.core, session, lease)
  for (const waiter of waitersOf(owner)) state.waiters.refuse(waiter, refuse('canceled'))
  for (const holding of holdings) letGo(state, holding, 0, 'ownerReleased')
  if (later > 0) jobs.add({ kind: 'releaseNumbers', session: session.id, owner: name, upTo: order })
  return holdings.length + later
}

export const releaseNumbersStep: Step<'releaseNumbers'> = (state, job) => {
  // If the session has ended meanwhile, its end gives the rest back.
  const owner = state.sessions.table.get(job.session)?.owners.get(job.owner)
  for (let count = 0; count < heavyStepMax(state.core.limits); count += 1) {
    const oldest = owner?.firstHolding
    if (oldest?.kind !== 'reservation' || oldest.order > job.upTo) return undefined
    letGo(state, oldest, 0, 'ownerReleased')
  }
  return job
}
