import type { NodeReport } from '@tranca/client'
import { isStopped, type Severity, type Verdict } from '@tranca/health'
import { needsPersonText, verdictLine } from '@tranca/health/texts'
import { printable } from '@tranca/tool'
import type { Context } from './context.ts'
import { formatMoment } from './durations.ts'
import type { Texts } from './texts/index.ts'

/** The verdict as one line. Clients choose the names in it. It is no plain all-clear above a bad finding. */
export function verdictText(
  verdict: Verdict,
  { language }: Texts,
  findings: readonly { readonly severity: Severity }[] = [],
): string {
  const line = printable(verdictLine(verdict, { language, moment: formatMoment }))
  const needsPerson = !isStopped(verdict) && findings.some(({ severity }) => severity === 'bad')
  return needsPerson ? `${line} ${needsPersonText(language)}.` : line
}

/** The first lines of a command that names no cure itself. */
export function showVerdict({ out, texts }: Context, verdict: Verdict): void {
  out.line(verdictText(verdict, texts))
  if (isStopped(verdict)) out.line(texts.get('say.askDoctor'))
}

/** A tenant must not take the trouble of a neighbor for its own. */
export function sayIfLimited({ out }: Context, reports: readonly NodeReport[]): void {
  if (reports.some((report) => report.ok && report.status.rights?.isLimited)) out.say('say.limitedView')
}
