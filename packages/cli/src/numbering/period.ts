import type { SequenceSpec } from '@tranca/client'
import type { Sentence } from '@tranca/tool/sentences'
import { complaint } from '../errors.ts'
import { say } from '../texts/complaints.ts'

const MONTH = '(0[1-9]|1[0-2])'
const patterns: Readonly<Record<NonNullable<SequenceSpec['reset']>, RegExp>> = {
  never: /^$/,
  year: /^\d{4}$/,
  month: new RegExp(`^\\d{4}-${MONTH}$`),
  day: new RegExp(`^\\d{4}-${MONTH}-(0[1-9]|[12]\\d|3[01])$`),
}

/** Refuses a period that does not fit the sequence. A mistyped one would create a counter that no document uses. */
export function checkPeriod(
  where: Sentence | string,
  period: string | undefined,
  reset: SequenceSpec['reset'] = 'never',
): void {
  if (period === undefined || period === '') return
  if (!patterns[reset].test(period)) throw complaint('notPeriod', { where, period, expected: say(reset) })
}
