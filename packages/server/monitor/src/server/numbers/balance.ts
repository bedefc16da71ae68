import { countBetween } from '@tranca/client/internal'
import { isOpenGap } from '@tranca/health/internal/gap-filing'
import type { SettlementPlan } from '@tranca/settlement'
import type { Balance, CounterRow } from '../../api/numbers.ts'
import type { Gap, ShownCounter } from '../names.ts'
import { counterKey } from './open-rows.ts'

/** Confirmed numbers that a database lacks. */
export type Lost = Pick<Gap, 'namespace' | 'name' | 'scope' | 'count'>

/** Each counter with the sum of its numbers, which begins at the sequence's start as in the auditor's report. */
export function withBalances(
  counters: readonly ShownCounter[],
  gaps: readonly Gap[],
  lost: readonly Lost[],
  plans: readonly SettlementPlan[],
): CounterRow[] {
  const held = new Map(
    plans.flatMap(({ namespace, held }) => held.map((one) => [counterKey(namespace, one), one] as const)),
  )
  const unused = gaps.filter(({ kind, filing }) => kind !== 'free' && filing?.state !== 'used')
  const isOpen = (gap: Gap) =>
    isOpenGap(gap) ||
    gap.filing?.state === 'filed' ||
    (gap.kind === 'lost' && gap.filing === undefined) ||
    gap.withheld === 'document'
  const isDeclared = ({ filing }: Gap) => filing?.state === 'accepted'
  const declaredBy = sumsOf(unused.filter(isDeclared))
  const skippedBy = sumsOf(unused.filter((gap) => !isOpen(gap) && !isDeclared(gap)))
  const openBy = sumsOf([...unused.filter(isOpen), ...lost])
  const balanceOf = (
    { spec, last, free, reserved, inDoubt }: ShownCounter,
    key: string,
  ): Balance | undefined => {
    if (spec.kind !== 'gapless' || last === undefined) return undefined
    const issued = last < spec.start ? 0 : Number(countBetween(spec.start, last, spec.digits))
    const declared = declaredBy.get(key) ?? 0
    const skipped = skippedBy.get(key) ?? 0
    const open = free + reserved + inDoubt + (openBy.get(key) ?? 0)
    return { issued, documented: Math.max(0, issued - declared - skipped - open), declared, skipped, open }
  }
  return counters.map((counter) => {
    const key = counterKey(counter.namespace, counter)
    const isHeld = counter.heldFrom !== undefined || held.has(key)
    const stored = [held.get(key)?.tables, held.get(key)?.clients].filter(Boolean).sort().at(-1)
    return {
      ...counter,
      isHeld,
      ...(stored && { stored }),
      balance: isHeld ? undefined : balanceOf(counter, key),
    }
  })
}

function sumsOf(ranges: readonly Lost[]): ReadonlyMap<string, number> {
  const sums = new Map<string, number>()
  for (const range of ranges) {
    const key = counterKey(range.namespace, range)
    sums.set(key, (sums.get(key) ?? 0) + range.count)
  }
  return sums
}
