/** Digits that people read aloud and type: Crockford's base 32, without I, L, O and U. */
const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ'
const BITS = 5
/** x^5 + x^2 + 1: multiplying by x reaches every number from 1 to 31. */
const POLYNOMIAL = 0b100101

/** One digit for each byte. The lower five bits count, so that random bytes give every digit equally often. */
export function digitsOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => DIGITS[byte & 31]).join('')
}

/** The digits of a number, the highest first; what does not fit into the width is left out. */
export function digitsOfNumber(value: number, width: number): string {
  const digits = Array.from({ length: width }, (_, at) => Math.floor(value / 32 ** (width - 1 - at)) % 32)
  return digitsOf(Uint8Array.from(digits))
}

export function numberOf(digits: string): number {
  return [...digits].reduce((sum, digit) => sum * 32 + DIGITS.indexOf(digit), 0)
}

/** What somebody typed, as digits: small letters, spaces and hyphens do not matter; O is 0, I and L are 1. */
export function typedDigits(text: string): string {
  return text.toUpperCase().replace(/[\s-]/g, '').replace(/O/g, '0').replace(/[IL]/g, '1')
}

export function isDigits(text: string, length: number): boolean {
  return text.length === length && [...text].every((digit) => DIGITS.includes(digit))
}

/**
 * The digit to append, so that `isChecked` holds. One wrong digit is always found, and so are two digits in each other's
 * place, if they are less than 31 places apart.
 */
export function checkDigitOf(digits: string): string {
  return DIGITS[timesX(remainder(digits))]!
}

export function isChecked(digits: string): boolean {
  return remainder(digits) === 0
}

/** Groups of four, for reading. */
export function grouped(digits: string): string {
  return digits.replace(/.{4}(?=.)/g, '$&-')
}

function remainder(digits: string): number {
  return [...digits].reduce((sum, digit) => timesX(sum) ^ DIGITS.indexOf(digit), 0)
}

function timesX(value: number): number {
  const shifted = value << 1
  return shifted >> BITS === 0 ? shifted : shifted ^ POLYNOMIAL
}
