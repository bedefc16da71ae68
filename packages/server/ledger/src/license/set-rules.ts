import type { SessionCommand } from '../operation.ts'
import { READY, refuse } from '../result.ts'
import type { Grant } from './grant.ts'
import { followLapses } from './lapses.ts'
import type { Licenses } from './licenses.ts'
import { checkRules, checkUsageDays } from './rules.ts'
import { refuseExcluded } from './waiting.ts'

// `license.rules` replaces all license rules at once, and validates them before anything changes (rule O20 in
// docs/internals/invariants.md). The new rules also apply to earlier grants (O22):
// - The units in use are counted against the new rules.
// - Excluded consumers lose their grants, and their waiting requests are refused.
// - Idle timeouts, and the times for which released units are kept, can become shorter.
// - If a `max` is below the units in use, its consumers get no new units until the use fits.
//
// Usage records that are older than the new retention time are deleted.

export const licenseRules: SessionCommand<'license.rules'> = {
  look({ licenses }, _session, { rules, version, usageDays }) {
    const bad = checkRules(rules) ?? checkUsageDays(usageDays)
    if (bad !== undefined) return bad
    const expected = licenses.book.version + 1
    if (version === expected) return READY
    return refuse('versionDiffers', { version: licenses.book.version, got: version, expected })
  },

  take({ licenses, core, history }, session, { rules, version, usageDays }) {
    const { book } = licenses
    // Account for the time that license units have been in use so far, before the retention setting changes. If usage
    // records were off, that time is discarded, so it is not logged once they are on. If they were on, skip this,
    // because it would write a row for each hour of each unit in use.
    if (book.usageDays === 0) licenses.settleUsage()
    book.replace(core, { version, rules, usageDays: usageDays ?? book.usageDays, by: session.who })
    followLapses(licenses)
    for (const pool of licenses.catalog.poolList) licenses.refit(pool)
    followLapses(licenses)
    core.emitValue('license.rules', session.namespace, '', session.id, '', String(version))
    history.write('license.rules', { by: session.who, value: String(version) })
    licenses.forgetOld()
    return { ok: true, value: { version, ended: applyRulesToGrants(licenses) } }
  },
}

/**
 * Applies the new license rules to existing grants and waiting requests, and returns the number of grants that were
 * ended. Grants are processed in the order of their ids, which is the same on every member.
 */
function applyRulesToGrants(licenses: Licenses): number {
  const { core } = licenses
  const ending: Grant[] = []
  for (const grant of licenses.grants.table) {
    const { rules } = grant.pool
    if (rules?.exclusion(rules.match(grant.subject)) !== undefined) {
      ending.push(grant)
      continue
    }
    const idleMs = licenses.grants.idleOf(grant)
    const endsMs = core.timeMs + idleMs
    if (idleMs > 0 && (grant.idle === undefined || endsMs < grant.idle.deadlineMs))
      licenses.grants.armIdle(grant, endsMs)
    else if (idleMs === 0 && grant.idle !== undefined) {
      licenses.grants.disarmIdle(grant)
      core.rows.mark(grant)
    }
  }
  for (const grant of ending) licenses.grants.end(grant, 'excluded')
  for (const pool of licenses.catalog.poolList) licenses.seats.obeyRules(pool)
  refuseExcluded(licenses)
  return ending.length
}
