/** Whether a name fits a pattern, given as the texts between its stars. It never searches a part twice. */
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

/** A server that listens for both families reports its IPv4 clients as `::ffff:10.1.2.3`. Other hosts stay as they are. */
export function unmapped(host: string): string {
  if (!host.includes(':')) return host
  const found = /^\[?(?:::|(?:0{1,4}:){5})ffff:(?:([\d.]{7,15})|([\da-f]{1,4}):([\da-f]{1,4}))\]?$/i.exec(
    host,
  )
  if (found === null) return host
  const words = found.slice(2).map((word) => Number.parseInt(word, 16))
  return found[1] ?? words.flatMap((word) => [word >> 8, word & 255]).join('.')
}
