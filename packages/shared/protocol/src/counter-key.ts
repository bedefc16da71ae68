/** The company, branch and period that identify one counter among the counters of a sequence. */
export interface CounterScope {
  readonly company: string
  readonly branch: string
  /** The year, month or day to which the counter belongs. Empty if the sequence never restarts its numbers. */
  readonly period: string
}

const READABLE_LENGTH_MAX = 80
const FNV_OFFSET = 0xcbf29ce484222325n
const FNV_PRIME = 0x100000001b3n

/**
 * Returns the key of a counter in the application's table `tranca_numbers`, for example
 * `nf/01/0101/2026#c1d4e0a96b3f7852`.
 *
 * The key has at most 100 characters of `[A-Za-z0-9_./#-]`, so it needs no quoting and fits every column encoding. The
 * part before `#` is for people to read. The hash after `#` distinguishes counters whose readable parts are equal, also
 * in a database that ignores case. Databases store these keys, so the format must never change.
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

/**
 * Returns a sequence name, company, branch or period as it appears in a {@link counterKey}: special characters become
 * `_`.
 */
export function readablePart(part: string): string {
  return part.replace(/[^\w.-]/g, '_')
}

/** Returns the human-readable part of a {@link counterKey}, without the hash. An example is `nf/01/0101`. */
export function counterLabel(key: string): string {
  return key.replace(/\/*#\w+$/, '')
}

/**
 * Removes spaces from both ends of a text. ERPs pad their fields with spaces, so a company `01` must be the same
 * company with or without padding.
 */
export function withoutBlankEnds(text: string): string {
  let from = 0
  let to = text.length
  while (from < to && text.charCodeAt(from) === 0x20) from += 1
  while (from < to && text.charCodeAt(to - 1) === 0x20) to -= 1
  return to - from === text.length ? text : text.slice(from, to)
}
