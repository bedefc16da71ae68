import { expect } from '@tranca/messages'
import { COOL_DOWN_MS_MAX, REASON_LENGTH_MAX } from '../limits.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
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
}

export const licenseForceRelease: SessionCommand<'license.forceRelease', Looked> = {
  look({ licenses }, session, { grant: id, coolDownMs, reason }) {
    if (!isWhole(coolDownMs, 0, COOL_DOWN_MS_MAX))
      return invalid('coolDownMs', coolDownMs, expect('range', { min: 0, max: COOL_DOWN_MS_MAX }))
    if (typeof reason !== 'string' || reason.length < 1 || reason.length > REASON_LENGTH_MAX) {
      return invalid('reason', reason, expect('length', { min: 1, max: REASON_LENGTH_MAX }))
    }
    const grant = licenses.grants.table.get(id)
    return grant === undefined || !session.mayUse(grant.owner.session.namespace)
      ? refuse('unknownGrant', { grant: id })
      : { ok: true, grant }
  },

  take({ licenses, core, history }, session, { coolDownMs, reason }, { grant }) {
    const { pool, seat, subject } = grant
    const ending: Grant[] = []
    if (seat === undefined) ending.push(grant)
    for (let each = seat?.firstGrant; each !== undefined; each = each.nextOfSeat)
      if (session.mayUse(each.owner.session.namespace)) ending.push(each)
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
