// A prefix such as `INV/{year}/` names the period of its number. The ledger and the clients write and read it by these rules.

interface PrefixSpec {
  readonly prefix?: string | undefined
  readonly hasPeriodPrefix?: boolean | undefined
}

const PLACEHOLDER = /\{(year|month|day)\}/g
const PARTS = ['year', 'month', 'day']
const PATTERNS = ['\\d{4}', '0[1-9]|1[0-2]', '0[1-9]|[12]\\d|3[01]']

/** The parts of a period that a prefix names, each once, from `year` to `day`. */
export function periodPartsIn(prefix: string): string[] {
  return PARTS.filter((part) => prefix.includes(`{${part}}`))
}

/** What is printed before the numbers of this period. */
export function prefixOf({ prefix = '', hasPeriodPrefix }: PrefixSpec, period: string): string {
  if (hasPeriodPrefix !== true) return prefix
  const parts = period.split('-')
  return prefix.replace(PLACEHOLDER, (_, part: string) => parts[PARTS.indexOf(part)] ?? '')
}

/** The period that a text such as `INV/2025/00002` names, and what follows the prefix. Undefined: it has no such prefix. */
export function splitPeriodPrefix(
  spec: PrefixSpec,
  text: string,
): { readonly period: string; readonly rest: string } | undefined {
  if (spec.hasPeriodPrefix !== true) return undefined
  const pieces = (spec.prefix ?? '').split(PLACEHOLDER)
  const names = pieces.filter((_, at) => at % 2 === 1)
  const source = pieces.map((piece, at) =>
    at % 2 === 1 ? `(${PATTERNS[PARTS.indexOf(piece)]})` : piece.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'),
  )
  const found = new RegExp(`^${source.join('')}`).exec(text)
  if (found === null) return undefined
  const period = PARTS.filter((part) => names.includes(part))
    .map((part) => found[1 + names.indexOf(part)])
    .join('-')
  // A placeholder that is there twice must have one value.
  return prefixOf(spec, period) === found[0] ? { period, rest: text.slice(found[0].length) } : undefined
}
