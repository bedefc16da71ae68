import { complaint } from './errors.ts'

/** The whole number of an option, within limits; `undefined` if it was not given. */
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
