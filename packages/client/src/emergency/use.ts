import { basename } from 'node:path'
import { limits } from '@tranca/protocol'
import type { RequestOf } from '../operations.ts'
import type { Session } from '../session/session.ts'
import { type JournalLine, readLines } from './journal.ts'

type Hour = RequestOf<'license.emergencyUse'>['hours'][number]
type Wanted = Pick<Hour, 'feature' | 'product' | 'module'>

/** The time interval during which one license was held without the cluster. */
interface Span {
  readonly wanted: string
  readonly units: number
  readonly fromMs: number
  toMs: number
}

const HOUR_MS = 3_600_000
/**
 * The upper limit on the reported duration of one emergency license. A longer duration can only result from a change of
 * the wall clock.
 */
const SPAN_MAX_MS = 31 * 24 * HOUR_MS
const NAME_LENGTH_MAX = 200

/**
 * Reports the license usage in an emergency journal to the cluster, which passes it on to the vendor. If the same
 * journal is reported twice, its usage counts once.
 *
 * @param endMs the end time for licenses that the journal does not show as released: the time at which the program
 *   stopped granting licenses locally. Default: the time of the journal's last line.
 */
export async function settleUse(
  session: Pick<Session, 'request'>,
  file: string,
  endMs?: number,
): Promise<void> {
  const { spans, firstAt } = spansOf(readLines(file), endMs)
  const hours = hoursOf(spans)
  const journal = `emergency ${basename(file, '.emergency').slice(0, NAME_LENGTH_MAX)} ${firstAt}`
  for (let at = 0; at < hours.length; at += limits.emergencyHoursMax) {
    const part = hours.slice(at, at + limits.emergencyHoursMax)
    await session.request({ op: 'license.emergencyUse', journal, hours: part })
  }
}

function spansOf(lines: Iterable<JournalLine>, endMs: number | undefined) {
  const spans: Span[] = []
  const open = new Map<string, Span[]>()
  let firstAt: string | undefined
  let lastMs = 0
  for (const line of lines) {
    firstAt ??= line.at
    const atMs = Date.parse(line.at)
    if (Number.isNaN(atMs)) continue
    lastMs = atMs
    if (line.what !== 'license' && line.what !== 'returned') continue
    const { wanted, units = 1 } = line
    const key = `${line.owner} ${wanted} ${units}`
    const held = open.get(key) ?? []
    if (line.what === 'returned') {
      const span = held.pop()
      if (span !== undefined) end(span, atMs)
      if (held.length === 0) open.delete(key)
      continue
    }
    const span = { wanted, units, fromMs: atMs, toMs: atMs }
    spans.push(span)
    held.push(span)
    open.set(key, held)
  }
  for (const held of open.values()) for (const span of held) end(span, endMs ?? lastMs)
  return { spans, firstAt }
}

function end(span: Span, atMs: number): void {
  span.toMs = Math.min(Math.max(span.fromMs, atMs), span.fromMs + SPAN_MAX_MS)
}

/** Sums up the license usage by hour and by requested feature or product. Hours without usage are left out. */
function hoursOf(spans: readonly Span[]): readonly Hour[] {
  const groups = new Map<string, { wanted: string; hourMs: number; inHour: Span[] }>()
  for (const span of spans) {
    const { wanted, fromMs, toMs } = span
    for (let hourMs = Math.floor(fromMs / HOUR_MS) * HOUR_MS; hourMs <= toMs; hourMs += HOUR_MS) {
      const key = `${hourMs} ${wanted}`
      const group = groups.get(key) ?? { wanted, hourMs, inHour: [] }
      group.inHour.push(span)
      groups.set(key, group)
    }
  }
  return [...groups.values()].map(({ wanted, hourMs, inHour }) => {
    const unitMs = inHour.reduce((sum, { fromMs, toMs, units }) => {
      return sum + units * (Math.min(toMs, hourMs + HOUR_MS) - Math.max(fromMs, hourMs))
    }, 0)
    const checkouts = inHour.filter(({ fromMs }) => fromMs >= hourMs).length
    return { ...wantedOf(wanted), hourMs, unitMs, checkouts, peak: peakOf(inHour, hourMs) }
  })
}

/** Returns the largest number of license units that were in use at the same time in one hour. */
function peakOf(spans: readonly Span[], hourMs: number): number {
  const changes = spans.flatMap(({ fromMs, toMs, units }) => [
    { atMs: Math.max(fromMs, hourMs), by: units },
    { atMs: toMs, by: -units },
  ])
  // At equal times, sort check-outs before releases. So a unit that is released at the moment when another is checked
  // out counts as in use together with it.
  changes.sort((a, b) => a.atMs - b.atMs || b.by - a.by)
  let now = 0
  return changes.reduce((most, { by }) => {
    now += by
    return Math.max(most, now)
  }, 0)
}

/**
 * Parses the requested feature, product or module of a journal line. The text is JSON, except that a stored journal may
 * have a feature name without quotes.
 */
function wantedOf(text: string): Wanted {
  let value: unknown = text
  try {
    value = JSON.parse(text)
  } catch {
    // A text that is not JSON is a plain feature name, so keep it as it is.
  }
  if (typeof value === 'number') return { feature: '', product: value }
  if (typeof value === 'string') return { feature: value, product: 0 }
  const { module } = (value ?? {}) as { readonly module?: number }
  return { feature: '', product: 0, ...(typeof module === 'number' && { module }) }
}
