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
/** Findings that are followed at a time. Warnings leave room for what is bad. */
const FOLLOWED_MAX = { warn: 50, bad: 80 }
/** Some findings rest on what a leader has watched, so a new one needs time to find them again. */
const NEW_LEADER_MS = 90_000

/** Records when findings begin and end. A warning and an end count when two rounds agree, with the time of the first. */
export class FindingHistory implements Part {
  readonly #context: Context
  readonly #isAway: (member: string) => boolean
  /** Since when the rounds have differed from the ledger, by step and incident. */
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
    const propose = (change: Change, isSure: (isRepeated: boolean) => boolean): void => {
      const key = `${change.step} ${change.incident}`
      const firstMs = before.get(key) ?? nowMs
      this.#differences.set(key, firstMs)
      if (isSure(before.has(key))) replica()!.proposeDuty({ ...change, ageMs: Math.round(nowMs - firstMs) })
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
        propose(change, (isRepeated) => isRepeated || severity === 'bad')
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

  /** The absence of a member has its own lines, with exact times. */
  #isAbsence({ key, partOf, members: own }: RoundFinding, { findings }: FindingRound): boolean {
    return findings.some(
      (one) =>
        one.code === 'memberSilent' &&
        one.members.some(this.#isAway) &&
        (one.key === key || (one.key === partOf && own.length === 0)),
    )
  }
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

/** The history keeps a finding as it was at its worst. */
function isWorse(
  { severity, values }: RoundFinding,
  known: { readonly reason: string; readonly detail?: string },
): boolean {
  return severity === known.reason
    ? Number(values.count) > Number(detailOf(known).values?.count)
    : severity === 'bad'
}
