import { TEXT_BYTES_MAX } from '@tranca/license-key'
import { type Check, FieldError, oneOf, record, text } from '@tranca/license-key/shape'

/** Shapes that questions of the pages share. */

export const nothing = record<Record<never, string>>({}) as Check<Record<never, string>>
export const line = text({ bytesMax: TEXT_BYTES_MAX })
export const checkLanguage = oneOf(['pt-BR', 'en'])
/** The days of usage that a page shows. */
export const checkPeriod = oneOf(['30', '90', '365'])
/** A reason or a message: some sentences, in one line. */
export const sentence = text({ bytesMax: 2_000 })

export const address: Check<string> = (value, field) => {
  if (
    typeof value === 'string' &&
    value.length <= 254 &&
    /^[^\s@<>"\p{Cc}\p{Surrogate}]+@[^\s@<>"\p{Cc}\p{Surrogate}]+\.[^\s@<>"\p{Cc}\p{Surrogate}]+$/u.test(
      value.trim(),
    )
  ) {
    return value.trim().toLowerCase()
  }
  throw new FieldError(field, value, 'an address such as ana@example.com')
}

/** Returns the check of a field that holds a whole text file, and so may have several lines. */
export function file(sizeMax: number): Check<string> {
  return (value, field) => {
    const isText =
      typeof value === 'string' && value !== '' && !value.includes('\0') && !/\p{Surrogate}/u.test(value)
    if (isText && value.length <= sizeMax) return value
    throw new FieldError(
      field,
      typeof value === 'string' ? `${value.length} characters` : value,
      `1 to ${sizeMax} characters of text`,
    )
  }
}
