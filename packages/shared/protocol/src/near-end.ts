import { countBetween } from './digit-arithmetic.ts'

/**
 * The tolerance for deciding that a value is near a counter's last number: 1/100 of the counter's numbers. It is needed
 * because other programs may take a few more numbers after one program has read the largest number from its database.
 */
const LAG_DIVISOR = 100n

/**
 * Returns true if `value` is close below or equal to a counter's last number `last`. A program that queried the largest
 * number on the counter's documents may then have got `value`.
 *
 * @param unused how many numbers after `value` are known to be on no document; they widen the tolerance
 */
export function isNearEnd(value: string, last: string, digits: 'decimal' | 'soma1', unused = 0): boolean {
  if (value > last) return false
  const lag = countBetween('0'.repeat(last.length), last, digits) / LAG_DIVISOR
  return countBetween(value, last, digits) - 1n <= lag + BigInt(unused)
}
