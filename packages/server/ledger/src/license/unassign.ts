import type { SessionCommand } from '../operation.ts'
import { changedMeanwhile, seenIn } from '../seen.ts'
import { countsOf, type NamedPool, namedPool } from './named.ts'
import { namedView } from './named-list.ts'
import { namespacesOfSeat } from './seat.ts'

// `license.unassign` takes a named-user unit away from its user. The unit becomes free only after the user's last grant
// has ended. All namespaces share one unit for the same user name. So a credential that is limited to some namespaces
// removes only those, and the unit stays assigned for the others.

export const licenseUnassign: SessionCommand<'license.unassign', NamedPool> = {
  look({ licenses, core }, session, request) {
    const found = namedPool(licenses, session, request)
    const seen = seenIn(core, request)
    if (!found.ok || seen === undefined) return found
    const { product, user } = request
    const seat = found.pool.seats.get(licenses.userOf(user))
    const mayUse = (namespace: string) => session.mayUse(namespace)
    const isOwn = seat !== undefined && (!session.rights || namespacesOfSeat(seat).some(mayUse))
    const now = isOwn ? namedView(licenses, found.pool, seat, mayUse) : undefined
    if (!now?.assigned) return changedMeanwhile('named', { product, user, isGone: true })
    const { sinceMs, grants } = now
    return sinceMs === seen.sinceMs && (seen.isInUse || grants === 0)
      ? found
      : changedMeanwhile('named', { product, user, sinceMs, grants })
  },

  take({ licenses, history, core }, session, request, { pool }) {
    const user = licenses.userOf(request.user)
    const seat = pool.seats.get(user)
    if (!seat?.assigned) return countsOf(pool)
    const all = seat.namespaces ?? namespacesOfSeat(seat)
    const namespace = session.rights && all.find((one) => session.mayUse(one))
    if (session.rights && namespace === undefined) return countsOf(pool)
    history.record('license.unassigned', session, {
      name: String(pool.product),
      value: user,
      ...(namespace !== undefined && { namespace }),
    })
    const others = all.filter((one) => !session.mayUse(one))
    if (others.length === 0) licenses.seats.unassign(seat)
    else {
      seat.namespaces = others
      core.rows.mark(seat)
    }
    return countsOf(pool)
  },
}
