import { limits } from '@tranca/protocol'
import type { Fault, Range } from './compare.ts'
import type { Scope } from './types.ts'

/** The kinds of difference whose numbers are on documents, and are in a gap or can become one. */
const ON_DOCUMENTS: ReadonlySet<string> = new Set<Fault['kind']>([
  'inGap',
  'free',
  'neverIssued',
  'conflict',
  'contingency',
])

/** A counter with its differences from the documents. */
export interface Differing {
  readonly counter: { readonly scope: Scope }
  readonly faults: readonly (Range & { readonly kind: Fault['kind'] })[]
}

/**
 * Returns the field `onDocuments` of the request `sequence.reconciled`, with which the cluster withholds gaps from
 * declarations. If the ranges do not fit into one request, each counter gets one range that covers all of its own.
 */
export function onDocumentsOf(counters: readonly Differing[]) {
  const lists = counters.map(({ counter: { scope }, faults }) => {
    const { company, branch, period } = scope
    return faults
      .filter(({ kind }) => ON_DOCUMENTS.has(kind))
      .map(({ from, to }) => ({ company, branch, from: `${period}/${from}`, to: `${period}/${to}` }))
  })
  const max = limits.reconciliationsPerRequestMax
  const all = lists.flat()
  const covering = (list: typeof all) => {
    const ends = list.flatMap(({ from, to }) => [from, to]).sort()
    return list.slice(0, 1).map((first) => ({ ...first, from: ends[0]!, to: ends.at(-1)! }))
  }
  if (all.length === 0) return {}
  return { onDocuments: all.length <= max ? all : lists.flatMap(covering).slice(0, max) }
}
