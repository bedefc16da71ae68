// The prefix of a sequence may have placeholders for the number's period, company and branch, as in `INV/{year}/`. The ledger and the
// clients both use the functions in this file to format and parse such prefixes.

interface PrefixSpec {
  readonly prefix?: string | undefined
  readonly hasPeriodPrefix?: boolean | undefined
  readonly hasScopePrefix?: boolean | undefined
}

interface Place {
  readonly company: string
  readonly branch: string
}

const PLACEHOLDER = /\{(year|month|day)\}/g
const SHORT_PLACEHOLDER = /\{(yy|month|day)\}/g
const SCOPE_PLACEHOLDER = /\{(company|branch)\}/g
const CENTURY = '20'
const PARTS = ['year', 'month', 'day']
const PATTERNS = ['\\d{4}', '0[1-9]|1[0-2]', '0[1-9]|[12]\\d|3[01]']

/**
 * Returns true if a number prefix uses `{yy}` as the placeholder for the year. In a prefix that also has `{year}`,
 * `{yy}` is plain text. Stored prefixes with both depend on that.
 */
export function hasShortYear(prefix: string): boolean {
  return prefix.includes('{yy}') && !prefix.includes('{year}')
}

/**
 * Returns true if a newly defined number prefix has placeholders for the period, such as `{year}`. In a sequence
 * without periods, `{yy}` alone is plain text and does not count as a placeholder.
 */
export function namesPeriod(prefix: string, hasPeriods: boolean): boolean {
  return prefix.search(PLACEHOLDER) >= 0 || (hasPeriods && hasShortYear(prefix))
}

/**
 * Returns the parts of a date (`year`, `month`, `day`) for which a number prefix has a placeholder, each once and in
 * that order.
 */
export function periodPartsIn(prefix: string): string[] {
  return PARTS.filter((part) => prefix.includes(`{${part}}`) || (part === 'year' && hasShortYear(prefix)))
}

/** Returns each `{company}` and `{branch}` in a number prefix. */
export function scopePartsIn(prefix: string): string[] {
  return prefix.match(SCOPE_PLACEHOLDER) ?? []
}

/** Returns the definition as one company and branch sees it, with `{company}` and `{branch}` in its prefix filled in. */
export function withScope<S extends PrefixSpec>(spec: S, place: Place): S {
  if (spec.hasScopePrefix !== true) return spec
  const prefix = spec.prefix?.replace(SCOPE_PLACEHOLDER, (_, part: keyof Place) => place[part].trim())
  return { ...spec, prefix, hasScopePrefix: false }
}

/** Returns the prefix that is printed before the numbers of a counter, with all placeholders filled in. */
export function prefixOf(spec: PrefixSpec, scope: Place & { readonly period: string }): string {
  const prefix = prefixOfPeriod(spec, scope.period)
  return spec.hasScopePrefix === true ? withScope({ prefix, hasScopePrefix: true }, scope).prefix : prefix
}

/** Returns the prefix with only the placeholders of the period, such as `{year}`, filled in. */
export function prefixOfPeriod({ prefix = '', hasPeriodPrefix }: PrefixSpec, period: string): string {
  if (hasPeriodPrefix !== true) return prefix
  const parts = period.split('-')
  return prefix.replace(placeholderOf(prefix), (_, part: string) =>
    part === 'yy' ? period.slice(2, 4) : (parts[PARTS.indexOf(part)] ?? ''),
  )
}

/**
 * Splits a printed number such as `INV/2025/00002` into the period that its prefix names and the text after the prefix.
 * Returns undefined if the sequence's prefix has no period, or if the text does not begin with that prefix.
 */
export function splitPeriodPrefix(
  spec: PrefixSpec,
  text: string,
): { readonly period: string; readonly rest: string } | undefined {
  if (spec.hasPeriodPrefix !== true) return undefined
  const { prefix = '' } = spec
  const pieces = prefix.split(placeholderOf(prefix))
  const names = pieces.filter((_, at) => at % 2 === 1)
  const source = pieces.map((piece, at) =>
    at % 2 === 1
      ? `(${piece === 'yy' ? '\\d\\d' : PATTERNS[PARTS.indexOf(piece)]})`
      : piece.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'),
  )
  const found = new RegExp(`^${source.join('')}`).exec(text)
  if (found === null) return undefined
  const period = ['yy', ...PARTS]
    .filter((part) => names.includes(part))
    .map((part) => (part === 'yy' ? CENTURY : '') + found[1 + names.indexOf(part)])
    .join('-')
  // Format the prefix again and compare it, because a placeholder that occurs twice must have the same value both
  // times.
  return prefixOfPeriod(spec, period) === found[0] ? { period, rest: text.slice(found[0].length) } : undefined
}

function placeholderOf(prefix: string): RegExp {
  return hasShortYear(prefix) ? SHORT_PLACEHOLDER : PLACEHOLDER
}
