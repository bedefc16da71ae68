import { expect } from '@tranca/messages'
import { SITE_RANGES_MAX } from '../limits.ts'
import { invalid, type Refusal } from '../result.ts'
import type { Authorization, AuthorizedRange } from './authorized.ts'
import type { Sequences } from './sequences.ts'

// This file hands ranges of document numbers from the central cluster over to a site (another cluster). A range that
// was handed over belongs to the site permanently, because only the site has a record of which numbers are on
// documents.

/**
 * Returns the ranges of numbers that are assigned to `site`, and marks them as taken over by `cluster`, so that no
 * other cluster gets them. The list has a size limit, so ranges that the site has not received before come first.
 */
export function handOver({ core, authorized, table }: Sequences, site: string, cluster: string) {
  const own: { authorization: Authorization; range: AuthorizedRange }[] = []
  for (const authorization of authorized.values()) {
    for (const range of authorization.ranges) {
      if (isAssignedToSite(range, site) && (range.cluster ?? cluster) === cluster)
        own.push({ authorization, range })
    }
  }
  const isNew = ({ range }: (typeof own)[number]) => range.cluster === undefined
  const reported = [...own.filter(isNew), ...own.filter((one) => !isNew(one))].slice(0, SITE_RANGES_MAX)
  return reported.map(({ authorization, range }) => {
    if (range.cluster === undefined) {
      authorization.ranges = authorization.ranges.map((one) => (one === range ? { ...range, cluster } : one))
      core.rows.mark(authorization)
    }
    const [namespace, name, company, branch] = authorization.key.split('\0') as [
      string,
      string,
      string,
      string,
    ]
    const { spec } = table.get(`${namespace}\0${name}`)!
    const { prefix, from, to, validFrom, validUntil, attachment } = range
    const scope = { company, branch }
    return { namespace, name, scope, spec, prefix, from, to, validFrom, validUntil, attachment }
  })
}

/**
 * Refuses a new list of authorized ranges if it would let two clusters issue the same number. The list must keep every
 * range that a site has taken over, and must not assign already issued numbers to a site.
 */
export function checkHandedOver(
  before: readonly AuthorizedRange[],
  ranges: readonly AuthorizedRange[],
  last = '',
): Refusal | undefined {
  for (const { from, to, site, cluster } of before) {
    if (cluster === undefined || ranges.some((one) => isSame(one, { from, to, site }))) continue
    return invalid('ranges', `without ${from}..${to}`, expect('numbersOfSite', { site }))
  }
  for (const [at, range] of ranges.entries()) {
    if (range.site === undefined || range.from > last || before.some((one) => isSame(one, range))) continue
    return invalid(`ranges[${at}].from`, range.from, expect('afterIssued', { last }))
  }
  return undefined
}

/**
 * Copies `cluster` (the cluster that has taken a range over) from the previous ranges to the matching new ranges,
 * because the ranges in a request do not have this field.
 */
export function withClusters(
  before: readonly AuthorizedRange[],
  ranges: readonly AuthorizedRange[],
): readonly AuthorizedRange[] {
  return ranges.map((range) => {
    const { cluster } = before.find((one) => isSame(one, range)) ?? {}
    return cluster === undefined ? range : { ...range, cluster }
  })
}

function isSame(one: SiteRange, other: SiteRange): boolean {
  return one.from === other.from && one.to === other.to && isAssignedToSite(one, other.site)
}

interface SiteRange {
  readonly from: string
  readonly to: string
  readonly site?: string | undefined
}

export function isAssignedToSite({ site }: Pick<SiteRange, 'site'>, name: string | undefined): boolean {
  return site?.toLowerCase() === name?.toLowerCase()
}
