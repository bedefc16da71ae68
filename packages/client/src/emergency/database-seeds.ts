import { counterKey, isValue, successor } from '@tranca/protocol'
import { isNearEnd } from '@tranca/protocol/internal'
import type { SequenceSpec } from '../numbers/sequence.ts'
import type { ResultOf } from '../operations.ts'
import type { Origin } from './database-tables.ts'
import { periodAt } from './number-form.ts'

// This file decides whether a seed is outdated, for numbers that are issued without the cluster. A seed is the largest
// number in use, which the application sends so that a new counter starts after it. A seed from an earlier period (such
// as last year) is ignored, as the cluster would ignore it. To recognize such seeds, the table `tranca_floors` has an
// extra row for each seed that the cluster has seen. The row's column `serial_no` holds the first period with that
// seed.

/**
 * The limit on consecutive periods without any number (such as days) that are skipped in the search for the last number
 * of an earlier period.
 */
const IDLE_PERIODS_MAX = 31

type Listed = Pick<
  ResultOf<'sequence.list'>['sequences'][number],
  'name' | 'scope' | 'spec' | 'first' | 'seeds'
>

export function addSeeds(
  floors: Map<string, string>,
  namespace: string,
  { name, scope, spec, first, seeds = [] }: Listed,
): void {
  for (const next of [
    ...(first === undefined ? [] : [first]),
    ...seeds.map((seed) => firstAfterSeed(seed, spec)),
  ]) {
    const key = seedKey({ namespace, name, scope }, next)
    if (scope.period <= (floors.get(key) ?? scope.period)) floors.set(key, scope.period)
  }
}

/**
 * Returns true if the seed (the application's largest number in use) belongs to an earlier period, so that the counter
 * of the new period must not start after it.
 *
 * @param largestOf reads the largest value of a counter key from the tables `tranca_numbers` and `tranca_floors`
 */
export async function isOfEarlierPeriod(
  largestOf: (key: string) => Promise<string | undefined>,
  origin: Origin,
  spec: SequenceSpec,
  seed: string,
): Promise<boolean> {
  const { namespace, name, scope } = origin
  let { period } = scope
  if (period === '') return false
  if (((await largestOf(seedKey(origin, firstAfterSeed(seed, spec)))) ?? period) < period) return true
  for (let idle = 0; idle <= IDLE_PERIODS_MAX; idle += 1) {
    period = periodAt({ ...spec, utcOffsetMinutes: 0 }, Date.parse(period) - 1)
    const last = await largestOf(counterKey(namespace, name, { ...scope, period }))
    if (last !== undefined)
      return isValue(seed, spec.digits, spec.width) ? isNearEnd(seed, last, spec.digits) : /^0*$/.test(seed)
  }
  return false
}

/**
 * Returns the first number of a counter that starts after `seed`. Returns an empty string if the seed is not a valid
 * number of the sequence, or is the last possible one.
 */
function firstAfterSeed(seed: string, { digits, width }: SequenceSpec): string {
  return isValue(seed, digits, width) ? (successor(seed, digits) ?? '') : ''
}

function seedKey({ namespace, name, scope }: Origin, next: string): string {
  return counterKey(namespace, name, { ...scope, period: `seed-${next}` })
}
