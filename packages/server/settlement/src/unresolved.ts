import type { Range } from '@tranca/client/internal'
import { ALL, clipped } from '@tranca/client/internal'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { keyOf } from './names.ts'
import type { OpenItem } from './types.ts'

/**
 * Adds differences that the plan cannot correct to its unresolved items. A person must resolve them, and
 * `tranca doctor` keeps reporting them.
 */
export function reportUnresolved(
  draft: Draft,
  view: CounterView,
  code: OpenItem['code'],
  ranges: readonly Range[],
): void {
  for (const line of view.lines(code, ranges)) draft.open.push(line)
  draft.resultOf(view.about).count += view.count(clipped(ranges, draft.ranges.get(keyOf(view.about)) ?? ALL))
}
