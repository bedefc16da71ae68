import type { ResultOf } from '@tranca/client'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import type { TextKey } from '../texts/index.ts'
import { sayUpcoming } from './key-schedule.ts'

const DAY_MS = 86_400_000

/** The fields of a license key's validity that `sayValidity` prints. */
export type ValidityShown = Pick<
  ResultOf<'license.validity'>,
  'state' | 'reason' | 'endMs' | 'validUntil' | 'customer' | 'serial' | 'upcoming'
>

/** Prints the license key's state and end. This line stands above every license table. */
export function sayValidity(context: Context, validity: ValidityShown): void {
  const { out, texts } = context
  const { state, reason, endMs, validUntil, customer, serial } = validity
  const key: TextKey = serial === 0 ? 'say.unlicensed' : 'say.validity'
  // In an emergency, `reason` holds the emergency key's day. That day is shown as the end, not the license's.
  const isEmergency = state === 'emergency'
  const why = reason === '' || isEmergency ? '' : ` (${texts.find(`word.${reason}`) ?? reason})`
  const until = endOfDay(isEmergency ? reason : validUntil, endMs)
  out.line(texts.get(key, { state: `${out.word(state)}${why}`, until, customer, serial }))
  sayUpcoming(context, validity)
}

/** Formats the end of a license key as 24:00 with the key's UTC offset, which may differ from the reader's. */
function endOfDay(day: string, endMs: number): string {
  const offset = Math.round((Date.parse(day) + DAY_MS - endMs) / 60_000)
  if (!(Math.abs(offset) < 24 * 60)) return day
  const two = (value: number): string => String(value).padStart(2, '0')
  const minutes = Math.abs(offset)
  return `${day} 24:00 (${offset < 0 ? '-' : '+'}${two(Math.floor(minutes / 60))}:${two(minutes % 60)})`
}

export interface ValidationShown {
  readonly onlineMs?: number | undefined
  readonly failure?: ResultOf<'license.validity'>['failure'] | undefined
  /** How many days the cluster may go without an online validation. It is absent if the key requires none. */
  readonly toleranceDays?: number | undefined
}

export function sayValidated(
  { out, texts }: Context,
  { onlineMs, failure, toleranceDays: days }: ValidationShown,
): void {
  const when = onlineMs === undefined ? texts.get('say.noneYet') : formatMoment(onlineMs)
  if (days !== undefined) out.line(texts.get('say.validated', { when, days }))
  if (failure === undefined) return
  const { cause, reason, sinceMs, nextMs } = failure
  const found = texts.find(`word.${reason}`) ?? reason
  const values = {
    cause: out.word(cause),
    reason: found,
    since: formatMoment(sinceMs),
    next: formatMoment(nextMs),
  }
  out.line(texts.get(cause === 'refused' ? 'say.vendorRefused' : 'say.notValidated', values))
}
