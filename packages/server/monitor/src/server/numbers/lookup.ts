import type { Admin } from '@tranca/client'
import { valueIn } from '@tranca/client/internal'
import { stateInGap } from '@tranca/health/internal/gap-filing'
import type { CounterRow, FoundNumber, LookedUp } from '../../api/numbers.ts'
import type { Gap } from '../names.ts'
import { counterKey } from './open-rows.ts'

const COUNTERS_MAX = 20

/** The state of a number, written as on a document, in each counter that may have issued it. */
export async function lookUp(
  admin: Admin,
  counters: readonly CounterRow[],
  gaps: readonly Gap[],
  text: string,
): Promise<LookedUp> {
  const candidates = counters.flatMap((counter) => {
    const value = valueIn(text, counter.spec, [counter.prefix])
    return value === undefined
      ? []
      : [{ counter, value, isLikely: counter.isHeld || value <= (counter.last ?? '') }]
  })
  // The counters that had reached the number come first. The others stay, because they may have reached it since they
  // were read.
  candidates.sort((one, other) => Number(other.isLikely) - Number(one.isLikely))
  const asked = candidates
    .slice(0, COUNTERS_MAX)
    .map(async ({ counter: { namespace, name, scope, prefix, isHeld }, value }) => ({
      ...(await admin.request({ op: 'sequence.lookup', namespace, name, scope, value })),
      namespace,
      prefix,
      isHeld,
    }))
  const found = (await Promise.all(asked)).filter(({ state, isHeld }) => isHeld || state !== 'neverIssued')
  return {
    found: found.map((one) => {
      const gap = gapOf(one, gaps)
      return { ...one, state: stateOf(one, gap), protocol: gap?.filing?.protocol }
    }),
    more: candidates.slice(COUNTERS_MAX).filter(({ isLikely }) => isLikely).length,
  }
}

function stateOf({ state, isHeld, missingIn, beganAt }: FoundNumber, gap: Gap | undefined): string {
  if (isHeld && (state === 'neverIssued' || state === 'free')) return 'unknown'
  if (missingIn !== undefined) return 'lost'
  if (state !== 'gap') return beganAt === undefined ? state : 'before'
  return gap === undefined ? state : stateInGap(gap)
}

function gapOf(found: FoundNumber, gaps: readonly Gap[]): Gap | undefined {
  const { namespace, value, state } = found
  if (state !== 'gap') return undefined
  const key = counterKey(namespace, found)
  return gaps.find((one) => one.from <= value && value <= one.to && counterKey(one.namespace, one) === key)
}
