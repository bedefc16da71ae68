import { largest, single } from '../ranges.ts'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { magnitudeOf } from './floors.ts'
import { labelOf } from './names.ts'

/**
 * A person gives each group of invoices its counter. If one group ends below what its counter is known to have used, and two groups
 * would both fit the other way round, the person is asked again. Files that lack the newest invoices can look the same.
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
