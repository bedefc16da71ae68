import type { CounterRow } from '../../api/numbers.ts'
import type { Now } from '../now.ts'

// The pages use this file too, so it imports only types.

const NEARLY_USED_UP = 0.9

/** Returns whether a counter gives numbers, and if not, why. `now` is undefined until the page has heard the server. */
export function counterStateOf(
  { isHeld, isFailing, left, capacity, free, namespace, name, scope }: CounterRow,
  now: Pick<Now, 'verdict' | 'leader'> | undefined,
) {
  const share = left === undefined || !capacity ? 0 : (capacity - left) / capacity
  if (isHeld) return 'held'
  if (share >= 1 && free === 0) return 'usedUp'
  const isRefused = now?.verdict.numbers.reasons
    .flatMap(({ counters = [] }) => counters)
    .some(
      (one) =>
        one.namespace === namespace &&
        one.name === name &&
        one.company === scope.company &&
        one.branch === scope.branch &&
        one.period === scope.period,
    )
  if (isRefused || now?.verdict.numbers.state === 'stopped') return 'refused'
  if (now?.leader === undefined) return 'unknown'
  if (isFailing) return 'failing'
  return share >= NEARLY_USED_UP ? 'nearlyUsedUp' : 'issuing'
}
