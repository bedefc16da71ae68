import { type Facts, tenantNamespace } from '../facts.ts'
import { bad, type Finding, outage, warn } from '../finding.ts'
import { nameOf } from './numbers.ts'
import { worst } from './worst.ts'

/**
 * Reports problems with the license units that a central cluster leases to its sites (branch clusters). The rule works
 * both at a site and at the central cluster.
 */
export function checkLeases({ sites, best }: Facts): Finding[] {
  const found = (sites?.leases ?? []).flatMap(({ kind, site, isOwn, product, name: title, endMs, count }) => {
    const values = { name: `${site}/${product}`, site, product, title, endMs, count }
    if (kind === 'late') return [warn('siteLeaseLate', values)]
    if (kind === 'ended')
      return [isOwn ? outage('siteLeaseEnded', values) : warn('siteLeaseEndedThere', values)]
    if (kind === 'loans') return [warn('siteLoansOutlast', values)]
    return kind === 'named' ? [warn('siteNamedTooMany', { ...values, ...tenantNamespace(best) })] : []
  })
  return worst(found, 'siteMoreLeases')
}

/**
 * Reports conflicts in the sequences that a central cluster shares with its sites (branch clusters). Only a number that
 * two clusters have both issued proves a duplicate; the other conflicts are risks.
 */
export function checkSiteNumbers({ sites }: Facts): Finding[] {
  const all = (sites?.conflicts ?? []).map((conflict) => {
    const {
      kind,
      site,
      other,
      namespace,
      name: sequence,
      company,
      branch,
      from: first,
      to: last,
      range,
    } = conflict
    const counter = nameOf(sequence, company, branch)
    const name = nameOf(site, namespace, counter, other)
    const given = { rangeFrom: range?.from ?? 'FIRST', rangeTo: range?.to ?? 'LAST' }
    return {
      kind,
      hasRange: conflict.hasRange,
      values: { name, site, other, namespace, sequence, company, branch, counter, first, last, ...given },
    }
  })
  const found = all.flatMap(({ kind, hasRange, values }) => {
    // The finding code depends on the kind of conflict and on whether the site (branch cluster) has a number range yet,
    // so that each text ends with the one command to run next.
    const both = { ...values, other: values.other || 'theCenter' }
    if (kind === 'twice') return [bad(hasRange ? 'siteNumbersWereTwice' : 'siteNumbersTwice', both)]
    if (kind === 'next') return [bad('siteNumbersNext', values)]
    if (kind === 'outside') return [warn(hasRange ? 'siteNumbersWereOutside' : 'siteNumbersOutside', values)]
    if (kind === 'again') return [warn('siteNumbersAgain', values)]
    if (kind === 'unknownRange') return [warn('siteRangeUnknown', values)]
    return kind === 'notFetched' ? [warn('siteRangeNotFetched', values)] : []
  })
  return worst(found, 'siteMoreNumbers')
}
