import { findingTitle, type Incident, storyOf, type TimelineEntry } from '@tranca/health/internal'
import { historyText } from '@tranca/messages'
import { printable } from '@tranca/tool'
import { foldFor } from '@tranca/tool/internal/fold'
import type { Context } from './context.ts'
import { formatDuration, formatMoment } from './durations.ts'
import { styleOf } from './findings.ts'
import type { Texts } from './texts/index.ts'

interface Row {
  readonly when: string
  readonly what: readonly string[]
  readonly by: string
  /**
   * Further lines that a terminal shows below this row of the timeline: one for each event of an incident that has
   * several.
   */
  readonly details?: readonly string[]
}

export function printTimeline(context: Context, entries: readonly TimelineEntry[]): void {
  printRows(
    context,
    entries.map((entry) => ({
      when: formatMoment(entry.atMs),
      what: partsOf(entry, context.texts),
      by: entry.by,
    })),
  )
}

/** Prints the summary of each incident, and below it the entries of an incident that has several. */
export function printIncidents(context: Context, incidents: readonly Incident[]): void {
  const { texts } = context
  const rows = incidents.map((incident): Row => {
    const { atMs, entries, isPlanned } = incident
    const { main, title, notes } = storyOf(incident, texts, styleOf(texts))
    const details = entries.map(
      (entry) => `- ${momentAfter(atMs, entry.atMs)} ${partsOf(entry, texts, atMs).join('; ')}`,
    )
    return {
      when: formatMoment(atMs),
      what: [
        title,
        ...notes,
        ...endOf(incident, texts),
        ...(isPlanned ? [texts.get('incident.planned')] : []),
      ],
      by: main.by,
      details: details.length > 1 ? details : [],
    }
  })
  printRows(context, rows)
}

/** Prints the rows of a timeline. A terminal gets each text wrapped beside its time. A pipe gets one line for each row. */
function printRows({ io, out, texts }: Context, rows: readonly Row[]): void {
  if (rows.length === 0) {
    out.table([], [])
    return
  }
  if (!io.stdout.isTTY) {
    // Do not align the rows as a table, whose columns would be as wide as the longest list of users.
    out.line((['column.when', 'column.what', 'column.by'] as const).map((key) => texts.get(key)).join('  '))
    for (const { when, what, by } of rows) out.line(printable([when, what.join('; '), by || '-'].join('  ')))
    return
  }
  for (const { when, what, by, details = [] } of rows) {
    const parts = [...what, ...(by === '' ? [] : [texts.get('say.historyBy', { by })]), ...details]
    for (const [at, part] of parts.entries()) {
      const text = foldFor(io.stdout, `${when}  ${printable(part)}`)
      out.raw(`${at === 0 ? text : text.replace(when, ' '.repeat(when.length))}\n`)
    }
  }
}

/**
 * Returns the phrases that describe one event in the cluster's timeline.
 *
 * @param startMs if the event is printed as part of an incident (a group of related events), the time at which that
 *   incident began. The event's end is then shown without its date if it is on the same day.
 */
function partsOf(entry: TimelineEntry, texts: Texts, startMs?: number): string[] {
  const { incident, namespace } = entry
  return [
    historyText(texts, { ...entry, title: findingTitle(entry, styleOf(texts)) }),
    ...(incident && namespace ? [texts.get('say.historyNamespace', { namespace })] : []),
    ...endOf(entry, texts, startMs),
  ]
}

function endOf(
  { atMs, untilMs = atMs, isLasting }: TimelineEntry | Incident,
  texts: Texts,
  startMs?: number,
): string[] {
  if (isLasting) return [texts.get('say.historyLasts')]
  if (untilMs - atMs < 1_000) return []
  const until = startMs === undefined ? formatMoment(untilMs) : momentAfter(startMs, untilMs)
  return [texts.get('say.historyUntil', { until, duration: formatDuration(untilMs - atMs) })]
}

/** Formats a moment, and leaves out its date if that is the date of `startMs`. */
function momentAfter(startMs: number, wallMs: number): string {
  const [date] = formatMoment(startMs).split(' ')
  return formatMoment(wallMs).replace(`${date} `, '')
}
