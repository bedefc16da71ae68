import type { Admin, ResultOf } from '@tranca/client'
import { collect, pagesOf, prefixOf } from '@tranca/client/internal'

export type Reader = Pick<Admin, 'request'>
export type Counter = ResultOf<'sequence.list'>['sequences'][number] & { readonly namespace: string }

type GapRecord = ResultOf<'sequence.gaps'>['gaps'][number]
export type Gap = Omit<GapRecord, 'kind'> & {
  /**
   * The kind of the gap. `free` means unused numbers that no document will get, and that have no gap record yet. Such a
   * gap has no real id: `gapBatches` gives it 0, and the monitor a negative one.
   */
  readonly kind: GapRecord['kind'] | 'free'
  readonly namespace: string
  readonly prefix: string
  /** The time zone of the sequence, as an offset from UTC. */
  readonly utcOffsetMinutes: number
  /** True if the gaps of this sequence must be declared to the tax authority. */
  readonly mustFile: boolean
}

/** The number of sequences whose gaps are requested concurrently. */
const readsAtOnce = 16

export async function namespacesOf(admin: Reader): Promise<readonly string[]> {
  return (await collect(admin, { op: 'namespace.list' }, 'namespaces')).rows
}

/**
 * Yields the numbering gaps of the counters' sequences, a few sequences at a time. Stranded numbers (free numbers that
 * no document will get) have no gap record yet, so they get the id 0.
 */
export async function* gapBatches(
  admin: Reader,
  counters: readonly Counter[],
): AsyncGenerator<readonly Gap[]> {
  const sequences = new Map(
    counters
      .filter(({ gaps, stranded }) => gaps > 0 || stranded !== undefined)
      .map((one) => [`${one.namespace}\0${one.name}`, one]),
  )
  const read = async ({ namespace, name, spec, mustFile }: Counter) => {
    const { utcOffsetMinutes } = spec
    const about = (scope: Gap['scope']) => ({
      namespace,
      prefix: prefixOf(spec, scope),
      utcOffsetMinutes,
      mustFile: mustFile === true,
    })
    const nobody = { name, kind: 'free', reason: '', session: 0, client: '', owner: '' } as const
    const found: Gap[] = []
    for await (const { gaps, stranded = [] } of pagesOf(admin, { op: 'sequence.gaps', namespace, name })) {
      for (const gap of gaps) found.push({ ...gap, ...about(gap.scope) })
      for (const run of stranded) found.push({ ...run, ...nobody, ...about(run.scope), id: 0 })
    }
    return found
  }
  const left = [...sequences.values()]
  for (let at = 0; at < left.length; at += readsAtOnce) {
    const found = await Promise.all(left.slice(at, at + readsAtOnce).map(read))
    yield found.flat()
  }
}
