import type { Admin, ResultOf } from '@tranca/client'
import { pagesOf } from '@tranca/client/internal'
import { isMemberChurn } from '@tranca/messages'
import type { FindingCode } from './finding.ts'
import { parseDetail } from './finding-detail.ts'
import { pastTitleOf, type Style } from './texts/index.ts'
import { withoutAdvice } from './without-advice.ts'

type Page = ResultOf<'history.list'>
type Line = Page['lines'][number]

/**
 * The threshold for merging repeated member starts or elections into one timeline entry: more than `count` equal
 * events, each less than `withinMs` after the previous one.
 */
const REPEATED = { count: 5, withinMs: 600_000 }

/**
 * The limits for attributing lost sessions to an outage. A client may give up its session in an outage of at least
 * `outageMs`. The cluster detects that only when the session expires, up to `noticedMs` after the outage.
 */
const LOSS = { outageMs: 5_000, noticedMs: 120_000 }

/**
 * An entry of the cluster's timeline: one line of the history, or one incident from its beginning (`atMs`) to its end
 * (`untilMs`).
 */
export interface TimelineEntry extends Line {
  /** The severity of the timeline entry. Undefined if the entry is not a fault. */
  readonly severity?: 'warn' | 'bad'
  readonly isLasting?: true
}

export interface TimelineRange {
  readonly fromMs?: number | undefined
  readonly toMs?: number | undefined
  readonly onlyFaults?: boolean | undefined
}

/**
 * Reads the cluster's history, and merges its pages into one, with the latest line first. Stops after the page that
 * reaches `linesMax` lines.
 */
export async function readHistory(admin: Admin, linesMax = Number.POSITIVE_INFINITY): Promise<Page> {
  let all: Page | undefined
  for await (const page of pagesOf(admin, { op: 'history.list', timeline: true })) {
    all = { ...page, open: (all ?? page).open ?? [], lines: [...(all?.lines ?? []), ...page.lines] }
    if (all.lines.length >= linesMax) break
  }
  return all!
}

/** Builds the timeline of events and incidents from the cluster's history, with the latest entry first. */
export function timelineOf({ lines, open = [] }: Page, range: TimelineRange = {}): TimelineEntry[] {
  const firstStarts = firstStartsOf(lines)
  const outages = [...open, ...lines].filter(({ kind }) => kind === 'service.interrupted')
  const silences = [...open, ...lines].filter(({ kind }) => kind === 'sessions.silent')
  const restores = lines.filter(({ kind }) => kind === 'cluster.restored')
  const entries = [...open, ...lines]
    // Drop the history line that opens an incident, because the incident's last line also has its start time.
    .filter(({ incident, kind }) => incident === undefined || !kind.endsWith('.began'))
    .filter((line) => !repeatsSilence(line, silences))
    .map((line): TimelineEntry => (firstStarts.has(line) ? line : entryOf(withDrainTimes(line, lines))))
    .map((entry) => withOutage(withRestore(entry, restores), outages))
    .map((entry): TimelineEntry => (representsOutage(entry, outages) ? { ...entry, severity: 'bad' } : entry))
  const shown = withoutEqualReports(entries).filter(
    (entry) => (!range.onlyFaults || entry.severity !== undefined) && isInRange(entry, range),
  )
  return mergeRepeats(shown).sort((a, b) => b.atMs - a.atMs)
}

export function isInRange(entry: TimelineEntry, range: TimelineRange): boolean {
  const { fromMs = Number.NEGATIVE_INFINITY, toMs = Number.POSITIVE_INFINITY } = range
  const { atMs, kind, severity } = entry
  const isWithin = (ms: number): boolean => fromMs <= ms && ms < toMs
  // Include a health warning only if it began or ended within `range`. A warning that was active during the whole range
  // is left out, because nothing about it changed in that time.
  if (kind.startsWith('finding.') && severity === 'warn') return isWithin(atMs) || isWithin(endOf(entry))
  return atMs < toMs && endOf(entry) >= fromMs
}

/** Returns the time at which a timeline entry ended, or infinity if it still lasts. */
export function endOf({ atMs, untilMs = atMs, isLasting }: TimelineEntry): number {
  return isLasting ? Number.POSITIVE_INFINITY : untilMs
}

/**
 * Returns the title of the health finding that a history line records, without any advice. Returns undefined if the line
 * has no finding, or one whose code this release does not know.
 */
export function findingTitle({ name, detail, atMs, sinceMs = atMs }: Line, style: Style): string | undefined {
  const { values, ...more } = parseDetail(name, detail)
  if (values === undefined) return undefined
  // A line that 0.6.0 has written lacks `seenMs`, and mostly has the values from the beginning of its finding.
  const seenMs = Number(values.seenMs ?? sinceMs)
  return pastTitleOf({ ...more, code: name as FindingCode, values }, seenMs, withoutAdvice(style))
}

