import { createHash } from 'node:crypto'
import type { ResultOf } from '@tranca/client'
import { findingTitle, type Incident, storyOf, type TimelineEntry } from '@tranca/health/internal'
import type { Style } from '@tranca/health/texts'
import { historyText } from '@tranca/messages'
import type { Language } from '@tranca/web'
import { Format, type Listing } from '@tranca/web/server'
import { valueStyle } from '../../texts/value-style.ts'
import { wordings } from '../wordings.ts'

export type HistoryLine = ResultOf<'history.list'>['lines'][number]

/** A function that describes a line of the history in one sentence. */
export type TellHistory = (line: HistoryLine, language: 'pt-BR' | 'en') => string

/** A line of the history, with its description in the reader's language. */
export interface DescribedLine extends HistoryLine {
  readonly what: string
}

export const historyLines: Listing<DescribedLine> = {
  key: ({ id }) => id,
  sort: '-at',
  columns: {
    at: { of: ({ atMs }) => atMs, kind: 'time' },
    what: { of: ({ what }) => what, also: ({ kind }) => kind },
    by: { of: ({ by }) => by },
    kind: { of: ({ kind }) => kind },
    reason: { of: ({ reason }) => reason },
  },
}

export interface TimelineRow extends TimelineEntry {
  readonly what: string
  /** The key of the row. It stays the same when an incident ends. */
  readonly key: string
}

export const timeline: Listing<TimelineRow> = {
  key: ({ key }) => key,
  sort: '-at',
  keepsOrder: true,
  columns: {
    ...historyLines.columns,
    until: { of: ({ untilMs }) => untilMs, kind: 'time' },
    namespace: { of: ({ namespace }) => namespace },
  },
}

/**
 * One incident (a group of related history entries) as a row of the history table. The inherited fields come from the
 * incident and its main entry, except `what`, which joins `title` and `notes`.
 */
export interface IncidentRow extends TimelineRow {
  readonly title: string
  readonly notes: readonly string[]
  readonly isPlanned?: true
  readonly entries: readonly TimelineRow[]
}

interface Reader {
  readonly language: Language
  readonly zone: string
}

export function incidentRows(
  incidents: readonly Incident[],
  reader: Reader,
  tell: TellHistory,
): IncidentRow[] {
  const style = styleOf(reader)
  return incidents.map((incident) => {
    const { main, title, notes } = storyOf(incident, wordings[reader.language], style)
    const { untilMs: _untilMs, isLasting: _isLasting, ...fields } = main
    const entries = rowsOf(incident.entries, style, tell)
    const what = [title, ...notes].join('; ')
    return { ...fields, ...incident, key: entries[0]!.key, what, title, notes, entries }
  })
}

/**
 * Returns true if the monitor's first page should list an incident. Planned incidents are left out. So are warnings
 * that still last, because that page already shows a card for each of them.
 */
export function isNews({ isPlanned, isLasting, severity, entries }: Incident): boolean {
  const hasCard = isLasting && severity === 'warn' && entries.every(({ kind }) => kind.startsWith('finding.'))
  return !isPlanned && !hasCard
}

export function timelineRows(
  entries: readonly TimelineEntry[],
  reader: Reader,
  tell: TellHistory,
): TimelineRow[] {
  return rowsOf(entries, styleOf(reader), tell)
}

function styleOf({ language, zone }: Reader): Style {
  const wording = wordings[language]
  return {
    ...valueStyle(new Format(language, zone)),
    said: (sentence, problem) => (problem ? wording.problem(problem) : wording.phrase(sentence)),
  }
}

function rowsOf(entries: readonly TimelineEntry[], style: Style, tell: TellHistory): TimelineRow[] {
  const { language } = style
  const wording = wordings[language]
  return entries.map((entry) => {
    const { id, atMs, incident } = entry
    const title = findingTitle(entry, style)
    const key =
      incident === undefined
        ? String(id)
        : createHash('sha256').update(`${atMs} ${incident}`).digest('hex').slice(0, 12)
    return {
      ...entry,
      key,
      what: title === undefined ? tell(entry, language) : historyText(wording, { ...entry, title }),
    }
  })
}
