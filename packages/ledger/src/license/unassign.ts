import type { SessionCommand } from '../operation.ts'
import { countsOf, type NamedPool, namedPool } from './named.ts'
import { namespacesOfSeat } from './seat.ts'

// license.unassign: the unit comes free when the user's last grant has ended. Namespaces share the unit of a user's name, so a
// credential that is limited to some of them leaves it to the others.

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
