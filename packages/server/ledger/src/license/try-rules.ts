import type { Read } from '../operation.ts'
import type { Pool } from './pool.ts'
import { checkRules, PoolRules } from './rules.ts'

const shownMax = 20

/**
 * `license.rulesTry` is a dry run of `license.rules`, and changes nothing. It returns the number of license grants that
 * the proposed rules would end, and the ids of the first 20.
 */
export const licenseRulesTry: Read<'license.rulesTry'> = ({ licenses }, { rules }) => {
  const bad = checkRules(rules)
  if (bad !== undefined) return bad
  const tried = new Map<Pool, PoolRules>()
  const grants: number[] = []
  let ended = 0
  for (const { pool, subject, order } of licenses.grants.table) {
    let own = tried.get(pool)
    if (own === undefined) {
      const about = rules.filter(({ product }) => pool.listed && (product === 0 || product === pool.product))
      own = new PoolRules(about, (who) => licenses.subjectOf(who))
      tried.set(pool, own)
    }
    if (own.exclusion(own.match(subject)) === undefined) continue
    ended += 1
    if (grants.length < shownMax) grants.push(order)
  }
  return { ok: true, value: { ended, grants } }
}
