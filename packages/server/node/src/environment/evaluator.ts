import type { SentenceData } from '@tranca/tool/sentences'

/**
 * A finding (one result of a health rule of `tranca doctor`), with the fields that a member needs to count it and to
 * track it over time.
 */
export interface RoundFinding {
  /**
   * The identity of a health finding. It stays the same for the same problem, even if the figures or the severity
   * change.
   */
  readonly key: string
  readonly code: string
  readonly severity: 'ok' | 'info' | 'warn' | 'bad'
  readonly topic: string
  readonly values: Readonly<Record<string, string | number | readonly string[] | undefined>>
  readonly problem?: SentenceData
  readonly outage?: true
  readonly platform?: string
  /**
   * The namespace (tenant) that the finding concerns. If absent, the finding may concern any tenant, so only callers
   * with unrestricted rights see it.
   */
  readonly namespace?: string
  /** The names of the members that the finding concerns. */
  readonly members: readonly string[]
  /** True if the finding reports a problem that has already ended. */
  readonly isPast?: true
  /** The key of another health finding, which describes the cause of this finding. */
  readonly partOf?: string
  readonly needsPerson?: true
}

/**
 * The result of one evaluation of all health rules. The evaluation was complete if `unknownTopics` and `unseenMembers`
 * are both empty.
 */
export interface FindingRound {
  /** The findings of the health rules, with the most severe first. */
  readonly findings: readonly RoundFinding[]
  readonly unknownTopics: readonly string[]
  readonly unseenMembers: readonly string[]
}

export interface EvaluationRequest {
  /**
   * The client address of this member. The evaluator connects to it, and gets the addresses of the other members from
   * there.
   */
  readonly address: string
  /**
   * An access token with which the health checks sign in to this member. It is set only if members cannot sign in to
   * each other's client ports. No other member accepts the token, so only this member is then queried.
   */
  readonly token?: string
}

/** Runs the health rules of `@tranca/health` outside the member's event loop, one evaluation at a time. */
export interface Evaluator {
  run(request: EvaluationRequest): Promise<FindingRound>
  /** Aborts a running evaluation of the health rules, and frees the evaluator's memory until the next evaluation. */
  release(): void
}

export const TOPICS = ['cluster', 'license', 'products', 'locks', 'numbers'] as const
export const ROUND_FINDINGS_MAX = 1_000

/**
 * Returns true if a problem may still exist although this evaluation of the health rules did not report it. That is so
 * if the evaluation could not check the problem's topic or one of its members.
 */
export function mayRemain(
  { unknownTopics, unseenMembers }: FindingRound,
  { members, topic }: Pick<RoundFinding, 'members' | 'topic'>,
): boolean {
  return unknownTopics.includes(topic) || members.some((name) => unseenMembers.includes(name))
}
