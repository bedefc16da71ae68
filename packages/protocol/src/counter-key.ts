/** Everything that tells the counters of one sequence apart. */
export interface CounterScope {
  readonly company: string
  readonly branch: string
  /** Empty if the numbers never begin again. */
  readonly period: string
}

const READABLE_LENGTH_MAX = 80
const FNV_OFFSET = 0xcbf29ce484222325n
const FNV_PRIME = 0x100000001b3n

/**
 * The key of a counter in the application's table `tranca_numbers`, for example `nf/01/0101/2026#c1d4e0a96b3f7852`.
 *
 * It has at most 100 characters of `[A-Za-z0-9_./#-]`, so it needs no quoting and fits every column encoding. The first part is
 * for people. The hash tells names apart that look alike there, also in a database that ignores case. Databases store this key:
 * it must never change.
 */
export function counterKey(
  namespace: string,
  name: string,
  { company, branch, period }: CounterScope,
): string {
  const parts = [name, withoutBlankEnds(company), withoutBlankEnds(branch), period]
  const readable = parts.map(readablePart).join('/')
  let hash = FNV_OFFSET
  for (const byte of new TextEncoder().encode([namespace, ...parts].join('\0'))) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * FNV_PRIME)
  }
  return `${readable.slice(0, READABLE_LENGTH_MAX)}#${hash.toString(16).padStart(16, '0')}`
}

/** A name, company, branch or period as a {@link counterKey} shows it. */
export function readablePart(part: string): string {
  return part.replace(/[^\w.-]/g, '_')
}

/** The part of a {@link counterKey} that is for people, such as `nf/01/0101`. */
export function counterLabel(key: string): string {
  return key.replace(/\/*#\w+$/, '')
}

/** ERPs fill their fields up with blanks: `01` and `01  ` are one company. */
export function withoutBlankEnds(text: string): string {
  let from = 0
  let to = text.length
  while (from < to && text.charCodeAt(from) === 0x20) from += 1
  while (from < to && text.charCodeAt(to - 1) === 0x20) to -= 1
  return to - from === text.length ? text : text.slice(from, to)
}
