import type { Session } from '../graph.ts'
import { TRUE_REFUSALS_LEVEL } from '../levels.ts'
import type { SessionCommand } from '../operation.ts'
import { refuse } from '../result.ts'
import { LicenseRequest } from './asked.ts'
import { deny, explain } from './explain.ts'
import { judge } from './judge.ts'
import { countsOf, type NamedPool, namedPool } from './named.ts'
import type { Pool } from './pool.ts'
import { subjectOf } from './rules.ts'
import { noteServed } from './unmet-demand.ts'

// `license.assign` gives a unit of a named-user product to a user before that user's first check-out. Without this
// operation, the first check-out assigns a free unit, unless the requested feature is only for assigned users.

export const licenseAssign: SessionCommand<'license.assign', NamedPool> = {
  look({ licenses, core }, session, request) {
    const found = namedPool(licenses, session, request)
    if (!found.ok) return found
    const { pool } = found
    const { product } = request
    const user = licenses.userOf(request.user)
    if (pool.seats.has(user)) return found
    const asked = askedFor(session, pool, user)
    const isFree = licenses.validity.refusal() === undefined && judge(pool, asked) === 'free'
    if (isFree && !pool.queue.isBehind(pool, 0, undefined)) return found
    if (core.level < TRUE_REFUSALS_LEVEL) return deny(licenses, asked, [product])
    // The named user has not tried to work, so a refused assignment counts neither as a refusal nor as demand.
    const { detail } = explain(licenses, asked, [product])
    return refuse(detail.cause, detail)
  },

  take({ licenses, history }, session, request, { pool }) {
    const user = licenses.userOf(request.user)
    const seat = pool.seats.get(user)
    const { namespace, rights } = session
    if (!seat?.assigned || (rights && !seat.namespaces?.includes(namespace)))
      history.record('license.assigned', session, {
        name: String(pool.product),
        value: user,
        ...(rights && { namespace }),
      })
    if (seat === undefined) {
      noteServed(licenses, askedFor(session, pool, user))
      const fresh = licenses.seats.newSeat(pool, user, subjectOf(user), 1)
      fresh.isUnused = true
      licenses.seats.assign(fresh, session.who)
      licenses.tally.measure(pool)
    } else if (!seat.assigned) {
      licenses.seats.hold(seat)
      licenses.seats.assign(seat, session.who)
    }
    // Record the user's namespace on the unit only if the session's credential is limited to namespaces. An
    // unrestricted administrator can connect in any namespace, so that namespace says nothing about the user.
    if (rights) licenses.seats.addNamespace(pool.seats.get(user)!, namespace)
    return countsOf(pool)
  },
}

function askedFor(session: Session, pool: Pool, user: string): LicenseRequest {
  return new LicenseRequest(session, '', [pool], {
    subject: subjectOf(user),
    units: 1,
    priority: 0,
    feature: '',
  })
}
