import type { Hint, Question, Step } from './model.ts'

/**
 * The steps as a hint proposes them. Each keeps its call and gets no later return, and none that must happen is left
 * out. So an order that explains these steps also explains the history, and a wrong hint costs only time.
 */
export function narrowed<State, Action>(
  { steps }: Question<State, Action>,
  hint: Hint<Action>,
): Step<Action>[] {
  const proposed = [...hint].map(([step, { byNs, action = step.action }]) => {
    const returnNs = Math.max(step.callNs, Math.min(byNs, step.returnNs))
    return { ...step, action, returnNs }
  })
  const required = steps.filter((step) => !hint.has(step) && step.returnNs !== Number.POSITIVE_INFINITY)
  return [...proposed, ...required]
}
