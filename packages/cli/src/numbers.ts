import { complaint } from './errors.ts'

/** Parses an option as a whole number from `min` to `max`. Returns undefined if the option was not given. */
export function wholeNumber(
  flag: string,
  text: string | undefined,
  min: number,
  max: number,
): number | undefined {
  if (text === undefined) return undefined
  const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN
  if (value >= min && value <= max) return value
  throw complaint('notWholeNumber', { flag, text, min, max })
}
