/**
 * Returns true if a name matches a wildcard pattern. `parts` is the pattern split at each `*`. The search never
 * backtracks.
 */
export function fitsPattern(parts: readonly string[], name: string): boolean {
  if (name === '' || !name.startsWith(parts[0]!)) return false
  let from = parts[0]!.length
  for (let at = 1; at < parts.length - 1; at++) {
    const found = name.indexOf(parts[at]!, from)
    if (found < 0) return false
    from = found + parts[at]!.length
  }
  const last = parts.at(-1)!
  return name.length - last.length >= from && name.endsWith(last)
}

/**
 * Converts an IPv4-mapped IPv6 address such as `::ffff:10.1.2.3` to plain IPv4, and returns any other host unchanged. A
 * server that listens on both IPv4 and IPv6 reports its IPv4 clients in the mapped form.
 */
export function unmapped(host: string): string {
  if (!host.includes(':')) return host
  const found = /^\[?(?:::|(?:0{1,4}:){5})ffff:(?:([\d.]{7,15})|([\da-f]{1,4}):([\da-f]{1,4}))\]?$/i.exec(
    host,
  )
  if (found === null) return host
  const words = found.slice(2).map((word) => Number.parseInt(word, 16))
  return found[1] ?? words.flatMap((word) => [word >> 8, word & 255]).join('.')
}
