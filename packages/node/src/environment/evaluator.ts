import type { SentenceData } from '@tranca/tool/sentences'

/** A finding of `tranca doctor`, with what a member needs to count and follow it. */
export interface RoundFinding {
  /** The same for the same trouble, although its figures or its severity change. */
  readonly key: string
  readonly code: string
  readonly severity: 'ok' | 'info' | 'warn' | 'bad'
  readonly topic: string
  readonly values: Readonly<Record<string, string | number | readonly string[] | undefined>>
  readonly problem?: SentenceData
  readonly outage?: true
  readonly platform?: string
  /** Its tenant. Absent: it may be about anybody, so only callers without limits get it. */
  readonly namespace?: string
  /** The names of the members that it is about. */
  readonly members: readonly string[]
  /** It reports something that is already over. */
  readonly isPast?: true
  /** The key of the finding that names its cause. */
  readonly partOf?: string
  readonly needsPerson?: true
}

/** One evaluation of all rules. It was complete if nothing is unknown or unseen. */
export interface FindingRound {
  /** The worst first. */
  readonly findings: readonly RoundFinding[]
  readonly unknownTopics: readonly string[]
  readonly unseenMembers: readonly string[]
}

export interface EvaluationRequest {
  /** The client address of this member. It names the others. */
  readonly address: string
  /** Given where members cannot sign in to each other. Only this member accepts it, so the others are not asked. */
  readonly token?: string
}

/** Runs the rules of `@tranca/health` outside the member's event loop, one round at a time. */
export interface Evaluator {
  run(request: EvaluationRequest): Promise<FindingRound>
  /** Ends a round that is under way, and frees the memory until the next one. */
  release(): void
}

export const TOPICS = ['cluster', 'license', 'products', 'locks', 'numbers'] as const
export const ROUND_FINDINGS_MAX = 1_000

/** Whether a finding that this round lacks may still be there. */
export function mayRemain(
  { unknownTopics, unseenMembers }: FindingRound,
  { members, topic }: Pick<RoundFinding, 'members' | 'topic'>,
): boolean {
  return unknownTopics.includes(topic) || members.some((name) => unseenMembers.includes(name))
}
