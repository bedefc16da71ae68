import type { Hint, Proposal, Step } from '../model.ts'
import type { SequenceAction } from './sequence-action.ts'

type SequenceStep = Step<SequenceAction>

const NEVER = Number.POSITIVE_INFINITY

/** A step that needs the counter at `at`, or moves it there. */
interface Mark {
  readonly step: SequenceStep
  readonly at: bigint
}

/** At one number, the counter is raised first, then read, and then the number is drawn. */
const TURN = { raise: 0, get: 1, next: 2, reserve: 2 } as const

/**
 * Proposes an order from the numbers themselves. A counter only grows, so a number was first drawn before any larger one
 * was answered. A number that no answered call can have drawn by then goes to the oldest reservation without an answer.
 * Without this hint, the search tries every way to deal the open numbers out to those reservations.
 *
 * @param starts the numbers that the counter may jump to without a step
 */
export function sequenceHint(
  steps: readonly SequenceStep[],
  starts: readonly bigint[],
): Hint<SequenceAction> {
  const marks = marksOf(steps)
  const deadlines = deadlinesOf(marks)
  // The oldest is the last.
  const unseen = steps
    .filter(({ action }) => action.verb === 'reserve' && action.value === undefined)
    .sort((a, b) => b.callNs - a.callNs)
  const hint = new Map<SequenceStep, Proposal<SequenceAction>>()
  let counter = 1n
  const drawUnseen = (until: bigint, byNs: number): void => {
    for (; counter < until; counter++) {
      const step = unseen.at(-1)
      if (step?.action.verb !== 'reserve' || step.callNs > byNs) return
      unseen.pop()
      hint.set(step, { byNs, action: { ...step.action, value: counter } })
    }
  }
  for (const [index, { step, at }] of marks.entries()) {
    const { action } = step
    const byNs = deadlines[index]!
    const isInTime = step.callNs <= byNs
    if (action.verb === 'raise') {
      if (!isInTime || at <= counter || byNs === NEVER) continue
      hint.set(step, { byNs })
      counter = at
    } else if (action.verb === 'get') drawUnseen(at, byNs)
    else if (at >= counter) {
      if (!starts.includes(at)) drawUnseen(at, byNs)
      counter = at
      if (isInTime) hint.set(step, { byNs })
      else drawUnseen(at + 1n, byNs)
      counter = at + (action.verb === 'next' ? action.count : 1n)
    }
  }
  // The search still chooses among the other steps that may happen, such as the ends of crashed sessions.
  for (const step of steps) {
    const { verb } = step.action
    if (step.returnNs === NEVER && verb !== 'reserve' && verb !== 'raise') hint.set(step, { byNs: NEVER })
  }
  return hint
}

/** In the order of the counter. Of the draws of one number, the one that was answered first comes first. */
function marksOf(steps: readonly SequenceStep[]): Mark[] {
  const marks = steps.flatMap((step) => {
    const { action } = step
    if ('isDone' in action) return []
    const at = 'next' in action ? action.next : action.value
    const isCertain = step.returnNs !== NEVER
    if (at === undefined || !(isCertain || action.verb === 'raise')) return []
    return { step, at, turn: TURN[action.verb] }
  })
  return marks.sort(
    (a, b) => Number(a.at - b.at) || a.turn - b.turn || a.step.returnNs - b.step.returnNs || 0,
  )
}

/** For each mark, the earliest answer to it or to a later one. */
function deadlinesOf(marks: readonly Mark[]): number[] {
  let earliestNs = NEVER
  return marks
    .toReversed()
    .map(({ step }) => {
      earliestNs = Math.min(earliestNs, step.returnNs)
      return earliestNs
    })
    .reverse()
}
