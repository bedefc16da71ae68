import { type Admin, RefusedError, type RequestOf, type ResultOf, type Session } from '@tranca/client'

type Numbers = ResultOf<'site.report'>['numbers'][number]
type Range = RequestOf<'sequence.authorize'>['ranges'][number]

export interface TakenNumbers {
  /**
   * The number ranges from the center that the site's cluster has just added, and issues from now on. Each is a text
   * such as `nf 500000001..600000000`.
   */
  readonly taken: readonly string[]
  /**
   * The number ranges from the center that the site's cluster has refused, for example because they do not fit its
   * sequence, each with the reason. An administrator must resolve the conflict.
   */
  readonly refused: readonly string[]
}

export interface SiteCluster {
  readonly site: Pick<Admin, 'request'>
  /** Opens a session in the site's own cluster, in the given namespace. */
  readonly inNamespace: (namespace: string) => Promise<Session>
}

/**
 * Adds the number ranges that the center has assigned to this site to the authorized ranges of the site's own
 * sequences, so that no number is issued by two clusters. Ranges that the site already has stay unchanged.
 */
export async function takeNumbers(cluster: SiteCluster, all: readonly Numbers[]): Promise<TakenNumbers> {
  const taken: string[] = []
  const refused: string[] = []
  for (const one of all) {
    const title = `${one.name} ${one.from}..${one.to}`
    try {
      if (await authorizeRange(cluster, one)) taken.push(title)
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      refused.push(`${title}: ${error.message}`)
    }
  }
  return { taken, refused }
}

/**
 * Authorizes one number range from the center in the site's cluster.
 *
 * @returns true if the range was added, or false if the site already had it
 */
async function authorizeRange(
  { site, inNamespace }: SiteCluster,
  { namespace, name, scope, spec, ...range }: Numbers,
): Promise<boolean> {
  const known = await rangesOf(site, { namespace, name, scope })
  if (known?.some(({ from, to }) => from === range.from && to === range.to)) return false
  const session = await inNamespace(namespace)
  try {
    const ranges = [...(known ?? []), range].sort((a, b) => (a.from < b.from ? -1 : 1))
    const request = { op: 'sequence.authorize', owner: 'site', name, scope, ranges } as const
    // Send the center's sequence definition only if the site does not have the sequence yet. An existing sequence keeps
    // its own definition.
    const definition = known === undefined ? { spec } : {}
    await session.request({ ...request, ...definition, reason: 'givenToThisSite' })
    return true
  } finally {
    await session.close()
  }
}

/**
 * Returns the authorized number ranges of a counter, in the format that `sequence.authorize` accepts. Returns undefined
 * if the sequence does not exist yet.
 */
export async function rangesOf(
  cluster: Pick<Admin, 'request'>,
  counter: Omit<RequestOf<'sequence.ranges'>, 'op'>,
): Promise<Range[] | undefined> {
  try {
    const { ranges } = await cluster.request({ op: 'sequence.ranges', ...counter })
    // Return all ranges, without their status fields. Expired ranges are included, because a range must stay until its
    // unused numbers are recorded as gaps.
    return ranges.map(({ state: _state, left: _left, runsOutOn: _runsOutOn, ...range }) => range)
  } catch (error) {
    if (error instanceof RefusedError && error.code === 'unknownSequence') return undefined
    throw error
  }
}
