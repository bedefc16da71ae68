import type { SequenceSpec } from '@tranca/client'
import { usage } from '../errors.ts'

const MONTH = '(0[1-9]|1[0-2])'
const forms: Readonly<
  Record<NonNullable<SequenceSpec['reset']>, readonly [pattern: RegExp, expected: string]>
> = {
  never: [/^$/, 'none: its numbers never begin again'],
  year: [/^\d{4}$/, 'a year, such as 2026'],
  month: [new RegExp(`^\\d{4}-${MONTH}$`), 'a month, such as 2026-11'],
  day: [new RegExp(`^\\d{4}-${MONTH}-(0[1-9]|[12]\\d|3[01])$`), 'a day, such as 2026-11-21'],
}

/** Each period has a counter of its own: with a typing error, a command would make one that no document ever reaches. */
export function checkPeriod(where: string, period: string | undefined, reset: SequenceSpec['reset']): void {
  if (period === undefined || period === '') return
  const [pattern, expected] = forms[reset ?? 'never']
  if (!pattern.test(period)) throw usage(`${where} '${period}', expected ${expected}`)
}
