import { counted, rules } from '@tranca/observe'
import { kindTexts } from './kinds.ts'
import { limits } from './limits.ts'
import { gapText, medianGap, type PeerGaps } from './peers/gaps.ts'
import type { ScenarioResult } from './run.ts'
import type { SilenceSummary } from './silence.ts'
import { millis, table } from './text.ts'
import type { TrialResult } from './trial.ts'
import type { ScenarioVerdict } from './verdict.ts'

/** One trial in one line. */
export function trialLine({ number, events, silences }: TrialResult): string {
  const formatted = Object.entries(silences).map(([kind, ms]) => `${kind} ${millis(ms)}`)
  const last = events.at(-1)
  const seconds = ((last?.atMs ?? 0) / 1_000).toFixed(1)
  return `  trial ${number}: ${events[0]?.text ?? ''}; without an answer, ms: ${formatted.join(', ')}; ${seconds} s`
}

/** A peer's silence, and Tranca's of the same run; NaN if there is none. */
export function gapLine(gaps: PeerGaps, oursMs: number): string {
  const { name, version, settings, gapsMs } = gaps
  const gap = medianGap([gaps])
  const trials = counted(gapsMs.length, 'trial')
  const ratio = `${gap.isLowerBound ? 'less than ' : ''}${(oursMs / gap.ms).toFixed(2)}`
  const ours = Number.isNaN(oursMs) ? 'of Tranca not known' : `Tranca ${millis(oursMs)} ms, ${ratio} of it`
  return `  ${name} ${version} (${settings}): no answer for ${gapText(gap)}, median of ${trials}; ${ours}`
}

/** The end of a scenario. */
export function scenarioLines(result: ScenarioResult): string[] {
  const { verdict } = result
  const lines = [
    `${result.scenario}: ${counted(result.trials.length, 'trial')}, seed ${result.seed}`,
    ...silenceTable(result.silences, result.mending).map((line) => `  ${line}`),
  ]
  if (verdict !== undefined) lines.push(...verdictLines(verdict).map((line) => `  ${line}`))
  if (result.failure !== undefined) lines.push(`  FAILED: ${result.failure}`)
  if (result.directory !== undefined) lines.push(`  logs, data and history: ${result.directory}`)
  lines.push(result.ok ? '  everything was correct' : '  SOMETHING WAS WRONG')
  return lines
}

/** The last lines of a long run name each scenario that failed. */
export function failureLine({ scenario, failure, seed }: ScenarioResult): string {
  const reason = failure?.split('\n')[0] ?? 'something was wrong, see above'
  return `failed: ${scenario} (seed ${seed}): ${reason}`
}

/** What was found out about the requests of all clients. */
export function verdictLines({ answered, surprises, audit, history }: ScenarioVerdict): string[] {
  const broken = audit.verdicts.filter(({ found }) => found > 0)
  return [
    `requests answered ${answered.toLocaleString('en-US')}`,
    ...some('surprise', surprises),
    `audit: ${audit.ok ? `ok (${audit.verdicts.length} rules)` : 'BROKEN'}`,
    ...broken.flatMap(({ rule, findings }) =>
      some(
        rules[rule],
        findings.map(({ message }) => message),
      ),
    ),
    `history: ${history.verdict} (${counted(history.operations, 'operation')})`,
    ...some(history.verdict, history.findings),
  ]
}

function silenceTable(silences: readonly SilenceSummary[], mending: readonly SilenceSummary[]): string[] {
  return table(
    ['longest time without an answer, ms', 'p50', 'p99', 'max', 'max while mending'],
    silences.map(({ kind, p50Ms, p99Ms, maxMs }) => [
      kind === 'all' ? 'any kind' : kindTexts[kind],
      millis(p50Ms),
      millis(p99Ms),
      millis(maxMs),
      millis(mending.find((each) => each.kind === kind)?.maxMs ?? Number.NaN),
    ]),
  )
}

function some(what: string, messages: readonly string[]): string[] {
  const lines = messages.slice(0, limits.messagesShown).map((message) => `  ${what}: ${message}`)
  const more = messages.length - lines.length
  return more > 0 ? [...lines, `  ${what}: and ${more} more`] : lines
}
