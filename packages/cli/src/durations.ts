import { complaint } from './errors.ts'

export { formatDuration, formatMoment } from '@tranca/messages'

const units: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }

/** Parses a duration such as `250ms`, `30s`, `1.5m` or `2h` into milliseconds. A plain number means seconds. */
export function parseDuration(text: string): number {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(text.trim())
  if (!match) throw complaint('notDuration', { text })
  return Math.round(Number(match[1]) * units[match[2] ?? 's']!)
}
