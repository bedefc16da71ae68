import type { NodeReport } from '@tranca/client'
import { type Assessment, isStopped } from '@tranca/health'
import { caveatOf, verdictLine, worstLine } from '@tranca/health/texts'
import { printable } from '@tranca/tool'
import type { Context } from './context.ts'
import { styleOf } from './findings.ts'
import { paragraphFor } from './numbering/wrapped.ts'
import type { Texts } from './texts/index.ts'

/** The verdict as one line. Clients choose the names in it. It is no plain all-clear above a bad finding. */
export function verdictText(assessment: Assessment, texts: Texts): string {
  const line = printable(verdictLine(assessment.verdict, styleOf(texts)))
  const caveat = caveatOf(assessment, texts.language)
  return caveat ? `${line} ${caveat}.` : line
}

/** What follows the verdict in a command that lists no findings, and names no cure itself. */
export function worstLines({ verdict, worstFinding }: Assessment, texts: Texts): string[] {
  return [
    ...(worstFinding ? [printable(worstLine(worstFinding, styleOf(texts)))] : []),
    ...(worstFinding || isStopped(verdict) ? [texts.get('say.askDoctor')] : []),
  ]
}

export function showVerdict({ io, out, texts }: Context, assessment: Assessment): void {
  const first = verdictText(assessment, texts)
  // Scripts find the cause of a stop in the first line.
  if (caveatOf(assessment, texts.language)) out.raw(paragraphFor(io.stdout, first))
  else out.line(first)
  for (const line of worstLines(assessment, texts)) out.raw(paragraphFor(io.stdout, line))
}

/** A tenant must not take the trouble of a neighbor for its own. */
export function sayIfLimited({ out }: Context, reports: readonly NodeReport[]): void {
  if (reports.some((report) => report.ok && report.status.rights?.isLimited)) out.say('say.limitedView')
}
