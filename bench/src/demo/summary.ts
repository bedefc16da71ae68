import {
  type AuditReport,
  counted,
  type LicenseState,
  latencies,
  longestSilences,
  outcomeOf,
  rules,
} from '@tranca/observe'
import { millis, table, whole } from '@tranca/testbed/text'
import type { RunResult } from '../workload/run.ts'
import type { FailoverReport } from './failover.ts'
import { licenseReportLines } from './license-report.ts'

/** A period without answers belongs to the kill if it begins within this time. */
const failoverWindowMs = 10_000

const marks = { ok: 'ok    ', broken: 'BROKEN', undecided: '?     ' } as const
const sentences = {
  ok: 'The audit found no error: nothing was lost or given out twice.',
  broken: 'THE AUDIT FOUND ERRORS. See the lines marked BROKEN.',
  undecided: 'Not decided: one check gave up, and the others found no error.',
} as const

/** The summary of a run: the operations with their times, the cost of the failover, and the result of the audit. */
export function summaryLines(
  run: RunResult,
  failover: FailoverReport | undefined,
  report: AuditReport,
  licenses: { readonly before?: LicenseState | undefined; readonly after?: LicenseState | undefined } = {},
): string[] {
  const { calls, clients } = run.history
  const seconds = (run.endedMs - run.startedMs) / 1000
  const answered = calls.filter(
    ({ outcome }) => outcome.status === 'ok' || outcome.status === 'refused',
  ).length
  const silences = silencesOf(run, failover)
  const lines = [
    'Operations',
    `  ${whole(answered)} answered in ${seconds.toFixed(1)} s (${whole(answered / seconds)} a second), ` +
      `through ${counted(clients.length, 'session')}`,
    ...table(
      ['operation', 'count', 'refused', 'p50 ms', 'p99 ms', 'max ms', 'silence ms'],
      latencies(calls).map((row) => [
        row.kind,
        whole(row.count),
        whole(row.refused),
        millis(row.p50Ms),
        millis(row.p99Ms),
        millis(row.maxMs),
        millis(silences.get(row.kind) ?? Number.NaN),
      ]),
    ).map((line) => `  ${line}`),
    '',
  ]
  if (failover !== undefined) {
    lines.push(
      'Failover',
      `  ${failover.victim} was the leader and was killed (SIGKILL); now ${failover.successor} leads`,
      `  longest time without any answer: ${millis(silences.get('all') ?? Number.NaN)} ms` +
        ' (per operation: column "silence ms")',
      `  ${failover.victim} was started again and followed after ${millis(failover.rejoinedAfterMs)} ms`,
      '',
    )
  }
  lines.push(...licenseReportLines(run.history, licenses.before, licenses.after))
  lines.push('Audit')
  const width = Math.max(...Object.values(rules).map((text) => text.length))
  for (const verdict of report.verdicts) {
    const { rule, checked, findings, found, undecided } = verdict
    lines.push(`  ${marks[outcomeOf([verdict])]}  ${rules[rule].padEnd(width)}  ${checked}`)
    for (const { message } of findings) lines.push(`          ${message}`)
    if (found > findings.length) lines.push(`          and ${whole(found - findings.length)} more`)
    if (undecided) lines.push(`          not decided: too many possible orders for ${undecided.join(', ')}`)
  }
  return lines
}

/**
 * The last lines of a run, for a newcomer.
 *
 * @param next two things to try
 */
export function closingLines(
  run: RunResult,
  failover: FailoverReport | undefined,
  report: AuditReport,
  next: readonly [string, string],
): string[] {
  const crashed = run.history.clients.filter(({ end }) => end === 'cut').length
  const failed = [
    ...(failover ? [`the leader ${failover.victim} (killed; ${failover.successor} took over)`] : []),
    ...(crashed > 0 ? [counted(crashed, 'ERP server')] : []),
  ]
  const silenceMs = silencesOf(run, failover).get('all')
  const waited = silenceMs === undefined ? 'for no failover' : `${millis(silenceMs)} ms for the new leader`
  return [
    `What failed:   ${failed.join(' and ') || 'nothing'}`,
    `Users waited:  ${waited}`,
    `Verdict:       ${sentences[outcomeOf(report.verdicts)]}`,
    `Try next:      ${next[0]}`,
    `               ${next[1]}`,
  ]
}

/** The longest time without an answer after the kill, for each kind of operation and for `all`. */
function silencesOf({ history }: RunResult, failover: FailoverReport | undefined): Map<string, number> {
  if (failover === undefined) return new Map()
  const window = { fromMs: failover.killedMs, toMs: failover.killedMs + failoverWindowMs }
  return new Map(longestSilences(history.calls, window).map(({ kind, longestMs }) => [kind, longestMs]))
}
