import { findingTitle, type TimelineEntry } from '@tranca/health/internal'
import { historyText } from '@tranca/messages'
import { printable } from '@tranca/tool'
import { foldFor } from '@tranca/tool/internal/fold'
import type { Context } from './context.ts'
import { formatDuration, formatMoment } from './durations.ts'
import { styleOf } from './findings.ts'
import type { Texts } from './texts/index.ts'

/** A terminal gets the text wrapped beside its time. A pipe gets one line for each entry. */
export function printTimeline({ io, out, texts }: Context, entries: readonly TimelineEntry[]): void {
  if (entries.length === 0) {
    out.table([], [])
    return
  }
  const style = styleOf(texts)
  const rows = entries.map((entry) => ({
    when: formatMoment(entry.atMs),
    what: [
      historyText(texts, { ...entry, title: findingTitle(entry, style) }),
      ...(entry.incident && entry.namespace
        ? [texts.get('say.historyNamespace', { namespace: entry.namespace })]
        : []),
      ...endOf(entry, texts),
    ],
    by: entry.by,
  }))
  if (!io.stdout.isTTY) {
    // Columns would be as wide as the longest list of users.
    out.line((['column.when', 'column.what', 'column.by'] as const).map((key) => texts.get(key)).join('  '))
    for (const { when, what, by } of rows) out.line(printable([when, what.join('; '), by || '-'].join('  ')))
    return
  }
  for (const { when, what, by } of rows) {
    const parts = by === '' ? what : [...what, texts.get('say.historyBy', { by })]
    for (const [at, part] of parts.entries()) {
      const text = foldFor(io.stdout, `${when}  ${printable(part)}`)
      out.raw(`${at === 0 ? text : text.replace(when, ' '.repeat(when.length))}\n`)
    }
  }
}

function endOf({ atMs, untilMs = atMs, isLasting }: TimelineEntry, texts: Texts): string[] {
  if (isLasting) return [texts.get('say.historyLasts')]
  if (untilMs - atMs < 1_000) return []
  return [
    texts.get('say.historyUntil', { until: formatMoment(untilMs), duration: formatDuration(untilMs - atMs) }),
  ]
}
