import type { RequestOf } from '@tranca/protocol'
import type { Holder } from '../contract.ts'
import type { Holding, Resource } from '../graph.ts'
import { ADMIN_GUARDS_LEVEL } from '../levels.ts'
import { nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, refuse } from '../result.ts'
import { changedMeanwhile, seenIn } from '../seen.ts'
import type { State } from '../state.ts'
import { checkReason } from './end.ts'
import { releaseHolding } from './give-up.ts'
import { closeKeeperIfEmpty } from './keepers.ts'

// With `holding.forceRelease`, an administrator takes a lock, a reserved code or semaphore permits away from their
// holder. The holder may continue to work as if it had them. Only the fencing token of a lock protects against its
// later writes.

interface Looked extends Found {
  readonly holdings: readonly Holding[]
}

export const holdingForceRelease: SessionCommand<'holding.forceRelease', Looked> = {
  look(state, { namespace }, request) {
    const { kind, name, session, token, reason } = request
    const { core } = state
    const bad = checkReason(reason)
    if (bad !== undefined) return bad
    const all = holdingsOf[kind](state, nameKey(namespace, name))
    const holdings = all.filter(
      (hold) =>
        (session === undefined || hold.owner.session.id === session) &&
        (token === undefined || hasToken(hold.view(), token)),
    )
    const present = () => ({
      name,
      holders: all.slice(0, core.limits.holdersShownMax).map((hold) => hold.view()),
      holderCount: all.length,
    })
    const seen = seenIn(core, request)
    if (seen !== undefined && !isAsSeen(holdings, seen)) return changedMeanwhile('holders', present())
    if (holdings.length > 0) return { ok: true, holdings }
    if (token !== undefined) return changedMeanwhile('holders', present())
    return refuse('notHeld', all.length > 0 && core.level >= ADMIN_GUARDS_LEVEL ? present() : { name })
  },

  take(state, session, { kind, name, reason }, { holdings }) {
    for (const holding of holdings) {
      const { owner } = holding
      const { id, namespace, client } = owner.session
      releaseHolding(state, holding, 0, 'forced')
      // Schedule a deadlock search for the owner that lost the lock. Another of its threads may be waiting for the same
      // lock. That thread could skip the queue while its owner was a holder, but must wait behind other owners from
      // here on.
      if (holding.isWaitedFor) state.waiters.suspect(owner)
      state.core.emitReason('holding.taken', namespace, name, id, owner.name, kind, reason)
      const user = owner.name !== '' ? ` [${owner.name}]` : ''
      state.history.write('holding.taken', {
        name,
        by: session.who,
        value: `${kind} ${client}${user}`,
        reason,
        namespace,
      })
      closeKeeperIfEmpty(state.sessions, owner.session)
    }
    return { ok: true, value: { ended: holdings.length } }
  },
}

type Request = RequestOf<'holding.forceRelease'>
type Kind = Request['kind']
type Hold = Holding & { view(): Holder }

function hasToken({ token, firstToken }: Holder, wanted: number): boolean {
  return token === wanted || firstToken === wanted
}

/** A record code has no fencing token, so the holder and the time of its grant are compared too. */
function isAsSeen(
  holdings: readonly Hold[],
  { holders, holderCount }: NonNullable<Request['seen']>,
): boolean {
  return (
    holdings.length === holderCount &&
    holders.every(({ session, owner, token, sinceMs }, at) => {
      const now = holdings[at]?.view()
      return (
        now?.session === session && now.owner === owner && now.sinceMs === sinceMs && hasToken(now, token)
      )
    })
  )
}

/**
 * For each kind of forced release, a function that finds the holdings of a name. If a kind is missing, the code does
 * not compile.
 */
const holdingsOf: { readonly [K in Kind]: (state: State, key: string) => readonly Hold[] } = {
  lock: ({ locks }, key) => holdsOf(locks.table.get(key)),
  semaphore: ({ semaphores }, key) => holdsOf(semaphores.table.get(key)),
  code: ({ codes }, key) => {
    const hold = codes.table.get(key)
    return hold === undefined ? [] : [hold]
  },
}

function holdsOf(resource: Resource | undefined): Hold[] {
  const holds: Hold[] = []
  for (let hold = resource?.firstHold; hold !== undefined; hold = hold.nextOfResource) holds.push(hold)
  return holds
}
