import type { Range } from '@tranca/client/internal'
import { overlap, without } from '@tranca/client/internal'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import type { Move } from './plan-last.ts'
import { reportUnresolved } from './unresolved.ts'

// This file plans the corrections for numbers that the ERP lists without an authorized invoice, such as voided or
// rejected ones. The table in the client's `reconcile/states.ts` gives the meaning of each state.

/**
 * Returns the numbers that the cluster would issue again, but that must become gaps because the ERP may still send an
 * invoice with them. This always applies to an invoice that the tax authority has not answered. It applies to a
 * rejected invoice only after a restore: its number may normally be reused, but the restored cluster may have forgotten
 * that it has already issued the number again.
 */
export function freeToDeclare({ facts: { evidence } }: Draft, view: CounterView): Range[] {
  const { runs, isHeld } = view.facts
  const isRestored = isHeld || evidence.isClosed
  const unsent = view.numbersWith(
    ({ finding, ifFree }) =>
      finding !== 'voided' && (ifFree === 'gap' || (isRestored && ifFree === 'reissued')),
  )
  return overlap(
    unsent,
    runs.filter(({ state }) => state === 'free'),
    view.digits,
  )
}

/** Returns the numbers of rejected or unanswered invoices that a gap record marks as used. */
export function wronglyUsed(view: CounterView): Range[] {
  return [...view.faults('rejected'), ...view.faults('unanswered')].filter(({ gap }) => gap !== undefined)
}

/**
 * Plans the steps that record the numbers which the tax authority has voided as gaps. These steps must come after the
 * step that advances the counter's last number.
 */
export function planVoided(draft: Draft, view: CounterView, { skipped }: Move): void {
  const { facts, digits } = view
  if (facts.spec.kind === 'fast') return
  const reached = facts.last === undefined ? skipped : [{ from: '', to: facts.last }, ...skipped]
  for (const fault of view.faults('voided')) {
    const { protocol } = fault
    const ranges = overlap([fault], reached, digits)
    const code = protocol === undefined ? 'voidedFiled' : 'voidedAccepted'
    for (const line of view.lines(code, ranges))
      draft.steps.push({ ...line, ...(protocol !== undefined && { protocol }) })
  }
}

/** Reports the numbers that only a person can settle with the tax authority. */
export function reportUnsent(draft: Draft, view: CounterView): void {
  const planned = [...freeToDeclare(draft, view), ...wronglyUsed(view)]
  for (const kind of ['rejected', 'unanswered'] as const)
    reportUnresolved(draft, view, kind, without(view.faults(kind), planned, view.digits))
  for (const kind of ['contingency', 'conflict'] as const)
    reportUnresolved(draft, view, kind, view.faults(kind))
}
