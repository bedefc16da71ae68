import type { Range } from '@tranca/client/internal'
import { ALL, clipped } from '@tranca/client/internal'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { branchKeyOf, keyOf } from './names.ts'

/** The kind of difference behind each unresolved item. */
const kinds = {
  declared: 'inGap',
  notOurs: 'neverIssued',
  twice: 'twice',
  rejected: 'rejected',
  unanswered: 'unanswered',
  contingency: 'contingency',
  conflict: 'conflict',
} as const

/**
 * Adds differences that the plan cannot correct to its unresolved items. A person must resolve them, and
 * `tranca doctor` keeps reporting them.
 */
export function reportUnresolved(
  draft: Draft,
  view: CounterView,
  code: keyof typeof kinds,
  ranges: readonly Range[],
): void {
  if (ranges.length === 0) return
  const faults = ranges.map(({ from, to }) => ({ kind: kinds[code], from, to }))
  const key = branchKeyOf(view.about)
  draft.unresolved.set(key, [...(draft.unresolved.get(key) ?? []), { counter: view.about, faults }])
  for (const line of view.lines(code, ranges)) draft.open.push(line)
  draft.resultOf(view.about).count += view.count(clipped(ranges, draft.ranges.get(keyOf(view.about)) ?? ALL))
}
