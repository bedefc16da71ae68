// The values of a sequence are strings of fixed width. Their order is also the order of their ASCII codes. There are
// two ways to count.
//
// decimal: 000 .. 999.
//
// soma1: while a value has only the digits 0-9 and is not all nines, it is incremented in decimal. Any other value is
// incremented in base 36, with the digits 0-9A-Z. So 999 -> 99A, 99Z -> 9A0, 9ZZ -> A00, A09 -> A0A, and ZZZ is the
// last value. Counting from 000 never reaches a value such as 0A1, but it is legal as a starting value: it is followed
// by 0A2 .. 0ZZ, then 100 (no letters again), 101 ...

export type Digits = 'decimal' | 'soma1'

const NINE = 57

/** Returns true if the text is a valid sequence value for the given kind of digits and the given width. */
export function isValue(value: string, digits: Digits, width: number): boolean {
  if (typeof value !== 'string' || value.length !== width) return false
  return digits === 'decimal' ? /^[0-9]+$/.test(value) : /^[0-9A-Z]+$/.test(value)
}

/** Returns the sequence value after `value`, or undefined if `value` is the last possible one. */
export function successor(value: string, digits: Digits): string | undefined {
  const isDecimal = digits === 'decimal' || isAllDigits(value)
  let at = value.length - 1
  if (isDecimal) {
    while (at >= 0 && value.charCodeAt(at) === NINE) at -= 1
    if (at >= 0) return incrementedAt(value, at)
    if (digits === 'decimal') return undefined
    return `${value.slice(0, -1)}A`
  }
  while (at >= 0 && value[at] === 'Z') at -= 1
  return at < 0 ? undefined : incrementedAt(value, at)
}

function incrementedAt(value: string, at: number): string {
  const code = value.charCodeAt(at)
  const next = code === NINE ? 'A' : String.fromCharCode(code + 1)
  const zeros = value.length - 1 - at
  return zeros === 0 ? value.slice(0, at) + next : value.slice(0, at) + next + '0'.repeat(zeros)
}

/** Returns true if the sequence value contains no letter. */
export function isAllDigits(value: string): boolean {
  for (let at = 0; at < value.length; at += 1) if (value.charCodeAt(at) > NINE) return false
  return true
}