/**
 * Merges history entries in which several members have reported the same problem at the same time. Two reports count as
 * the same if they name the same members and have the same text.
 */
function withoutEqualReports(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const kept: TimelineEntry[] = []
  const placeByText = new Map<string, number>()
  // `isReport` selects the problems that a member reports about itself. The loop below visits the reports that end last
  // first, so merging a report into an entry of `kept` can change only that entry's start time, not its end.
  const isReport = ({ kind, name }: Line) =>
    kind.startsWith('finding.') && ['complaint', 'warning'].includes(name)
  for (const entry of entries.filter(isReport).sort((a, b) => endOf(b) - endOf(a) || 0)) {
    const { values } = parseDetail(entry.name, entry.detail)
    const text = JSON.stringify(values ? [entry.name, values.names, values.reason] : entry.incident)
    const place = placeByText.get(text) ?? -1
    const later = kept[place]
    if (later === undefined || endOf(entry) < later.atMs) placeByText.set(text, kept.push(entry) - 1)
    else if (entry.atMs < later.atMs) kept[place] = { ...later, atMs: entry.atMs, sinceMs: entry.atMs }
  }
  return [...entries.filter((entry) => !isReport(entry)), ...kept]
}

/**
 * Returns the history lines of each member's very first start, which is not a fault. Returns an empty set if the
 * history is incomplete, because a first start then cannot be distinguished from a restart.
 */
function firstStartsOf(lines: readonly Line[]): ReadonlySet<Line> {
  const starts = lines[0]?.id === lines.length ? lines.filter(({ kind }) => kind === 'member.started') : []
  return new Set(new Map(starts.map((line) => [line.name, line])).values())
}

/**
 * Returns true if the history line records a `clientsCutOff` finding that a `sessions.silent` incident already covers.
 * The incident is preferred, because it has the exact times and the users.
 */
function repeatsSilence({ kind, name, sinceMs: foundMs = 0 }: Line, silences: readonly Line[]): boolean {
  return (
    kind === 'finding.ended' &&
    name === 'clientsCutOff' &&
    silences.some(({ sinceMs = 0, untilMs = foundMs }) => sinceMs <= foundMs && foundMs <= untilMs)
  )
}

/**
 * Corrects the start and end times of a `drained` finding, using the history lines of the drain and the undrain. These
 * lines have the exact times, whereas a finding is detected only at the next health check.
 */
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

/**
 * Sets the reason `restored` on an outage that appears to begin at a restore. A restore is itself a write, so the
 * outage before it seems to begin at that moment. The restored data does not show when the outage really began.
 */
function withRestore(entry: TimelineEntry, restores: readonly Line[]): TimelineEntry {
  const isCutShort =
    entry.kind === 'service.interrupted' && restores.some(({ atMs }) => atMs === entry.sinceMs)
  return isCutShort ? { ...entry, reason: 'restored' } : entry
}

/**
 * Moves an entry about lost sessions to the start of an outage that ended shortly before it. The sessions may have been
 * lost from that moment, although the cluster detected the loss later.
 */
function withOutage(entry: TimelineEntry, outages: readonly Line[]): TimelineEntry {
  if (entry.kind !== 'sessions.lost') return entry
  const outage = outages.find(
    ({ sinceMs = 0, untilMs = 0 }) =>
      untilMs - sinceMs >= LOSS.outageMs && untilMs <= entry.atMs && entry.atMs - untilMs < LOSS.noticedMs,
  )
  return outage ? { ...entry, kind: 'sessions.interrupted', atMs: outage.sinceMs! } : entry
}

/**
 * Returns true if the history line is an election that ended an outage which has no line of its own. A stored history can
 * have such outages. The election then represents the outage in the timeline.
 */
function representsOutage({ kind, reason, atMs, value }: Line, outages: readonly Line[]): boolean {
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

function mergeRepeats(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const runs = new Map<string, TimelineEntry[]>()
  const runOf = new Map<TimelineEntry, TimelineEntry[]>()
  for (const entry of entries.filter(isMemberChurn)) {
    const key = [entry.kind, entry.reason, entry.name].join(' ')
    const later = runs.get(key)
    const run = later && isRepeatOf(later.at(-1)!, entry) ? later : []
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

function isRepeatOf(later: TimelineEntry, earlier: TimelineEntry): boolean {
  // The `value` of a start is the member's version. An upgrade or a downgrade must stay visible.
  const hasOtherVersion = later.kind === 'member.started' && later.value !== earlier.value
  return !hasOtherVersion && later.atMs - earlier.atMs < REPEATED.withinMs
}
