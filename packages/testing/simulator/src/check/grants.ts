import type { ResultOf } from '@tranca/protocol'
import type { Step } from './checker.ts'

export type Grant = ResultOf<'license.grants'>['grants'][number]

/** More than there are. */
const limit = 1_000
const seen = new WeakMap<Step, readonly Grant[]>()

/** All grants after a step. Several checkers ask for them, and the ledger is asked once. */
export function grantsAfter(step: Step): readonly Grant[] {
  let grants = seen.get(step)
  if (grants === undefined) {
    const listed = step.ledger.query({ op: 'license.grants', limit })
    grants = listed.ok ? (listed.value as ResultOf<'license.grants'>).grants : []
    seen.set(step, grants)
  }
  return grants
}
