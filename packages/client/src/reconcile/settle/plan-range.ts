import { successor } from '@tranca/protocol'
import type { Range } from '../compare.ts'
import { endsOf, ListedRanges } from '../listed-range.ts'
import { largest, single } from '../ranges.ts'
import type { ListPart } from '../types.ts'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { branchKeyOf, groupBy, keyOf } from './names.ts'

/**
 * Decides whether the plan concludes anything from the absence of numbers outside the range that the document list
 * covers. Invoice files and reports often hold only one month, so a person is asked if they end before the numbers in
 * use. A list that lacks only its oldest numbers needs no question, because those count as archived. After a
 * restore it does need one, because such a list may also end early, and the cluster no longer knows the later numbers.
 */
export function planRange(draft: Draft, views: readonly CounterView[]): void {
  const { documents } = draft.facts
  if (documents === undefined) return
  const counters = [...groupBy(views, ({ about }) => about.name)].flatMap(([name, siblings]) => {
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

/** Returns the range from after the counter's largest known number up to the last number that the user has entered. */
function upToAnswered({ answered, facts, values, digits }: CounterView): Range[] {
  if (answered === undefined || /^0+$/.test(answered)) return []
  const known = largest(facts.last, values.at(-1))
  if (known === undefined || known >= answered) return [single(answered)]
  return [{ from: successor(known, digits) ?? answered, to: answered }]
}

/** Returns true if the counter is held after a restore, and the list lacks its first numbers. */
function beginsLate({ facts, pile }: CounterView, parts: readonly ListPart[]): boolean {
  if (!facts.isHeld) return false
  if (facts.last === undefined) return (endsOf(pile)?.from ?? '') > facts.spec.start
  return parts.some(({ code }) => code === 'beforeList')
}
