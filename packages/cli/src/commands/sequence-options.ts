import type { SequenceSpec } from '@tranca/client'
import { hasShortYear } from '@tranca/protocol/internal'
import { printable } from '@tranca/tool'
import type { Sentence } from '@tranca/tool/sentences'
import type { LeafSpec } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { complaint, usage } from '../errors.ts'
import { wholeNumber } from '../numbers.ts'
import { say } from '../texts/complaints.ts'

export interface ScopeOptions {
  readonly company?: string
  readonly branch?: string
  readonly period?: string
  readonly newCounter?: boolean
}

export interface DefinitionOptions {
  readonly kind?: string
  readonly digits?: string
  readonly width?: string
  readonly numberPrefix?: string
  readonly start?: string
  readonly reset?: string
  readonly utcOffset?: string
  readonly seed?: string
}

type Options = NonNullable<LeafSpec['options']>

export const scopeOptions: Options = [
  ['--company <code>', 'option.company'],
  ['--branch <code>', 'option.branch'],
  ['--period <period>', 'option.period'],
]

export const newCounterOption: Options[number] = ['--new-counter', 'option.newCounter']

export const utcOffsetOption: Options[number] = ['--utc-offset <+hh:mm>', 'option.utcOffset']

export const definitionOptions: Options = [
  ['--kind <gapless|fast>', 'option.kind'],
  ['--digits <decimal|soma1>', 'option.digits', 'decimal'],
  ['--width <digits>', 'option.width', '9'],
  ['--number-prefix <text>', 'option.numberPrefix'],
  ['--start <value>', 'option.start'],
  ['--reset <period>', 'option.reset', 'never'],
  utcOffsetOption,
  ['--seed <value>', 'option.seed'],
]

export const DEFAULT_WIDTH = 9
const UTC_OFFSET_MINUTES_MAX = 14 * 60

export function scopeOf(options: ScopeOptions): { company: string; branch: string; period?: string } {
  const { company = '', branch = '', period } = options
  return period === undefined ? { company, branch } : { company, branch, period }
}

/** Returns the fields of a draw's scope that are empty only because no option has stated them. */
export function omittedOf(options: ScopeOptions): ('company' | 'branch')[] {
  return (['company', 'branch'] as const).filter((part) => options[part] === undefined)
}

/** Returns the request fields that define a sequence and seed its counter, in case they do not exist yet. */
export function definitionOf(
  context: Context,
  options: DefinitionOptions,
  fallbackKind: 'gapless' | 'fast',
): { spec?: SequenceSpec; seedIfAbsent?: string } {
  const { kind, digits, width, numberPrefix, start, reset, seed } = options
  const seedIfAbsent = seed === undefined ? {} : { seedIfAbsent: seed }
  const asked = [kind, digits, width, numberPrefix, start, reset].some((each) => each !== undefined)
  const offset = offsetOf(context, options.utcOffset)
  return asked ? { spec: { ...specOf(options, fallbackKind), ...offset }, ...seedIfAbsent } : seedIfAbsent
}

/** Builds a sequence's definition from the options. What they omit comes from `before`, the current definition. */
export function specOf(
  { kind, digits, width, numberPrefix, start, reset }: DefinitionOptions,
  fallbackKind: 'gapless' | 'fast',
  before?: SequenceSpec,
): SequenceSpec {
  const size = wholeNumber('--width', width, 1, 20) ?? before?.width ?? start?.length ?? DEFAULT_WIDTH
  return {
    ...before,
    kind: oneOf('--kind', kind ?? before?.kind ?? fallbackKind, ['gapless', 'fast']),
    digits: oneOf('--digits', digits ?? before?.digits ?? 'decimal', ['decimal', 'soma1']),
    width: size,
    prefix: numberPrefix ?? before?.prefix ?? '',
    start: start ?? (before?.start.replace(/^0+/, '') ?? '1').padStart(size, '0'),
    reset: oneOf('--reset', reset ?? before?.reset ?? 'never', ['never', 'year', 'month', 'day']),
  }
}

/** Parses `--utc-offset` into fields of a sequence's definition. Without it, an existing sequence keeps its offset. */
export function offsetOf(
  { texts }: Context,
  text: string | undefined,
): { readonly utcOffsetMinutes?: number; readonly lacksOffset: boolean } {
  if (text === undefined) return { lacksOffset: true }
  // Names of time zones are refused. Members with different zone databases would begin a period at different moments.
  if (/^[A-Za-z]/.test(text)) throw usage(texts.get('sequence.noZone', { text: printable(text) }))
  const [, sign, hours, minutes = '0'] = /^([+-]?)(\d\d?)(?::([0-5]\d))?$/.exec(text) ?? []
  const total = Number(hours) * 60 + Number(minutes)
  if (!(total <= UTC_OFFSET_MINUTES_MAX)) throw complaint('notOffset', { text })
  return { utcOffsetMinutes: sign === '-' ? 0 - total : total, lacksOffset: false }
}

function oneOf<const T extends string>(flag: string, text: string, allowed: readonly T[]): T {
  const found = allowed.find((each) => each === text)
  if (found !== undefined) return found
  const choices = allowed.reduceRight<Sentence | string>(
    (other, one) => (other ? say('either', { one, other }) : one),
    '',
  )
  throw complaint('notAmong', { flag, text, allowed: choices })
}

/** Matches what looks like a placeholder in a prefix: braces, and the forms of strftime, Odoo and ERPNext. */
const LIKE_PLACEHOLDER = /\{+[^{}]*\}*|\}|%\(\w+\)s|%[A-Za-z]|\.(?:YY|YYYY|MM|DD)\./

/** Warns of an unknown placeholder in the prefix, which would be printed literally on every document. */
export function warnOfPlaceholder({ out }: Context, { numberPrefix = '' }: DefinitionOptions): void {
  const long = hasShortYear(numberPrefix) ? numberPrefix.replaceAll('{yy}', '{year}') : numberPrefix
  const rest = long.replace(/(?<!\{)\{(?:year|month|day|company|branch)\}/g, '')
  const [text] = LIKE_PLACEHOLDER.exec(rest) ?? []
  if (text !== undefined)
    out.warn('sequence.noPlaceholder', {
      text: printable(text),
      known: '{year} | {yy}, {month}, {day}, {company}, {branch}',
    })
}

/** Warns that `--start` applies to every period. People mistake it for the next number of the current period. */
export function warnOfStart(
  { out }: Context,
  { start = '', reset = 'never' }: DefinitionOptions | SequenceSpec,
): void {
  if (reset !== 'never' && !/^0*1?$/.test(start))
    out.warn('sequence.startRepeats', { start: printable(start) })
}

/** Warns of likely mistakes in the options with which a command would create a new sequence. */
export function warnOfDefinition(context: Context, options: DefinitionOptions): void {
  const { numberPrefix = '', reset = 'never' } = options
  warnOfPlaceholder(context, options)
  warnOfStart(context, options)
  if (reset === 'never' && hasShortYear(numberPrefix)) context.out.warn('sequence.prefixWithoutReset')
}
