// Released as `@tranca/monitor/numbering`. `collectFacts` of `@tranca/health` now reads all this by itself.
import { type Admin, TrancaError } from '@tranca/client'
import type { Numbering } from '@tranca/health'
import { gapBatches, surveyNumbering } from '@tranca/health/internal'
import { type GapsDue, gapsDue, joinGapsDue } from '@tranca/health/internal/gap-filing'
import { type Counter, counterRow } from './names.ts'

/** What the rules of health need of the sequences. Undefined: the caller may not see them, or the cluster did not answer. */
export async function readNumbering(admin: Admin, nowMs: number): Promise<Numbering | undefined> {
  try {
    return await numberingOf(admin, nowMs)
  } catch (error) {
    if (error instanceof TrancaError) return undefined
    throw error
  }
}

export async function numberingOf(admin: Admin, nowMs: number) {
  const numbering = await surveyNumbering(admin, nowMs)
  return { ...numbering, counters: numbering.counters.map((one) => counterRow(one.namespace, one)) }
}

/** Reads only the gaps that a tax authority must hear of. */
export async function readGapsDue(
  admin: Admin,
  counters: readonly Counter[],
  nowMs: number,
): Promise<GapsDue> {
  const filed = counters.filter(({ mustFile }) => mustFile)
  let due = gapsDue([], nowMs)
  for await (const gaps of gapBatches(admin, filed)) due = joinGapsDue(due, gapsDue(gaps, nowMs))
  return due
}
