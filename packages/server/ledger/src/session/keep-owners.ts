import type { Owner } from '../graph.ts'
import { isOwner, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { invalid, READY } from '../result.ts'
import { renewLease } from './leases.ts'
import { releaseOwner } from './release-owner.ts'

// With `owner.keep`, an application server lists its active owners once a minute, instead of sending one renewal for
// each user. Owners that are not in the list are released. An unlisted owner that has taken or begun to wait for
// something since the previous call is kept until the next call, because it may have started after the list was made.

export const ownerKeep: SessionCommand<'owner.keep'> = {
  look(_state, _session, { owners }) {
    const bad = owners.find((owner) => !isOwner(owner))
    return bad === undefined ? READY : invalid('owners', bad, OWNER_EXPECTED)
  },

  take(state, session, { owners }) {
    const alive = new Set(owners)
    for (const owner of alive) renewLease(state.core, session, owner, { leaseMs: 0, waitMs: 0 })
    const others = [...session.owners.values()].filter(({ name }) => !alive.has(name))
    const old = others.filter((owner) => newestOrder(owner) <= session.keptOrder)
    // Sort the owners to release, so that all members use the same order, whatever the layout of their hash tables.
    old.sort((a, b) => newestOrder(a) - newestOrder(b))
    for (const owner of old) releaseOwner(state, session, owner.name, 'gone')
    session.keptOrder = state.core.order
    state.core.rows.mark(session)
    return { ok: true, value: { released: old.length, young: others.length - old.length } }
  },
}

function newestOrder({ lastHolding, lastWaiter }: Owner): number {
  return Math.max(lastHolding?.order ?? 0, lastWaiter?.order ?? 0)
}
