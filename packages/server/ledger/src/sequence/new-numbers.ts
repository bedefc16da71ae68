import { type Refusal, refuse } from '../result.ts'
import { isValue, successor } from './digits.ts'
import type { CounterLookup } from './locate.ts'

/**
 * Refuses a seed (the last used number, after which a new counter begins) that is not a valid number of the sequence.
 * The seed is ignored if the counter already exists.
 */
export function checkSeed(place: CounterLookup, seed: string | undefined): Refusal | undefined {
  if (place.counter !== undefined || seed === undefined) return undefined
  const { digits, width } = place.spec
  return isValue(seed, digits, width) ? undefined : refuse('badSeed', { seed, digits, width })
}

/**
 * Returns the first number that the counter has not issued yet; undefined if the counter has reached the largest
 * possible number.
 */
export function firstNew(place: CounterLookup, seed: string | undefined): string | undefined {
  const before = place.counter?.last ?? seed
  return before === undefined ? place.spec.start : successor(before, place.spec.digits)
}

export function overflow(name: string, place: CounterLookup, seed: string | undefined): Refusal {
  return refuse('overflow', { name, last: place.counter?.last ?? seed ?? '', width: place.spec.width })
}
