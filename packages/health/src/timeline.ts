import type { Admin, ResultOf } from '@tranca/client'
import { pagesOf } from '@tranca/client/internal'
import { isMemberChurn } from '@tranca/messages'
import type { FindingCode } from './finding.ts'
import { parseDetail } from './finding-detail.ts'
import { describe, type Style } from './texts/index.ts'

type Page = ResultOf<'history.list'>
type Line = Page['lines'][number]

/** More equal starts or elections than this, each soon after the last, are one entry. */
const REPEATED = { count: 5, withinMs: 600_000 }

/** A client gives up its session in an outage of this length. The cluster learns of it only afterwards, when the session expires. */
const LOSS = { outageMs: 5_000, noticedMs: 120_000 }

/** One line of the history, or one incident from its beginning (`atMs`) to its end (`untilMs`). */
export interface TimelineEntry extends Line {
  /** Absent: it is no fault. */
  readonly severity?: 'warn' | 'bad'
  readonly isLasting?: true
}

export interface TimelineRange {
  readonly fromMs?: number | undefined
  readonly toMs?: number | undefined
  readonly onlyFaults?: boolean | undefined
}

/** The history as one page, the latest line first. */
export async function readHistory(admin: Admin, linesMax = Number.POSITIVE_INFINITY): Promise<Page> {
  let all: Page | undefined
  for await (const page of pagesOf(admin, { op: 'history.list', timeline: true })) {
    all = { ...page, open: (all ?? page).open ?? [], lines: [...(all?.lines ?? []), ...page.lines] }
    if (all.lines.length >= linesMax) break
  }
  return all!
}

/** The latest first. */
export function timelineOf({ lines, open = [] }: Page, range: TimelineRange = {}): TimelineEntry[] {
  const { fromMs = Number.NEGATIVE_INFINITY, toMs = Number.POSITIVE_INFINITY, onlyFaults } = range
  const isWithin = (ms: number): boolean => fromMs <= ms && ms < toMs
  const firstStarts = firstStartsOf(lines)
  const outages = [...open, ...lines].filter(({ kind }) => kind === 'service.interrupted')
  const silences = [...open, ...lines].filter(({ kind }) => kind === 'sessions.silent')
  const restores = lines.filter(({ kind }) => kind === 'cluster.restored')
  const entries = [...open, ...lines]
    // The last line of an incident also has its beginning.
    .filter(({ incident, kind }) => incident === undefined || !kind.endsWith('.began'))
    .filter((line) => !repeatsSilence(line, silences))
    .map((line): TimelineEntry => (firstStarts.has(line) ? line : entryOf(withDrainTimes(line, lines))))
    .map((entry) => withOutage(withRestore(entry, restores), outages))
    .map((entry): TimelineEntry => (standsForOutage(entry, outages) ? { ...entry, severity: 'bad' } : entry))
    .filter(({ atMs, kind, severity, isLasting, untilMs = isLasting ? Number.POSITIVE_INFINITY : atMs }) => {
      if (onlyFaults && severity === undefined) return false
      // A warning that only stood all the time is nothing that happened.
      if (kind.startsWith('finding.') && severity === 'warn') return isWithin(atMs) || isWithin(untilMs)
      return atMs < toMs && untilMs >= fromMs
    })
  return folded(entries).sort((a, b) => b.atMs - a.atMs)
}

/** What the finding of this line said; undefined if it has none, or one that this version does not know. */
export function findingTitle({ name, detail }: Line, style: Style): string | undefined {
  const { values, ...more } = parseDetail(name, detail)
  return values && describe({ ...more, code: name as FindingCode, values }, style).title
}

/** They are no faults. Only a history that lacks no line tells them from restarts. */
function firstStartsOf(lines: readonly Line[]): ReadonlySet<Line> {
  const starts = lines[0]?.id === lines.length ? lines.filter(({ kind }) => kind === 'member.started') : []
  return new Set(new Map(starts.map((line) => [line.name, line])).values())
}

/** The line of the silent sessions has the exact times, and the users. */
function repeatsSilence({ kind, name, sinceMs: foundMs = 0 }: Line, silences: readonly Line[]): boolean {
  return (
    kind === 'finding.ended' &&
    name === 'clientsCutOff' &&
    silences.some(({ sinceMs = 0, untilMs = foundMs }) => sinceMs <= foundMs && foundMs <= untilMs)
  )
}

