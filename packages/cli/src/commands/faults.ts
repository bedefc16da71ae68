import type { Facts } from '@tranca/health'
import { cutLines, hungVoters } from '@tranca/health/internal'
import type { Context } from '../context.ts'

/** The faults of members that still answer: broken connections between them, and disks that hang. */
export interface Faults {
  readonly cutLines?: readonly { readonly from: string; readonly to: string }[]
  readonly hungDisks?: readonly string[]
}

export function faultsOf(facts: Pick<Facts, 'best' | 'isLed' | 'patients'>): Faults {
  const cuts = cutLines(facts).map(({ ends: [from, to] }) => ({ from: from.name, to: to.name }))
  const hungDisks = hungVoters(facts.best)
  return { ...(cuts.length > 0 && { cutLines: cuts }), ...(hungDisks.length > 0 && { hungDisks }) }
}

export function faultLines({ texts }: Pick<Context, 'texts'>, faults: Faults): string[] {
  return [
    ...(faults.cutLines ?? []).map((ends) => texts.get('say.lineCut', ends)),
    ...(faults.hungDisks ?? []).map((name) => texts.get('say.diskHangs', { name })),
  ]
}
