import type { SessionCommand } from '../operation.ts'
import { countsOf, type NamedPool, namedPool } from './named.ts'
import { namespacesOfSeat } from './seat.ts'

// `license.unassign` takes a named-user unit away from its user. The unit becomes free only after the user's last grant
// has ended. All namespaces share one unit for the same user name. So a credential that is limited to some namespaces
// removes only those, and the unit stays assigned for the others.

export const licenseUnassign: SessionCommand<'license.unassign', NamedPool> = {
  look: ({ licenses }, session, request) => namedPool(licenses, session, request),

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