/** A finding is noticed only at the next check. A drain has lines with the exact times. */
function withDrainTimes(line: Line, lines: readonly Line[]): Line {
  if (line.kind !== 'finding.ended' || line.name !== 'drained') return line
  const { sinceMs = line.atMs, untilMs = Number.POSITIVE_INFINITY } = line
  const steps = lines.filter(({ kind, name }) => name === line.value && /^member\.(un)?drained$/.test(kind))
  const first = steps.find(({ kind, atMs }) => kind === 'member.drained' && atMs <= sinceMs)
  const last = steps.find(({ atMs }) => atMs <= untilMs)
  return {
    ...line,
    ...(first && { sinceMs: first.atMs }),
    ...(last?.kind === 'member.undrained' && { untilMs: last.atMs }),
  }
}

/** A restore is itself a write, so the outage before it seems to begin there. The restored data does not show its real beginning. */
function withRestore(entry: TimelineEntry, restores: readonly Line[]): TimelineEntry {
  const isCutShort =
    entry.kind === 'service.interrupted' && restores.some(({ atMs }) => atMs === entry.sinceMs)
  return isCutShort ? { ...entry, reason: 'restored' } : entry
}

/** Sessions that are found lost just after an outage may have been lost from its beginning. */
function withOutage(entry: TimelineEntry, outages: readonly Line[]): TimelineEntry {
  if (entry.kind !== 'sessions.lost') return entry
  const outage = outages.find(
    ({ sinceMs = 0, untilMs = 0 }) =>
      untilMs - sinceMs >= LOSS.outageMs && untilMs <= entry.atMs && entry.atMs - untilMs < LOSS.noticedMs,
  )
  return outage ? { ...entry, kind: 'sessions.interrupted', atMs: outage.sinceMs! } : entry
}

/** Below feature level 8, as during an upgrade, an outage has no line of its own. The election that ended it tells of it. */
function standsForOutage({ kind, reason, atMs, value }: Line, outages: readonly Line[]): boolean {
  return (
    kind === 'leader.changed' &&
    reason === 'noMajority' &&
    !outages.some(({ sinceMs = 0, untilMs = atMs }) => sinceMs <= atMs && atMs - Number(value) <= untilMs)
  )
}

function entryOf(line: Line): TimelineEntry {
  const severity = severityOf(line)
  const entry = { ...line, ...(severity && { severity }) }
  if (line.incident === undefined) return entry
  const atMs = line.sinceMs ?? line.atMs
  if (line.untilMs !== undefined) return { ...entry, atMs }
  return { ...entry, atMs, kind: line.kind.replace(/ended$/, 'began'), isLasting: true }
}

function severityOf({ kind, reason, incident }: Line): TimelineEntry['severity'] {
  if (kind.startsWith('finding.')) return reason === 'bad' ? 'bad' : 'warn'
  if (kind.startsWith('absence.')) return 'warn'
  if (incident !== undefined || kind === 'cluster.setBack' || kind === 'sequences.held') return 'bad'
  const isFault =
    kind.startsWith('cluster.') ||
    (kind === 'member.started' && reason !== 'new') ||
    (kind === 'leader.changed' && reason === 'silent') ||
    (kind === 'leader.handedOver' && ['hardlock', 'address', 'disk'].includes(reason))
  return isFault ? 'warn' : undefined
}

function folded(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const runs = new Map<string, TimelineEntry[]>()
  const runOf = new Map<TimelineEntry, TimelineEntry[]>()
  for (const entry of entries.filter(isMemberChurn)) {
    const key = [entry.kind, entry.reason, entry.name].join(' ')
    const later = runs.get(key)
    const run = later && later.at(-1)!.atMs - entry.atMs < REPEATED.withinMs ? later : []
    run.push(entry)
    runs.set(key, run)
    runOf.set(entry, run)
  }
  return entries.flatMap((entry) => {
    const run = runOf.get(entry) ?? []
    if (run.length <= REPEATED.count) return [entry]
    return entry === run.at(-1) ? [{ ...entry, untilMs: run[0]!.atMs, count: run.length }] : []
  })
}
