import type { ListPart, Range } from '@tranca/client/internal'
import { endsOf, ListedRanges, largest, single } from '@tranca/client/internal'
import { successor } from '@tranca/protocol'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { branchKeyOf, keyOf } from './names.ts'

/**
 * Decides whether the correction plan compares all numbers, or only the range that the document list covers.
 *
 * Invoice files and reports often hold only one month, so the user is asked if the list ends before the last number in
 * use. A list that lacks only the oldest numbers needs no question, because their documents count as archived. After a
 * restore, such a list does need the question: it may also end early, which the cluster cannot see, because it no
 * longer knows the later numbers.
 */
export function planRange(draft: Draft, views: readonly CounterView[]): void {
  const { documents } = draft.facts
  if (documents === undefined) return
  const counters = [...Map.groupBy(views, ({ about }) => about.name)].flatMap(([name, siblings]) => {
    const given = documents.sequences.get(name)
    if (given === undefined) return []
    const piles = siblings.map(({ pile, about }) => ({ ...pile, scope: about.scope }))
    const ranges = new ListedRanges(piles, given)
    return siblings.map((view, at) => {
      const parts = ranges.partsOf(piles[at]!, absentOf(view), view.digits).map((one) => ({ ...one, name }))
      return { view, given, ranges, parts }
    })
  })
  const about = counters.flatMap(({ parts }) => parts)
  const mayBePart = counters.some(
    ({ view, given, parts }) =>
      given.to === undefined &&
      (parts.some(({ code }) => code === 'afterList') ||
        (given.from === undefined && beginsLate(view, parts))),
  )
  const isAsked = draft.answerTo('range') !== undefined || (documents.mayBePart === true && mayBePart)
  const isListed = isAsked && draft.ask({ code: 'range', about, isOptional: true }) === true
  for (const { view, given, ranges, parts } of counters) {
    const { scope } = view.about
    if (isListed) {
      draft.ranges.set(keyOf(view.about), ranges.rangeOf(scope))
      draft.spans.set(branchKeyOf(view.about), ranges.spanOf(scope))
      draft.notes.push(...parts)
    } else if (given.to !== undefined) {
      const { from = '', to } = given
      draft.ranges.set(keyOf(view.about), { from, to })
      draft.spans.set(branchKeyOf(view.about), {
        from: `${scope.period}/${from}`,
        to: `${scope.period}/${to}`,
      })
    }
  }
  if (isListed) draft.notes.push({ code: 'onlyListed' })
}

/** Returns the numbers that are or may be in use, and that the document list lacks. */
function absentOf(view: CounterView) {
  const { rows, unknown } = view
  return [...view.faults('lost'), ...view.notInList([...rows, ...unknown, ...upToAnswered(view)])]
}

/**
 * Returns the numbers that only the user says were used. For example, if the cluster and the document list know numbers
 * up to 10, and the user has entered 13 as the last one used, returns 11 to 13. If no number is known, or the entered
 * one is not larger, returns only the entered number.
 */
function upToAnswered({ answered, facts, values, digits }: CounterView): Range[] {
  if (answered === undefined || /^0+$/.test(answered)) return []
  const known = largest(facts.last, values.at(-1))
  if (known === undefined || known >= answered) return [single(answered)]
  return [{ from: successor(known, digits) ?? answered, to: answered }]
}

/**
 * Returns true if the counter is held (it issues no numbers after a restore until it is checked), and the ERP's
 * document list lacks the counter's first numbers.
 */
function beginsLate({ facts, pile }: CounterView, parts: readonly ListPart[]): boolean {
  if (!facts.isHeld) return false
  if (facts.last === undefined) return (endsOf(pile)?.from ?? '') > facts.spec.start
  return parts.some(({ code }) => code === 'beforeList')
}
