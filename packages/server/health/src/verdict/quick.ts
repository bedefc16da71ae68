import type { Admin, NodeReport } from '@tranca/client'
import { readDetails } from '../collect.ts'
import { diagnose } from '../diagnose.ts'
import { type Facts, factsOf } from '../facts.ts'
import type { FindingCode } from '../finding.ts'
import { type Details, joinFacts } from '../sources.ts'
import { assess, reportedFinding } from './assess.ts'
import type { Assessment, ClusterVerdict, WorstFinding } from './types.ts'

const REQUEST_MS = 2_000
const LIST_MS = 200
/**
 * How long `tranca status --watch` reuses the details that it has read from the cluster. It reads them again earlier if
 * the members' status changes.
 */
const REUSED_MS = 5_000
/**
 * The codes of the findings that say that some facts could not be read. A quick assessment ignores them, because they
 * only mean that its timeouts were too short.
 */
const UNREAD: readonly FindingCode[] = [
  'nothingExamined',
  'licenseUnknown',
  'numbersUnknown',
  'numbersPartlyUnknown',
]
const UNKNOWN: WorstFinding = { code: 'findingsUnknown', severity: 'warn', needsPerson: false, values: {} }

/**
 * Assesses a cluster's health with short timeouts, for commands that must respond quickly. For facts that take too long
 * to read, it uses the result of the leader's last periodic health check.
 */
export class QuickAssessor {
  readonly #admin: Admin
  readonly #requestMs: number
  #last: { readonly details: Details; readonly state: string; readonly atMs: number } | undefined

  constructor(admin: Admin, requestMs = REQUEST_MS) {
    this.#admin = admin
    this.#requestMs = Math.min(requestMs, REQUEST_MS)
  }

  async assess(reports: readonly NodeReport[], nowMs: number): Promise<Assessment> {
    const reported = factsOf(reports)
    if (!reported?.isLed) return assess(reported && { ...reported, nowMs })
    const { best, patients } = reported
    const state = JSON.stringify([
      best.term,
      best.service,
      patients.map(({ status }) => [status.node, status.hasUnservedClients]),
    ])
    if (this.#last?.state !== state || Math.abs(nowMs - this.#last.atMs) >= REUSED_MS) {
      const requestMs = this.#requestMs
      // Skip the list of sequences if the caller's rights are limited by name. The request would be refused, and the
      // refusal would leave a line in the audit trail.
      const limits = {
        examineMs: requestMs,
        requestMs,
        listMs: LIST_MS,
        skipsNumbering: best.rights?.hasNames === true,
      }
      this.#last = { details: await readDetails(this.#admin, reports, nowMs, limits), state, atMs: nowMs }
    }
    return assessPartly(joinFacts(reports, this.#last.details, nowMs)!)
  }
}

function assessPartly(facts: Facts): Assessment {
  const all = diagnose(facts)
  const found = all.filter(({ code }) => !UNREAD.includes(code))
  const own = assess(facts, found)
  if (
    found.length === all.length &&
    facts.gateUnits &&
    facts.patients.every(({ examination }) => examination)
  )
    return own
  const evaluated = facts.patients.find(({ status }) => status.node === facts.best.node)?.health?.findings
  const candidates = evaluated
    ? [own.worstFinding, reportedFinding(evaluated.worst)]
    : [UNKNOWN, own.worstFinding]
  const rank = ({ needsPerson, severity }: WorstFinding): number =>
    Number(needsPerson) + Number(severity === 'bad')
  return {
    ...own,
    worstFinding: candidates
      .filter((one) => one !== undefined)
      .sort((one, other) => rank(other) - rank(one))[0],
  }
}

/** Checks the cluster with short timeouts, and returns only the verdict on whether numbers, locks and licenses work. */
export async function collectVerdict(
  admin: Admin,
  reports: readonly NodeReport[],
  nowMs: number,
): Promise<ClusterVerdict> {
  return (await new QuickAssessor(admin).assess(reports, nowMs)).verdict
}
