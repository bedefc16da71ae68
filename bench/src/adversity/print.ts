import { counted } from '@tranca/observe'
import { verdictLines } from '@tranca/testbed/print'
import { millis, table, whole } from '@tranca/testbed/text'
import type { AdversityResult } from './result.ts'

export const columns = ['phase', 's', 'a second', 'p50 ms', 'p99 ms', 'p99.9 ms', 'silence ms', 'errors']

/** The table, 80 columns wide, and what it means. */
export function adversityLines(result: AdversityResult): string[] {
  const { offered, clients, missed, skipped, verdict, ok } = result
  return [
    `${offered} tasks a second of ${clients} clients, whatever happens`,
    ...table(columns, phaseCells(result)),
    ...skipped.map(({ name, reason }) => `${name}: not done: ${reason}`),
    missed.length === 0 ? 'every aim was reached' : `${counted(missed.length, 'aim')} missed:`,
    ...missed.map((text) => `  ${text}`),
    ...verdictLines(verdict),
    ok ? 'everything was correct' : 'SOMETHING WAS WRONG',
  ]
}

export function phaseCells({ phases }: AdversityResult): string[][] {
  return phases.map(({ name, fromMs, toMs, perSecond, latency, silenceMs, errors }) => [
    name,
    whole((toMs - fromMs) / 1_000),
    whole(perSecond),
    ...[latency.p50Ms, latency.p99Ms, latency.p999Ms, silenceMs].map(millis),
    String(errors),
  ])
}
