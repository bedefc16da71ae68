import { expect } from '@tranca/messages'
import { namesPeriod, periodPartsIn, prefixOfPeriod, splitPeriodPrefix } from '@tranca/protocol/internal'
import type { SequenceSpec } from '../contract.ts'
import { invalid, type Refusal } from '../result.ts'
import type { Sequence } from './sequence.ts'

export const PAST_PREFIXES_MAX = 16

const placeholders = {
  never: '',
  year: '{year}',
  month: '{year} {month}',
  day: '{year} {month} {day}',
} as const

/**
 * Returns `spec` with `hasPeriodPrefix` set if placeholders such as `{year}` in its prefix are to be replaced. An
 * unchanged prefix keeps its meaning, because rows that earlier releases wrote may have braces that are plain text.
 */
export function withPrefixKind(spec: SequenceSpec, before?: SequenceSpec): SequenceSpec {
  const hasPeriodPrefix =
    before?.prefix === spec.prefix
      ? before.hasPeriodPrefix === true
      : namesPeriod(spec.prefix, spec.reset !== 'never')
  const { hasPeriodPrefix: _asked, ...plain } = spec
  return hasPeriodPrefix ? { ...plain, hasPeriodPrefix } : plain
}

/**
 * Refuses a prefix whose placeholders (`{year}`, `{month}`, `{day}`) do not match the sequence's reset period exactly.
 * With too few, numbers of two periods would have the same text. With too many, the prefix needs a part of the date
 * that is not stored for a number.
 */
export function checkPrefix(spec: SequenceSpec, before?: SequenceSpec): Refusal | undefined {
  const { prefix, reset, hasPeriodPrefix } = withPrefixKind(spec, before)
  if (hasPeriodPrefix !== true) return undefined
  const named = periodPartsIn(prefix).map((part) => `{${part}}`)
  if (named.join(' ') === placeholders[reset]) return undefined
  const expected =
    reset === 'never'
      ? expect('prefixWithoutPeriod')
      : expect('prefixOfPeriod', { reset, parts: placeholders[reset] })
  return invalid('spec.prefix', prefix, expected)
}

/**
 * Refuses a new prefix with placeholders such as `{year}` if it would produce, for one period, the same text that an
 * earlier prefix produced for another period.
 */
export function checkPrefixChange(sequence: Sequence, spec: SequenceSpec): Refusal | undefined {
  if (spec.hasPeriodPrefix !== true || spec.prefix === sequence.spec.prefix) return undefined
  for (const period of periodsOf(sequence)) {
    for (const prefix of periodPrefixesOf(sequence)) {
      const text = prefixOfPeriod({ prefix, hasPeriodPrefix: true }, period)
      const other = periodOfPrefixText(spec, text)
      if (other !== undefined && other !== period)
        return invalid('spec.prefix', spec.prefix, expect('prefixOfOnePeriod', { text, period, other }))
    }
  }
  return undefined
}

/**
 * Returns a prefix text that numbers of two different periods may share after the sequence gets the definition `spec`,
 * for a warning. Returns undefined if there is no such risk.
 */
export function sharedPrefixOf(sequence: Sequence, spec: SequenceSpec): string | undefined {
  const { spec: before } = sequence
  if (spec.reset === 'never' || spec.prefix === before.prefix || sequence.counters.size === 0)
    return undefined
  if (spec.hasPeriodPrefix !== true) return spec.prefix
  // If the previous prefix was fixed text such as `2026/`, find the period for which the new prefix (such as `{year}/`)
  // produces that same text. The ledger has no record of which periods used the fixed text, so any other period may
  // share it.
  const own = before.hasPeriodPrefix === true ? undefined : periodOfPrefixText(spec, before.prefix)
  return own !== undefined && periodsOf(sequence).some((period) => period !== own) ? before.prefix : undefined
}

/**
 * Returns the sequence's recent prefixes that have placeholders such as `{year}`. If the current prefix has
 * placeholders, it comes last.
 */
export function periodPrefixesOf({ spec, pastPrefixes }: Sequence): readonly string[] {
  if (spec.hasPeriodPrefix !== true) return pastPrefixes
  return [...pastPrefixes.filter((one) => one !== spec.prefix), spec.prefix].slice(-PAST_PREFIXES_MAX)
}

function periodOfPrefixText(spec: SequenceSpec, text: string): string | undefined {
  const found = splitPeriodPrefix(spec, text)
  return found?.rest === '' ? found.period : undefined
}

function periodsOf({ periods }: Sequence): string[] {
  return [...periods.keys()].sort()
}
