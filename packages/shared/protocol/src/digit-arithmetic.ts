import { type Digits, isAllDigits, successor } from './digits.ts'

// This file does arithmetic on the values of a sequence.
//
// A value has up to 20 digits in base 36, which does not fit into a double. So calculations with complete values use
// bigint.

const NINE = 57
const ALPHABET = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ'

/** Returns the sequence value that is `count` steps after `value`, or undefined if the sequence ends before that. */
export function advance(value: string, count: bigint, digits: Digits): string | undefined {
  const width = value.length
  let from: string | undefined = value
  let left = count
  while (from !== undefined && left > 0n) {
    if (digits === 'decimal' || isAllDigits(from)) {
      const room = 10n ** BigInt(width) - 1n - BigInt(from)
      if (left <= room) return (BigInt(from) + left).toString().padStart(width, '0')
      from = successor('9'.repeat(width), digits)
      left -= room + 1n
      continue
    }
    const turn = nextAllDigits(from)
    const start = parse36(from)
    if (turn === undefined) {
      const end = start + left
      return end < 36n ** BigInt(width) ? format36(end, width) : undefined
    }
    const distance = parse36(turn) - start
    if (left < distance) return format36(start + left, width)
    from = turn
    left -= distance
  }
  return from
}

/** Counts the values that a sequence passes from `from` to `to`, both included. Returns 0 if `to` is before `from`. */
export function countBetween(from: string, to: string, digits: Digits): bigint {
  if (digits === 'decimal') return from > to ? 0n : BigInt(to) - BigInt(from) + 1n
  const nines = '9'.repeat(from.length)
  let count = 0n
  let at = from
  while (at <= to) {
    if (isAllDigits(at)) {
      if (to <= nines) return count + BigInt(floorAllDigits(to)) - BigInt(at) + 1n
      count += BigInt(nines) - BigInt(at) + 1n
      at = successor(nines, digits)!
      continue
    }
    const turn = nextAllDigits(at)
    if (turn === undefined || to < turn) return count + parse36(to) - parse36(at) + 1n
    count += parse36(turn) - parse36(at)
    at = turn
  }
  return count
}

/** Returns true if a sequence that counts up from `from` passes through `value`. */
export function reaches(from: string, value: string, digits: Digits): boolean {
  if (value < from) return false
  if (digits === 'decimal') return true
  const turn = isAllDigits(from) ? from : nextAllDigits(from)
  if (isAllDigits(value)) return turn !== undefined && value >= turn
  return turn === undefined || (turn !== from && value < turn) || value > '9'.repeat(from.length)
}

/** Counts the values that remain after `value` until the sequence overflows. */
export function countAfter(value: string, digits: Digits): bigint {
  const next = successor(value, digits)
  return next === undefined ? 0n : countBetween(next, lastValue(value.length, digits), digits)
}

/**
 * Returns the largest sequence value that still has `count` values after it, in a sequence that starts at zero. Returns
 * '' if the sequence is too short for that.
 */
export function valueWithAfter(count: bigint, width: number, digits: Digits): string {
  const total = countBetween('0'.repeat(width), lastValue(width, digits), digits)
  if (count >= total) return ''
  return advance('0'.repeat(width), total - 1n - count, digits)!
}

function lastValue(width: number, digits: Digits): string {
  return (digits === 'decimal' ? '9' : 'Z').repeat(width)
}

/**
 * Returns the smallest sequence value without letters that is larger than `value`, or undefined if there is none.
 * `value` must contain a letter.
 */
function nextAllDigits(value: string): string | undefined {
  const letterAt = firstLetter(value)
  const turn = letterAt === 0 ? undefined : successor(value.slice(0, letterAt), 'decimal')
  return turn === undefined ? undefined : turn + '0'.repeat(value.length - letterAt)
}

/**
 * Returns the largest sequence value without letters that is not larger than `value`. `value` must begin with a digit.
 */
function floorAllDigits(value: string): string {
  const letterAt = firstLetter(value)
  return value.slice(0, letterAt) + '9'.repeat(value.length - letterAt)
}

function firstLetter(value: string): number {
  let at = 0
  while (at < value.length && value.charCodeAt(at) <= NINE) at += 1
  return at
}

function parse36(value: string): bigint {
  let number = 0n
  for (const digit of value) number = number * 36n + BigInt(ALPHABET.indexOf(digit))
  return number
}

function format36(number: bigint, width: number): string {
  return number.toString(36).toUpperCase().padStart(width, '0')
}
