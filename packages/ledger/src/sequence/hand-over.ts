import { expect } from '@tranca/messages'
import { SITE_RANGES_MAX } from '../limits.ts'
import { invalid, type Refusal } from '../result.ts'
import type { Authorization, AuthorizedRange } from './authorized.ts'
import type { Sequences } from './sequences.ts'

// Numbers of documents that a site takes over from the center. What it has once is its own for good: only the site knows which
// numbers are on documents.

/** All that the site may have, and from now on nobody else. First come those that it did not know yet. */
export function handOver({ core, authorized, table }: Sequences, site: string, cluster: string) {
  const own: { authorization: Authorization; range: AuthorizedRange }[] = []
  for (const authorization of authorized.values()) {
    for (const range of authorization.ranges) {
      if (isAt(range, site) && (range.cluster ?? cluster) === cluster) own.push({ authorization, range })
    }
  }
  const isNew = ({ range }: (typeof own)[number]) => range.cluster === undefined
  const told = [...own.filter(isNew), ...own.filter((one) => !isNew(one))].slice(0, SITE_RANGES_MAX)
  return told.map(({ authorization, range }) => {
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

/** Whether a new list of ranges would let two clusters issue one number. */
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

/** The ranges as somebody gives them know nothing of what was taken over. */
export function withClusters(
  before: readonly AuthorizedRange[],
  ranges: readonly AuthorizedRange[],
): readonly AuthorizedRange[] {
  return ranges.map((range) => {
    const { cluster } = before.find((one) => isSame(one, range)) ?? {}
    return cluster === undefined ? range : { ...range, cluster }
  })
}

function isSame(one: Place, other: Place): boolean {
  return one.from === other.from && one.to === other.to && isAt(one, other.site)
}

interface Place {
  readonly from: string
  readonly to: string
  readonly site?: string | undefined
}

export function isAt({ site }: Pick<Place, 'site'>, name: string | undefined): boolean {
  return site?.toLowerCase() === name?.toLowerCase()
}
