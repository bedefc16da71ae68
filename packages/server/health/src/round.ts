import type { Admin } from '@tranca/client'
import {
  type EvaluationRequest,
  type FindingRound,
  ROUND_FINDINGS_MAX,
  type RoundFinding,
  TOPICS,
} from '@tranca/node/internal/evaluator'
import { collectFacts } from './collect.ts'
import { diagnose, type Topic } from './diagnose.ts'
import { examinationsOf, type Facts } from './facts.ts'
import type { Finding } from './finding.ts'
import { keyOf } from './finding-key.ts'
import { occasionOf } from './rules/past.ts'
import { needsPerson, worstFirst } from './verdict/assess.ts'

/**
 * Runs the health rules once on behalf of a member, which evaluates the cluster periodically, and returns the findings.
 *
 * @throws TrancaError if that member itself does not answer
 */
export async function evaluate(
  admin: Admin,
  { address, token }: EvaluationRequest,
  nowMs: number,
): Promise<FindingRound> {
  const isOneAsked = token !== undefined
  const reports = isOneAsked
    ? [{ address, ok: true, ...(await admin.ask(address, 'status')) } as const]
    : await admin.statusOfAll()
  const [own] = reports
  if (!own!.ok) throw own!.error
  return roundOf({ ...(await collectFacts(admin, reports, nowMs))!, isOneAsked })
}

function roundOf(facts: Facts): FindingRound {
  const names = facts.best.members.map(({ name }) => name)
  const findings = new Map<string, RoundFinding>()
  const unknownTopics = new Set(TOPICS.filter((topic) => !isRead(topic, facts)))
  for (const { finding, head } of worstFirst(diagnose(facts))) {
    const key = roundKeyOf(finding)
    if (findings.has(key)) continue
    if (findings.size === ROUND_FINDINGS_MAX) {
      unknownTopics.add(finding.topic)
      continue
    }
    const { from, name, namespace, node, to } = finding.values
    findings.set(key, {
      ...finding,
      // The history keeps a finding's durations, which mean nothing without the time at which they were measured.
      ...(['ageMs', 'forMs', 'waitedMs'].some((one) => one in finding.values) && {
        values: { ...finding.values, seenMs: facts.nowMs },
      }),
      key,
      members: finding.topic === 'cluster' ? names.filter((one) => [name, from, to, node].includes(one)) : [],
      ...(typeof namespace === 'string' && { namespace }),
      ...(occasionOf(finding) !== undefined && { isPast: true }),
      ...(finding !== head && { partOf: roundKeyOf(head) }),
      ...(needsPerson(finding) && { needsPerson: true }),
    })
  }
  const seen = (
    facts.isOneAsked ? facts.best.members.filter(({ alive }) => alive) : examinationsOf(facts)
  ).map(({ name }) => name)
  return {
    findings: [...findings.values()],
    unknownTopics: [...unknownTopics],
    unseenMembers: names.filter((name) => !seen.includes(name)),
  }
}

/**
 * Returns the key of a finding in a member's periodic health check. It extends the alarm key with the namespace, the
 * installation type and the time of a past event. The alarm key itself must stay as it was released.
 */
function roundKeyOf(finding: Finding): string {
  const { installation, namespace } = finding.values
  return [keyOf(finding), namespace, installation, occasionOf(finding)]
    .filter((part) => part !== undefined)
    .join(' ')
}

function isRead(topic: Topic, facts: Facts): boolean {
  const { best, blocked, gateUnits, isLed, key, license, numbering, past, sites } = facts
  const needed: Record<Topic, unknown[]> = {
    cluster: [past],
    license: [license],
    products: [license, key, blocked, gateUnits, sites],
    locks: [],
    numbers: [numbering, !numbering?.unread, sites],
  }
  return isLed && examinationsOf(facts).some(({ name }) => name === best.name) && needed[topic].every(Boolean)
}
