import type { Requester } from '@tranca/client/internal'
import { type Author, passing, readDatabases } from '@tranca/client/internal'
import type { GapReasonCode } from '@tranca/protocol/internal'
import { applyToCounter } from './apply-counter.ts'
import { listCountersOf } from './counter-keys.ts'
import { gatherFacts } from './gather.ts'
import { keyOf } from './names.ts'
import { planSettlement } from './plan.ts'
import type { Answers, SettlementFacts, SettlementPlan, Step } from './types.ts'

export interface Applied {
  readonly done: readonly Step[]
  /**
   * The steps of the plan that were shown to the user but not executed, because the cluster's state had changed since
   * the plan was made.
   */
  readonly skipped: readonly Step[]
  /** A new plan, made after the steps were executed. It shows what still needs correction. */
  readonly after: SettlementPlan
}

const REASON = 'settledByComparison' satisfies GapReasonCode
/** The minimum and maximum length that the tax authority accepts for the reason of a gap. */
const REASON_LENGTH = { min: 15, max: 255 }
const COUNTERS_AT_ONCE = 50

/**
 * Executes a plan that corrects the numbers of a namespace, after a person has seen the plan. The ERP may have worked
 * since then, so the plan is made again. A counter stays unchanged if its new plan has a step that the person has not
 * seen. It is safe to interrupt this function after any request.
 */
export async function applySettlement(
  session: Requester,
  shown: { readonly facts: SettlementFacts; readonly answers: Answers; readonly plan: SettlementPlan },
  { owner, reason = REASON }: { readonly owner: string; readonly reason?: string | undefined },
): Promise<Applied> {
  const { answers, plan } = shown
  if (plan.steps.length === 0) return { done: [], skipped: [], after: plan }
  const author = {
    owner,
    reason: reason.length < REASON_LENGTH.min ? `${REASON}: ${reason}` : reason.slice(0, REASON_LENGTH.max),
  }
  const facts = await gatherFacts(session, shown.facts)
  const seen = new Set(plan.steps.map((step) => JSON.stringify(step)))
  const isShown = (step: Step) => seen.has(JSON.stringify(step))
  // Plan again with the user's answers, but take no steps if the cluster was restored again since the plan was shown.
  // The answers were about the earlier incident.
  const steps =
    facts.evidence.heldMs === shown.facts.evidence.heldMs ? planSettlement(facts, answers).steps : []
  const groups = Map.groupBy(steps, ({ code, name, scope }) =>
    name === undefined || scope === undefined || code === 'record' || code === 'expect'
      ? ''
      : keyOf({ name, scope }),
  )
  const done: Step[] = []
  const counters = facts.counters.filter((one) => groups.get(keyOf(one))?.every(isShown))
  for (let at = 0; at < counters.length; at += COUNTERS_AT_ONCE) {
    const work = counters
      .slice(at, at + COUNTERS_AT_ONCE)
      .map((counter) => applyToCounter({ session, facts, counter, author }, groups.get(keyOf(counter))!))
    await Promise.allSettled(work)
    for (const step of (await Promise.all(work)).flat()) done.push(step)
  }
  const last = groups.get('') ?? []
  if (steps.every(isShown)) {
    await expectSequences(session, last, author)
    for (const step of last) if (await applyFinalStep(session, step, facts, author)) done.push(step)
  }
  const taken = new Set(done.map((step) => JSON.stringify(step)))
  const skipped = plan.steps.filter((step) => !taken.has(JSON.stringify(step)))
  const isPartRecorded = done.some((step) => step.code === 'record' && step.within !== undefined)
  const after = planSettlement({ ...(await gatherFacts(session, shown.facts)), isPartRecorded }, answers)
  // Keep the notes that a database went back in time. The corrections remove the evidence, so the new plan lacks them.
  const notes = [
    ...plan.notes.filter(({ code }) => code === 'mayHaveLost'),
    ...after.notes.filter(({ code }) => code !== 'mayHaveLost'),
  ]
  return { done, skipped, after: { ...after, notes } }
}

/**
 * Tells the cluster the last numbers of the sequences that it lost in a restore. All counters of a sequence are sent in
 * one request, because the first draw from the sequence creates them all.
 */
async function expectSequences(
  session: Requester,
  steps: readonly Step[],
  { reason }: Author,
): Promise<void> {
  const expected = steps.flatMap((step) => (step.code === 'expect' ? [step] : []))
  for (const [name, own] of Map.groupBy(expected, (one) => one.name)) {
    const floors = own.map(({ scope, value }) => ({ scope, value }))
    await session.request({ op: 'sequence.expect', name, floors, reason })
  }
}

/**
 * Executes one of the final steps of a correction plan: stores a comparison result, accepts a second or changed ERP
 * database as valid, or allows new counters again after a restore. Returns false if the step was skipped.
 */
async function applyFinalStep(
  session: Requester,
  step: Step,
  { namespace }: SettlementFacts,
  author: Author,
): Promise<boolean> {
  if (step.code === 'record') {
    const { name, scope, documents, count: differences, within, onDocuments } = step
    const about = { company: scope.company, branch: scope.branch }
    await session.request({
      op: 'sequence.reconciled',
      name,
      ...about,
      ...(within && { within }),
      ...(onDocuments && { onDocuments }),
      results: [{ ...about, documents, differences, inFlight: 0, ...(within && { span: within }) }],
    })
  } else if (step.code === 'acceptDatabase') {
    const { database } = step
    const now = (await readDatabases(session, namespace)).find((one) => one.database === database)
    // Do not accept the database as valid while its table still lacks confirmed numbers, or clients report numbers that
    // the cluster has lost. The request `sequence.acceptDatabase` would clear those problems without a check.
    if (now === undefined || now.committed !== undefined || now.missing.some(({ inDoubt }) => !inDoubt))
      return false
    await session.request({ op: 'sequence.acceptDatabase', database, reason: author.reason })
  } else if (step.code === 'open') {
    // Skip the step while any counter is still held (stopped after a restore). The request `sequence.accept` would let
    // such counters continue without a correction.
    if ((await listCountersOf(session, [namespace], { only: 'held' })).length > 0) return false
    const request = { op: 'sequence.accept', name: '', ...author } as const
    const isOnlyHere = await session
      .request({ ...request, everywhere: true })
      .then(() => false, passing('denied'))
    if (isOnlyHere) await session.request(request)
  }
  return true
}
