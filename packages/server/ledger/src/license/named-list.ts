import { expect } from '@tranca/messages'
import type { ResultOf } from '@tranca/protocol'
import type { Installation, MayUse } from '../contract.ts'
import { pageSize } from '../names.ts'
import type { Read } from '../operation.ts'
import { invalid } from '../result.ts'
import type { Licenses } from './licenses.ts'
import { INSTALLATIONS, type Pool } from './pool.ts'
import { namespacesOfSeat, type Seat } from './seat.ts'

// `license.named` lists the users who have a unit of a named-user product. The list is sorted by product, by
// installation type, and then by the order in which the users got their units.

type View = ResultOf<'license.named'>['named'][number]

export const licenseNamed: Read<'license.named'> = ({ licenses }, request, _namespace, _wallMs, mayUse) => {
  const { product, installation, after } = request
  const max = pageSize(request.limit, licenses.core.limits.listMax)
  const user = request.user === undefined ? undefined : licenses.userOf(request.user)
  const last = after === undefined ? START : placeOf(after)
  if (last === undefined) return invalid('after', after, expect('nextPage'))
  const named: View[] = []
  let next = ''
  for (const pool of licenses.catalog.poolList) {
    // Compare this pool's sort position with that of the pool at which the previous page ended. That pool may have been
    // deleted since, and the list then continues after its position.
    const distance = pool.product - last.product || INSTALLATIONS.indexOf(pool.installation) - last.type
    if (distance < 0) continue
    if (pool.spec.nature !== 'named' || (product !== undefined && product !== pool.product)) continue
    if (installation !== undefined && installation !== pool.installation) continue
    for (let seat = pool.firstSeat; seat !== undefined; seat = seat.next) {
      if (distance === 0 && seat.id <= last.seat) continue
      if (user !== undefined && seat.subject.user !== user) continue
      if (!mayUse('') && !namespacesOfSeat(seat).some(mayUse)) continue
      if (named.length === max) return { ok: true, value: { named, next } }
      named.push(namedView(licenses, pool, seat, mayUse))
      next = `${pool.id}#${seat.id}`
    }
  }
  return { ok: true, value: { named } }
}

/**
 * The parsed pagination cursor: the product, installation type and seat id at which the previous page ended. Its text
 * form is `4016/production#812`.
 */
interface PageCursor {
  readonly product: number
  /** The installation type, as an index into `INSTALLATIONS`. */
  readonly type: number
  readonly seat: number
}

const START: PageCursor = { product: 0, type: 0, seat: 0 }

function placeOf(text: string): PageCursor | undefined {
  const [, product, installation, seat] = /^(\d+)\/(\w+)#(\d+)$/.exec(text) ?? []
  const type = INSTALLATIONS.indexOf(installation as Installation)
  return type < 0 ? undefined : { product: Number(product), type, seat: Number(seat) }
}

export function namedView({ core }: Licenses, pool: Pool, seat: Seat, mayUse: MayUse): View {
  const { deadline, assignedBy: by } = seat
  let grants = 0
  for (let grant = seat.firstGrant; grant !== undefined; grant = grant.nextOfSeat)
    if (mayUse(grant.owner.session.namespace)) grants += 1
  return {
    product: pool.product,
    name: pool.spec.name,
    installation: pool.installation,
    user: seat.subject.user,
    assigned: seat.assigned && (seat.namespaces?.some(mayUse) ?? true),
    grants,
    sinceMs: seat.sinceMs,
    ...(deadline === undefined ? {} : { freeInMs: deadline.deadlineMs - core.timeMs }),
    ...(by !== '' && { by }),
  }
}
