import type { Cancel } from '../environment/clock.ts'
import {
  type EvaluationRequest,
  type FindingRound,
  ROUND_FINDINGS_MAX,
  type RoundFinding,
  TOPICS,
} from '../environment/evaluator.ts'
import { formatDetail, isDetailForTenant } from '../history/finding-detail.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part, Parts } from '../parts/part.ts'
import type { Leadership } from '../replica/replica.ts'
import { clientAddresses } from '../security/for-gateway.ts'
import { ALL, type Restriction } from '../security/rights.ts'
import type { Security } from '../security/security.ts'

const PAUSE_MS = 15_000
/**
 * The delay between an election and the new leader's first evaluation of the health rules, so that the clients can
 * reconnect first.
 */
const AFTER_ELECTION_MS = 3_000
/**
 * The minimum pause after an evaluation of the health rules, as a multiple of its duration. So even in a large cluster,
 * the evaluations run for at most a fifth of the time.
 */
const REST_FACTOR = 4
const TIMEOUT_MS = 60_000

const UNKNOWN: RoundFinding = {
  key: 'findingsUnknown',
  code: 'findingsUnknown',
  severity: 'warn',
  topic: 'cluster',
  values: {},
  members: [],
}
const FAILED: FindingRound = {
  findings: [{ ...UNKNOWN, needsPerson: true }],
  unknownTopics: TOPICS,
  unseenMembers: [],
}

/**
 * Periodically evaluates the health rules of `tranca doctor`, and keeps their findings. It runs on the leader, and on
 * any member that currently has no leader.
 */
export class FindingRounds implements Part {
  readonly #context: NodeContext
  readonly #security: Pick<Security, 'access' | 'asClient'>
  readonly #parts: () => Parts
  readonly #earliestMs: number
  #isFollowing = false
  #isRunning = false
  /**
   * The findings of the health rules, with the most severe first. Undefined if no evaluation has finished since the
   * leader changed.
   */
  #findings: readonly RoundFinding[] | undefined
  /**
   * Cancels the current timer: either the pause between two evaluations of the health rules, or the timeout of the
   * running evaluation.
   */
  #cancelTimer: Cancel | undefined

  constructor(context: NodeContext, security: Pick<Security, 'access' | 'asClient'>, parts: () => Parts) {
    this.#context = context
    this.#security = security
    this.#parts = parts
    this.#earliestMs = context.environment.clock.nowMs() + PAUSE_MS
    context.metrics.gaugeBy(
      'tranca_findings',
      'Findings of tranca doctor; findingsUnknown while they cannot be evaluated. Only at the leader, and at a member that has none',
      ['code', 'severity', 'namespace'],
      () => (this.#isRunning && !this.#isFollowing ? counted(this.#findings ?? [UNKNOWN]) : []),
    )
  }

  start(): void {
    this.#isRunning = this.#context.environment.evaluator !== undefined
    this.#pause(PAUSE_MS)
  }

  stop(): void {
    this.#isRunning = false
    this.#reset(0)
  }

  leadershipChanged({ leader }: Leadership, before: Leadership): void {
    if (leader === before.leader) return
    const { config, environment } = this.#context
    this.#isFollowing = leader !== 0 && leader !== config.id
    this.#reset(
      leader === 0 ? PAUSE_MS : Math.max(AFTER_ELECTION_MS, this.#earliestMs - environment.clock.nowMs()),
    )
  }

  health(restriction?: Restriction): object {
    if (this.#findings === undefined || restriction?.namespaces.length === 0) return {}
    const visible = this.#findings.filter((finding) => {
      const owner = ownerOf(finding)
      const isVisible =
        !restriction || owner === undefined || (restriction.mayUse(owner) && !restriction.hasNames)
      return isVisible && (finding.severity === 'bad' || finding.severity === 'warn' || finding.needsPerson)
    })
    const [worst] = visible
    const counter = visible.find(({ severity, values }) => severity === 'bad' && values.counter !== undefined)
    return {
      findings: {
        ...(worst && { worst: reportOf(worst, restriction) }),
        ...(counter && { counter: reportOf(counter, restriction) }),
      },
    }
  }

