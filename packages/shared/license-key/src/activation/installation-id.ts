import { FieldError } from '../field-error.ts'
import type { Check } from '../shape.ts'
import { checkDigitOf, digitsOf, grouped, isChecked, isDigits, typedDigits } from './crockford.ts'

/** Random bytes for a new id, and for a new one-time code. */
export const ID_RANDOM_BYTES = 15
export const CODE_RANDOM_BYTES = 7

const PREFIX = 'TR-'

/** A new installation id, `TR-` and four groups of four characters. The last character checks the others. */
export function newInstallationId(random: Uint8Array): string {
  return PREFIX + grouped(checked(random, ID_RANDOM_BYTES))
}

/** A new one-time code, two groups of four characters. An id is no secret, so activation also needs this code. */
export function newOneTimeCode(random: Uint8Array): string {
  return grouped(checked(random, CODE_RANDOM_BYTES))
}

/** An installation id in its one form, from what somebody typed; throws a `FieldError`. */
export const checkInstallationId: Check<string> = (value, field) => {
  const digits = typeof value === 'string' ? typedDigits(value.trim().replace(/^tr[\s-]?/i, '')) : ''
  if (!isDigits(digits, ID_RANDOM_BYTES + 1)) {
    throw new FieldError(field, value, 'TR- and 16 letters and digits, such as TR-7K2M-9QXA-C4WD-0T6E')
  }
  if (!isChecked(digits)) {
    throw new FieldError(field, value, 'the id as the portal shows it: one of its characters is wrong')
  }
  return PREFIX + grouped(digits)
}

/** A one-time code in its one form; throws a `FieldError`. */
export const checkOneTimeCode: Check<string> = (value, field) => {
  const digits = typeof value === 'string' ? typedDigits(value) : ''
  if (!isDigits(digits, CODE_RANDOM_BYTES + 1)) {
    throw new FieldError(field, value, '8 letters and digits, such as 4H7K-M2QX')
  }
  if (!isChecked(digits)) {
    throw new FieldError(field, value, 'the code as the portal shows it: one of its characters is wrong')
  }
  return grouped(digits)
}

/** Whether a key's installation has an identity. Others are installations with a hardlock. */
export function isInstallationId(text: string): boolean {
  const digits = text.startsWith(PREFIX) ? typedDigits(text.slice(PREFIX.length)) : ''
  return isDigits(digits, ID_RANDOM_BYTES + 1) && isChecked(digits) && text === PREFIX + grouped(digits)
}

function checked(random: Uint8Array, length: number): string {
  const digits = digitsOf(random.subarray(0, length))
  return digits + checkDigitOf(digits)
}
