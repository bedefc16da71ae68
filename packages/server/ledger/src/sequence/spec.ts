import { expect } from '@tranca/messages'
import type { SequenceSpec } from '../contract.ts'
import { PREFIX_LENGTH_MAX, UTC_OFFSET_MINUTES_MAX, WAIT_MS_MAX, WIDTH_MAX } from '../limits.ts'
import { invalid, type Refusal, refuse } from '../result.ts'
import { isValue } from './digits.ts'

/**
 * The fields of a sequence's definition that decide the format of its numbers. They cannot change once the sequence has
 * numbers.
 */
const FIXED = ['kind', 'digits', 'width', 'reset'] as const
const FIELDS = [...FIXED, 'prefix', 'start', 'utcOffsetMinutes', 'reservationTtlMs', 'warnBelow'] as const

export function checkSpec(spec: SequenceSpec): Refusal | undefined {
  const { kind, digits, width, prefix, start, reset, utcOffsetMinutes, reservationTtlMs, warnBelow } = spec
  if (kind !== 'gapless' && kind !== 'fast')
    return invalid('spec.kind', kind, expect('either', { one: 'gapless', other: 'fast' }))
  if (digits !== 'decimal' && digits !== 'soma1')
    return invalid('spec.digits', digits, expect('either', { one: 'decimal', other: 'soma1' }))
  if (!isWhole(width, 1, WIDTH_MAX))
    return invalid('spec.width', width, expect('range', { min: 1, max: WIDTH_MAX }))
  if (typeof prefix !== 'string' || prefix.length > PREFIX_LENGTH_MAX) {
    return invalid('spec.prefix', prefix, expect('length', { min: 0, max: PREFIX_LENGTH_MAX }))
  }
  if (!isValue(start, digits, width)) return invalid('spec.start', start, expect(digits, { count: width }))
  if (reset !== 'never' && reset !== 'year' && reset !== 'month' && reset !== 'day') {
    return invalid('spec.reset', reset, expect('reset'))
  }
  if (!isWhole(utcOffsetMinutes, -UTC_OFFSET_MINUTES_MAX, UTC_OFFSET_MINUTES_MAX)) {
    const expected = expect('range', { min: -UTC_OFFSET_MINUTES_MAX, max: UTC_OFFSET_MINUTES_MAX })
    return invalid('spec.utcOffsetMinutes', utcOffsetMinutes, expected)
  }
  if (!isWhole(reservationTtlMs, 0, WAIT_MS_MAX)) {
    return invalid('spec.reservationTtlMs', reservationTtlMs, expect('range', { min: 0, max: WAIT_MS_MAX }))
  }
  if (!isWhole(warnBelow, 0, Number.MAX_SAFE_INTEGER)) {
    return invalid('spec.warnBelow', warnBelow, expect('wholeOrOff'))
  }
  return undefined
}

/** Returns a refusal if two definitions of a sequence differ in kind, digits, width or reset period. */
export function checkSameForm(have: SequenceSpec, want: SequenceSpec): Refusal | undefined {
  const isSame = have.kind === want.kind && have.digits === want.digits && have.width === want.width
  if (isSame && have.reset === want.reset) return undefined
  for (const field of FIXED) {
    if (have[field] !== want[field]) {
      return refuse('definitionDiffers', { field, have: have[field], want: want[field] })
    }
  }
  return undefined
}

export function isSameSpec(a: SequenceSpec, b: SequenceSpec): boolean {
  return FIELDS.every((field) => a[field] === b[field]) && a.lacksOffset === b.lacksOffset
}

/** Returns a copy of a sequence's definition that has only the known fields. */
export function copySpec(spec: SequenceSpec): SequenceSpec {
  const { kind, digits, width, prefix, start, reset, utcOffsetMinutes, reservationTtlMs, warnBelow } = spec
  const copy = { kind, digits, width, prefix, start, reset, utcOffsetMinutes, reservationTtlMs, warnBelow }
  return {
    ...copy,
    ...(spec.hasPeriodPrefix === true && { hasPeriodPrefix: true }),
    ...(spec.hasScopePrefix === true && { hasScopePrefix: true }),
    ...(spec.lacksOffset === true && { lacksOffset: true }),
  }
}

export function isWhole(number: number, min: number, max: number): boolean {
  return Number.isSafeInteger(number) && number >= min && number <= max
}