  #reset(pauseMs: number): void {
    this.#findings = undefined
    this.#pause(pauseMs)
    this.#context.environment.evaluator?.release()
  }

  #pause(ms: number): void {
    this.#cancelTimer?.()
    const isDue = this.#isRunning && !this.#isFollowing
    this.#cancelTimer = isDue ? this.#context.environment.clock.after(ms, () => this.#evaluate()) : undefined
  }

  #evaluate(): void {
    const {
      environment: { clock, evaluator },
      logger,
    } = this.#context
    const beganMs = clock.nowMs()
    const end = (round: FindingRound): void => {
      if (this.#cancelTimer !== limit) return
      this.#pause(Math.max(PAUSE_MS, REST_FACTOR * (clock.nowMs() - beganMs)))
      this.#storeFindings(round)
    }
    const fail = (err: unknown): void => {
      if (this.#cancelTimer !== limit) return
      logger.warn({ err }, 'the findings could not be evaluated')
      end(FAILED)
      evaluator!.release()
    }
    const limit = clock.after(TIMEOUT_MS, () => fail(new Error(`no result after ${TIMEOUT_MS} ms`)))
    this.#cancelTimer = limit
    const run = async (): Promise<FindingRound> => evaluator!.run(this.#request())
    run().then(end, fail)
  }

  #request(): EvaluationRequest {
    const { config, members } = this.#context
    const { access, asClient } = this.#security
    const address = members.find(config.id)?.client ?? clientAddresses(config)[0]!
    const canSignIn = asClient?.().isAccepted ?? !access.isRequired
    return canSignIn ? { address } : { address, token: access.ownToken() }
  }

  /**
   * Stores the findings of one evaluation of the health rules. Earlier findings on topics that this evaluation could
   * not check are kept, because those problems may still exist.
   */
  #storeFindings(round: FindingRound): void {
    const keys = new Set([UNKNOWN, ...round.findings].map(({ key }) => key))
    const kept = (this.#findings ?? []).filter(
      ({ key, severity, topic }) =>
        severity !== 'ok' && !keys.has(key) && round.unknownTopics.includes(topic),
    )
    const rank = ({ needsPerson, severity }: RoundFinding): number =>
      severity === 'bad' ? 0 : needsPerson ? 1 : 2
    this.#findings = [...round.findings, ...kept]
      .sort((one, other) => rank(one) - rank(other))
      .slice(0, ROUND_FINDINGS_MAX)
    if (this.#context.replica()?.isServing)
      for (const part of this.#parts().with('evaluated')) part.evaluated(round)
  }
}

function reportOf(finding: RoundFinding, restriction: Restriction | undefined): object {
  const { code, needsPerson = false, severity } = finding
  const hasDetail = !restriction || ownerOf(finding) === undefined || isDetailForTenant(finding)
  return {
    code,
    severity: severity === 'bad' ? 'bad' : 'warn',
    needsPerson,
    ...(hasDetail && { detail: formatDetail(finding) }),
  }
}

/**
 * Returns the namespace that a caller must have access to in order to see a health finding. Returns undefined if every
 * caller must see the finding.
 */
function ownerOf({ code, namespace = ALL }: RoundFinding): string | undefined {
  return code === UNKNOWN.code ? undefined : namespace
}

function counted(findings: readonly RoundFinding[]): Iterable<[Record<string, string>, number]> {
  const counts = new Map<string, [Record<string, string>, number]>()
  for (const finding of findings) {
    const namespace = ownerOf(finding)
    const labels = {
      code: finding.code,
      severity: finding.severity,
      ...(namespace !== undefined && { namespace }),
    }
    const key = JSON.stringify(labels)
    counts.set(key, [labels, (counts.get(key)?.[1] ?? 0) + 1])
  }
  return counts.values()
}
