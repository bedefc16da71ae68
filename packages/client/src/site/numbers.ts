import { type Admin, RefusedError, type RequestOf, type ResultOf, type Session } from '../index.ts'

type Numbers = ResultOf<'site.report'>['numbers'][number]
type Range = RequestOf<'sequence.authorize'>['ranges'][number]

export interface TakenNumbers {
  /** Such as `nf 500000001..600000000`: from now on this cluster issues them. */
  readonly taken: readonly string[]
  /** Ranges that do not fit the sequence of this cluster, and why. Somebody must change something. */
  readonly refused: readonly string[]
}

export interface SiteCluster {
  readonly site: Pick<Admin, 'request'>
  /** Opens a session of the same cluster. */
  readonly inNamespace: (namespace: string) => Promise<Session>
}

/**
 * Makes the numbers that belong to this site the authorized ranges of its own sequences, so that no number is issued at two
 * places. Those that it has already stay as they are.
 */
export async function takeNumbers(cluster: SiteCluster, all: readonly Numbers[]): Promise<TakenNumbers> {
  const taken: string[] = []
  const refused: string[] = []
  for (const one of all) {
    const title = `${one.name} ${one.from}..${one.to}`
    try {
      if (await take(cluster, one)) taken.push(title)
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      refused.push(`${title}: ${error.message}`)
    }
  }
  return { taken, refused }
}

/** @returns whether they are new */
async function take(
  { site, inNamespace }: SiteCluster,
  { namespace, name, scope, spec, ...range }: Numbers,
): Promise<boolean> {
  const known = await rangesOf(site, { namespace, name, scope })
  if (known?.some(({ from, to }) => from === range.from && to === range.to)) return false
  const session = await inNamespace(namespace)
  try {
    const ranges = [...(known ?? []), range].sort((a, b) => (a.from < b.from ? -1 : 1))
    const request = { op: 'sequence.authorize', owner: 'site', name, scope, ranges } as const
    // A sequence that exists keeps its own definition.
    const definition = known === undefined ? { spec } : {}
    await session.request({ ...request, ...definition, reason: 'numbers that the center gave to this site' })
    return true
  } finally {
    await session.close()
  }
}

/** The authorized ranges, as `sequence.authorize` takes them. Undefined: there is no such sequence yet. */
export async function rangesOf(
  cluster: Pick<Admin, 'request'>,
  counter: Omit<RequestOf<'sequence.ranges'>, 'op'>,
): Promise<Range[] | undefined> {
  try {
    const { ranges } = await cluster.request({ op: 'sequence.ranges', ...counter })
    // An expired range stays until its rest is in the gap ledger.
    return ranges.map(({ state: _state, left: _left, runsOutOn: _runsOutOn, ...range }) => range)
  } catch (error) {
    if (error instanceof RefusedError && error.code === 'unknownSequence') return undefined
    throw error
  }
}
