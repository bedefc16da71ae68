import { createHash } from 'node:crypto'
import { fitted } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import { type FindingRound, mayRemain, type RoundFinding } from '../environment/evaluator.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { formatDetail, isDetailForTenant } from './finding-detail.ts'

type Change = RequestOf<'incident.changed'>
type Detail = Pick<RoundFinding, 'topic' | 'members'> & Partial<Pick<RoundFinding, 'values'>>
type Context = Pick<NodeContext, 'environment' | 'ledger' | 'replica'>

const KIND = 'finding.ended'
/**
 * The limit on open findings (problems that the health checks report) in the audit trail. A new finding is recorded
 * only while fewer than the limit for its severity are open. The limit for warnings is lower, so that capacity remains
 * for `bad` findings.
 */
const FOLLOWED_MAX = { warn: 50, bad: 80 }
/**
 * The time for which a new leader does not record the end of any finding (a problem that the health checks report).
 * Some findings depend on what a leader has observed over time, so a new leader needs time to detect them again.
 */
const NEW_LEADER_MS = 90_000
/**
 * The health warnings that every new cluster has until its members have joined and its first backup is written. The
 * cluster's history records such a warning only once it has lasted for `graceMs`.
 */
const SETUP = { codes: ['neverBackedUp', 'votesSingle', 'votesInvited', 'memberNotJoined'], graceMs: 600_000 }

/**
 * Records in the history (audit trail) when findings (problems that the health checks report) begin and end. The start
 * of a warning and the end of any finding are recorded only when two consecutive rounds of checks agree. They get the
 * time of the first of these rounds.
 */
export class FindingHistory implements Part {
  readonly #context: Context
  readonly #isAway: (member: string) => boolean
  /**
   * The starts and ends of problems that the health checks have seen but the ledger has not recorded yet, each with the
   * time at which it was first seen. The key is `began` or `ended`, followed by the problem's id.
   */
  #differences = new Map<string, number>()
  #servingMs = 0

  constructor(context: Context, isAway: (member: string) => boolean) {
    this.#context = context
    this.#isAway = isAway
  }

  serving(): void {
    this.#servingMs = this.#context.environment.clock.nowMs()
    this.#differences.clear()
  }

  evaluated(round: FindingRound): void {
    const { environment, ledger, replica } = this.#context
    const nowMs = environment.clock.nowMs()
    const before = this.#differences
    this.#differences = new Map()
    const propose = (change: Change, isSure: (isRepeated: boolean, ageMs: number) => boolean): void => {
      const key = `${change.step} ${change.incident}`
      const firstMs = before.get(key) ?? nowMs
      this.#differences.set(key, firstMs)
      const ageMs = Math.round(nowMs - firstMs)
      if (isSure(before.has(key), ageMs)) replica()!.proposeDuty({ ...change, ageMs })
    }
    const open = ledger()
      .incidents.open()
      .filter(({ about }) => about.kind === KIND)
    const missing = new Map(open.map((one) => [one.about.incident, one]))
    let followed = open.length
    for (const finding of round.findings) {
      const { severity } = finding
      if ((severity !== 'warn' && severity !== 'bad') || finding.isPast) continue
      const change = changeOf(finding)
      const known = missing.get(change.incident)
      missing.delete(change.incident)
      if (known !== undefined && known.end === undefined) {
        if (isWorse(finding, known.about)) replica()!.proposeDuty({ ...change, step: 'revised' })
      } else if (!this.#isAbsence(finding, round) && (known || followed < FOLLOWED_MAX[severity])) {
        if (!known) followed += 1
        const graceMs = isOfSetup(finding, round) ? SETUP.graceMs : 0
        propose(change, (isRepeated, ageMs) => (isRepeated || severity === 'bad') && ageMs >= graceMs)
      }
    }
    for (const [incident, { about, end }] of missing) {
      if (end !== undefined || mayRemain(round, detailOf(about))) continue
      propose(
        { op: 'incident.changed', step: 'ended', incident },
        (isRepeated) => isRepeated && nowMs - this.#servingMs >= NEW_LEADER_MS,
      )
    }
  }

  /**
   * Returns true if a finding (a problem that the health checks report) only says that a member is unreachable. The
   * history records such an absence separately, with exact times.
   */
  #isAbsence({ key, partOf, members: own }: RoundFinding, { findings }: FindingRound): boolean {
    return findings.some(
      (one) =>
        one.code === 'memberSilent' &&
        one.members.some(this.#isAway) &&
        (one.key === key || (one.key === partOf && own.length === 0)),
    )
  }
}

function isOfSetup({ code, values }: RoundFinding, { findings }: FindingRound): boolean {
  // The health warning `votesNone` means that the cluster would not survive the loss of one voting member. That is
  // normal while a new cluster has only two, so it counts as part of the setup if all voters run and an invited member
  // has yet to join.
  if (code === 'votesNone')
    return values.there === values.all && findings.some((one) => one.code === 'memberNotJoined')
  return SETUP.codes.includes(code)
}

function changeOf(finding: RoundFinding): Change {
  const { key, code, severity, namespace } = finding
  return {
    op: 'incident.changed',
    step: 'began',
    incident: `finding ${createHash('sha256').update(key).digest('hex').slice(0, 16)}`,
    kind: KIND,
    name: code,
    value: fitted(key.slice(key.search(/ |$/) + 1)),
    reason: severity,
    ...(namespace !== undefined && isDetailForTenant(finding) && { namespace }),
    detail: formatDetail(finding),
  }
}

function detailOf({ detail }: { readonly detail?: string }): Detail {
  return JSON.parse(detail!) as Detail
}

/**
 * Returns true if a finding (a problem that the health checks report) is worse than its recorded version: the severity
 * has risen to `bad`, or the count has grown. The history keeps the worst version of each finding.
 */
function isWorse(
  { severity, values }: RoundFinding,
  known: { readonly reason: string; readonly detail?: string },
): boolean {
  return severity === known.reason
    ? Number(values.count) > Number(detailOf(known).values?.count)
    : severity === 'bad'
}
