import { type Facts, tenantNamespace } from '../facts.ts'
import { bad, type Finding, outage, warn } from '../finding.ts'
import { nameOf } from './numbers.ts'
import { worst } from './worst.ts'

/** At a site and at its center. */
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

/** The numbers of a sequence that a center shares with its sites. Only a number that two places have issued is proof. */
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
    // Each finding ends with the one command that comes next.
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
