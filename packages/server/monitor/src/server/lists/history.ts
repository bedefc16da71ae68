import { createHash } from 'node:crypto'
import type { ResultOf } from '@tranca/client'
import { findingTitle, type TimelineEntry } from '@tranca/health/internal'
import type { Style } from '@tranca/health/texts'
import { historyText } from '@tranca/messages'
import type { Language } from '@tranca/web'
import { Format, type Listing } from '@tranca/web/server'
import { valueStyle } from '../../texts/value-style.ts'
import { wordings } from '../wordings.ts'

export type HistoryLine = ResultOf<'history.list'>['lines'][number]

/** Says in a sentence what a line of the history tells. */
export type TellHistory = (line: HistoryLine, language: 'pt-BR' | 'en') => string

/** What was done, in the words of a language. */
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
  /** It stays the same when an incident ends. */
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

export function timelineRows(
  entries: readonly TimelineEntry[],
  { language, zone }: { readonly language: Language; readonly zone: string },
  tell: TellHistory,
): TimelineRow[] {
  const wording = wordings[language]
  const style: Style = {
    ...valueStyle(new Format(language, zone)),
    said: (sentence, problem) => (problem ? wording.problem(problem) : wording.phrase(sentence)),
  }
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
