import type { ResultOf } from '@tranca/protocol'
import { pageSize } from '../names.ts'
import type { Read } from '../operation.ts'
import { refuse } from '../result.ts'
import { keepersFor } from '../session/keepers.ts'
import { endField } from './timed-grant-ends.ts'

// The reads with which an application shows who is signed in, and how many more users can sign in.

export const seatList: Read<'seat.list'> = ({ core, licenses, sessions }, request) => {
  const session = sessions.table.get(request.session)
  if (session === undefined) return refuse('sessionUnknown', { session: request.session })
  const keepers = keepersFor(sessions, session)
  const max = pageSize(request.limit, core.limits.listMax)
  const seats: ResultOf<'seat.list'>['seats'][number][] = []
  let next = 0
  for (const grant of licenses.grants.table.from(request.after)) {
    const { order, owner, pool, subject, status, about, sinceMs } = grant
    if (!keepers.includes(owner.session)) continue
    if (request.product !== undefined && pool.product !== request.product) continue
    if (seats.length === max) return { ok: true, value: { seats, next } }
    const { user, group, company, host } = subject
    const endsMs = endField(licenses, grant).endsMs!
    seats.push({
      ...{ user, group, company, host, product: pool.product, status, sinceMs, endsMs },
      ...(about?.userName !== undefined && { userName: about.userName }),
    })
    next = order
  }
  return { ok: true, value: { seats } }
}

export const seatFree: Read<'seat.free'> = ({ licenses, sessions }, { session: id, product }) => {
  const session = sessions.table.get(id)
  if (session === undefined) return refuse('sessionUnknown', { session: id })
  const refusal = licenses.validity.refusal()
  const pool = licenses.catalog.pool(product, session.installation)
  if (pool === undefined) return refuse(refusal === 'notLicensed' ? refusal : 'unknownProduct', { product })
  if (refusal !== undefined || !pool.listed || !pool.distributed || pool.isOverMetric)
    return { ok: true, value: { units: 0 } }
  if (!pool.isCounted) return { ok: true, value: {} }
  return { ok: true, value: { units: Math.max(0, pool.inForce - pool.used - (pool.rules?.unfilled ?? 0)) } }
}
