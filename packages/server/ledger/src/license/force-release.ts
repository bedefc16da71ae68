import { expect } from '@tranca/messages'
import { COOL_DOWN_MS_MAX, REASON_LENGTH_MAX } from '../limits.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
import { changedMeanwhile, seenIn } from '../seen.ts'
import { LicenseRequest } from './asked.ts'
import { isWhole } from './checkout.ts'
import { CoolDown, keyInNamespace } from './cool-down.ts'
import type { Grant } from './grant.ts'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'

// `license.forceRelease` lets an administrator take a license unit away. All grants that share the unit end, because
// the unit would not become free otherwise. The consumer is then blocked for a cool-down time, so that its program
// cannot silently take the unit again. A credential that is limited to namespaces ends grants and blocks the consumer
// only in those namespaces.

interface Looked extends Found {
  readonly grant: Grant
  /** The grant, and those that share its unit in the caller's namespaces. */
  readonly ending: readonly Grant[]
}

export const licenseForceRelease: SessionCommand<'license.forceRelease', Looked> = {
  look({ licenses, core }, session, request) {
    const { grant: id, coolDownMs, reason } = request
    if (!isWhole(coolDownMs, 0, COOL_DOWN_MS_MAX))
      return invalid('coolDownMs', coolDownMs, expect('range', { min: 0, max: COOL_DOWN_MS_MAX }))
    if (typeof reason !== 'string' || reason.length < 1 || reason.length > REASON_LENGTH_MAX) {
      return invalid('reason', reason, expect('length', { min: 1, max: REASON_LENGTH_MAX }))
    }
    const grant = licenses.grants.table.get(id)
    if (grant === undefined || !session.mayUse(grant.owner.session.namespace))
      return refuse('unknownGrant', { grant: id })
    const ending = grant.seat === undefined ? [grant] : []
    for (let each = grant.seat?.firstGrant; each !== undefined; each = each.nextOfSeat)
      if (session.mayUse(each.owner.session.namespace)) ending.push(each)
    const seen = seenIn(core, request)
    const latest = ending.reduce((one, other) => (other.order > one.order ? other : one))
    if (seen === undefined || (ending.length <= seen.grants && latest.order <= seen.latest))
      return { ok: true, grant, ending }
    const { subject, owner } = latest
    const now = { grants: ending.length, user: subject.user || owner.name, client: owner.session.client }
    return changedMeanwhile('unit', now)
  },

  take({ licenses, core, history }, session, { coolDownMs, reason }, { grant, ending }) {
    const { pool, seat, subject } = grant
    const staysInUse = ending.length < (seat?.grantCount ?? 0)
    if (coolDownMs > 0) {
      const key = seat?.key ?? coolKeyOf(grant)
      const keys = session.rights
        ? ending.map(({ owner }) => keyInNamespace(key, owner.session.namespace))
        : [key]
      for (const each of keys) startCoolDown(licenses, pool, each, core.timeMs + coolDownMs)
    }
    for (const each of ending) licenses.grants.end(each, 'forced')
    const name = String(pool.product)
    const value = subject.user === '' ? grant.owner.name : subject.user
    history.write('license.forced', {
      name,
      by: session.who,
      value,
      reason,
      namespace: grant.owner.session.namespace,
    })
    return { ok: true, value: { ended: ending.length, ...(staysInUse && { staysInUse }) } }
  },
}

function startCoolDown(licenses: Licenses, pool: Pool, key: string, deadlineMs: number): void {
  const { core } = licenses
  const known = pool.coolDowns.get(key)
  if (known !== undefined) {
    if (known.deadlineMs >= deadlineMs) return
    core.timers.clear(known.deadline!)
    core.rows.remove(known)
  }
  const coolDown = new CoolDown(pool, key, core.nextOrder(), deadlineMs)
  licenses.armCoolDown(coolDown)
  core.rows.mark(coolDown)
}

/**
 * Returns the key under which to store the cool-down (temporary block) for a grant that has no consumer key, such as a
 * lease or a query. The next request of the same consumer is looked up under this key.
 */
function coolKeyOf({ owner, pool, subject, taken }: Grant): string {
  const fields = { subject, units: 1, priority: 0, feature: '', isLease: taken !== undefined }
  return new LicenseRequest(owner.session, owner.name, [pool], fields).coolKeyIn(pool)
}
