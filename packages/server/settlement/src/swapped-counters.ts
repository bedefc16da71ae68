import { largest, single } from '@tranca/client/internal'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { magnitudeOf } from './floors.ts'
import { labelOf } from './names.ts'

/**
 * Detects that the user may have assigned two groups of invoice files to each other's counters, and asks for
 * confirmation. The sign is that one group ends below its counter's largest known number, and that after a swap neither
 * group would. The sign is no proof, because files that lack the newest invoices can look the same.
 */
export function checkSwapped(draft: Draft, views: readonly CounterView[]): void {
  if (!draft.facts.documents?.isInvoices) return
  const listed = views
    .filter(({ values }) => values.length > 0)
    .map((view) => ({
      view,
      end: magnitudeOf(view.values.at(-1)!),
      known: magnitudeOf(largest(view.facts.last, view.rows.at(-1)?.to, view.facts.claim?.value) ?? ''),
    }))
  for (const one of listed.filter(({ end, known }) => end < known)) {
    const other = listed.find(({ end, known }) => end >= one.known && one.end >= known)
    if (other === undefined) continue
    const about = [one, other].flatMap(({ view }) => view.lines('numbers', [single(view.values.at(-1)!)]))
    if (draft.ask({ code: 'ours', about }) !== true)
      draft.refusals.push({ code: 'swapped', ...one.view.about, value: labelOf(other.view.about) })
  }
}
