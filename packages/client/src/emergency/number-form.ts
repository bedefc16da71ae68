import { dayOf } from '@tranca/license-key'
import { isValue } from '@tranca/protocol'
import { namesPeriod, scopePartsIn, splitPeriodPrefix } from '@tranca/protocol/internal'
import type { SequenceSpec } from '../numbers/sequence.ts'

const periodLengths = { never: 0, year: 4, month: 7, day: 10 } as const
/**
 * The default time zone of a sequence, in minutes from UTC. It must equal the default in the protocol's sequence
 * definition.
 */
const UTC_OFFSET_DEFAULT = -180

/**
 * Returns the period of a sequence at a wall-clock time, such as `2026` or `2026-11`. Returns an empty string if the
 * sequence never restarts.
 */
export function periodAt(spec: SequenceSpec, wallMs: number): string {
  const { reset = 'never', utcOffsetMinutes = UTC_OFFSET_DEFAULT } = spec
  return reset === 'never' ? '' : dayOf(wallMs, utcOffsetMinutes).slice(0, periodLengths[reset])
}

/**
 * Completes a sequence definition that the cluster has not received yet, as the cluster would: marks the
 * placeholders in its prefix.
 */
export function asDefined(spec: SequenceSpec): SequenceSpec {
  const { prefix = '', reset = 'never' } = spec
  return {
    ...spec,
    ...(namesPeriod(prefix, reset !== 'never') && { hasPeriodPrefix: true }),
    ...(scopePartsIn(prefix).length > 0 && { hasScopePrefix: true }),
  }
}

/**
 * Returns true if the text is a valid period for the sequence, such as `2026-11` for a sequence that restarts each
 * month.
 */
export function isPeriodOf(spec: SequenceSpec, period: string): boolean {
  const startMs = Date.parse(period)
  return Number.isFinite(startMs) && periodAt({ ...spec, utcOffsetMinutes: 0 }, startMs) === period
}

/**
 * Converts a number to the cluster's format, with the full width and without the prefix. The given text may come from a
 * database column that dropped the leading zeros, or added blanks or the prefix.
 *
 * @returns undefined if the text is not a valid number of the sequence
 */
export function normalize(given: string, spec: SequenceSpec, prefix = spec.prefix ?? ''): string | undefined {
  const { digits, width } = spec
  if (isValue(given, digits, width)) return given
  const text = given.trim()
  const hasPrefix = prefix !== '' && text.startsWith(prefix) && (text.length > width || /\D/.test(prefix))
  const bare = hasPrefix ? text.slice(prefix.length) : (withoutPeriodPrefix(text, spec) ?? text)
  const value = bare.replace(/^0+/, '').toUpperCase().padStart(width, '0')
  return bare !== '' && isValue(value, digits, width) ? value : undefined
}

/**
 * Returns the number without its period prefix, or undefined if it has none. A text of only digits has a prefix only if
 * it is longer than the sequence's width, because a shorter text may be a number without its leading zeros.
 */
function withoutPeriodPrefix(text: string, spec: SequenceSpec): string | undefined {
  return text.length > spec.width || /\D/.test(text) ? splitPeriodPrefix(spec, text)?.rest : undefined
}
