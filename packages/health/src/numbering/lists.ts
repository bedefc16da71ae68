import type { Admin, ResultOf } from '@tranca/client'
import { collect, pagesOf, prefixOf } from '@tranca/client/internal'

export type Reader = Pick<Admin, 'request'>
export type Counter = ResultOf<'sequence.list'>['sequences'][number] & { readonly namespace: string }

type GapRecord = ResultOf<'sequence.gaps'>['gaps'][number]
export type Gap = Omit<GapRecord, 'kind'> & {
  /** `free`: no document will get these numbers, and they have no record yet. Then the id is below zero. */
  readonly kind: GapRecord['kind'] | 'free'
  readonly namespace: string
  readonly prefix: string
  /** Time zone of the sequence. */
  readonly utcOffsetMinutes: number
  /** A tax authority must hear of it. */
  readonly mustFile: boolean
  /** A person has said that its sequence needs no declarations. */
  readonly isExempt?: boolean
}

/** Sequences whose gaps are asked for together. */
const readsAtOnce = 16

export async function namespacesOf(admin: Reader): Promise<readonly string[]> {
  return (await collect(admin, { op: 'namespace.list' }, 'namespaces')).rows
}

/** The gaps of a few sequences at a time. Stranded numbers have no id yet. */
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
    const about = (period: string) => ({
      namespace,
      prefix: prefixOf(spec, period),
      utcOffsetMinutes,
      mustFile: mustFile === true,
      isExempt: mustFile === false,
    })
    const nobody = { name, kind: 'free', reason: '', session: 0, client: '', owner: '' } as const
    const found: Gap[] = []
    for await (const { gaps, stranded = [] } of pagesOf(admin, { op: 'sequence.gaps', namespace, name })) {
      for (const gap of gaps) found.push({ ...gap, ...about(gap.scope.period) })
      for (const run of stranded) found.push({ ...run, ...nobody, ...about(run.scope.period), id: 0 })
    }
    return found
  }
  const left = [...sequences.values()]
  for (let at = 0; at < left.length; at += readsAtOnce) {
    const found = await Promise.all(left.slice(at, at + readsAtOnce).map(read))
    yield found.flat()
  }
}
