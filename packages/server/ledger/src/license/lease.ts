import { expect } from '@tranca/messages'
import { UNITS_MAX } from '../limits.ts'
import { isOwner, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
import { LicenseRequest } from './asked.ts'
import { isText, isWhole, TEXT_EXPECTED } from './checkout.ts'
import { deny } from './explain.ts'
import { roomFor } from './judge.ts'
import { natures } from './natures.ts'
import type { Pool } from './pool.ts'
import { subjectOf } from './rules.ts'
import { noteServed } from './unmet-demand.ts'

// `license.lease` takes all free units of a product in one check-out, but at most `max` units unless `max` is 0. The
// master of DBAccess (the ERP's database gateway) uses it. The owner of the lease decides who gets each unit, and the
// ledger only counts them.

interface Looked extends Found {
  readonly pool: Pool
  readonly asked: LicenseRequest
}

export const licenseLease: SessionCommand<'license.lease', Looked> = {
  look({ licenses }, session, { owner, product, max, host }) {
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    if (!isWhole(product, 1, Number.MAX_SAFE_INTEGER)) return invalid('product', product, expect('product'))
    if (!isWhole(max, 0, UNITS_MAX)) return invalid('max', max, expect('range', { min: 0, max: UNITS_MAX }))
    if (!isText(host)) return invalid('host', typeof host, TEXT_EXPECTED)
    const pool = licenses.catalog.pool(product, session.installation)
    const pools = pool === undefined ? [] : [pool]
    const subject = licenses.subjectOf(subjectOf('', host))
    const fields = { subject, units: 1, priority: 0, feature: '', isLease: true }
    const asked = new LicenseRequest(session, owner, pools, fields)
    const closed = licenses.validity.refusal()
    if (pool === undefined || closed !== undefined) return deny(licenses, asked, [product])
    if (!pool.hasUnits) {
      const { nature } = pool.spec
      return refuse('wrongNature', { product, nature, expected: natures.leasable })
    }
    const { rules } = pool
    const isBarred =
      !pool.listed ||
      !pool.distributed ||
      rules?.exclusion(rules.match(asked.subject)) !== undefined ||
      asked.coolDownEndIn(pool) !== undefined
    const room = isBarred || pool.queue.isBehind(pool, 0, undefined) ? 0 : roomFor(pool, asked)
    const units = max === 0 ? room : Math.min(room, max)
    if (units <= 0) return deny(licenses, asked, [product])
    return { ok: true, pool, asked: new LicenseRequest(session, owner, pools, { ...fields, units }) }
  },

  take({ licenses, core }, session, { owner }, { pool, asked }) {
    const { units } = asked
    noteServed(licenses, asked)
    const seat = licenses.seats.newSeat(pool, undefined, asked.subject, units)
    seat.isLease = true
    const grant = licenses.grants.lease(asked, session.owner(owner), pool, seat)
    core.rows.mark(grant)
    return { ok: true, value: { grant: grant.order, units, token: grant.token } }
  },
}
