import type { Range } from '@tranca/client/internal'
import { beginningOf, largest, sizeOf, without } from '@tranca/client/internal'
import { successor } from '@tranca/protocol'
import { reaches } from '@tranca/protocol/internal'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { labelOf } from './names.ts'
import type { Refusal, Step } from './types.ts'

// This file decides where a counter continues after an incident such as a restore. It continues after the largest
// number that the cluster, the tables, the clients or the documents have, once a person has confirmed that this number
// is the last.

export interface Move {
  /**
   * `before` has the steps that move the counter forward, which run before the steps for its skipped numbers. `after`
   * has the steps that run last, such as letting the counter issue numbers again.
   */
  readonly before: readonly Step[]
  readonly after: readonly Step[]
  /** The numbers that the counter skips when it is moved forward. They get a gap record. */
  readonly skipped: readonly Range[]
  readonly staysHeld: boolean
}

/** The information about other counters that is needed to plan the correction of one counter. */
export interface Neighbors {
  /** All counters of the same sequence that are being planned. */
  readonly siblings: readonly CounterView[]
}

const NONE: Move = { before: [], after: [], skipped: [], staysHeld: false }
/**
 * The largest distance ahead of all other known numbers at which a document or a client's report is accepted without
 * asking a person. One wrong record must not use up a sequence.
 */
const LEAP_MAX = 1_000

export function planLast(draft: Draft, view: CounterView, neighbors: Neighbors): Move {
  const { facts, about } = view
  const { last, isHeld } = facts
  const beyond = without(
    [...view.faults('neverIssued'), ...view.faults('voided')],
    last === undefined ? [] : [{ from: '', to: last }],
    view.digits,
  )
  const stored = largest(last, view.rows.at(-1)?.to, beyond.at(-1)?.to)
  checkDocumentsBeyondLast(draft, view, beyond, neighbors.siblings)
  const isStopped = isHeld || (last === undefined && facts.claim !== undefined)
  if (isStopped) {
    const known = { tables: view.rows.at(-1)?.to, clients: facts.claim?.value, documents: view.values.at(-1) }
    draft.held.push({ ...about, cluster: last, ...known })
  }
  const claim = judgeClaim(draft, view, stored)
  // Do not move the counter if a client has reported a suspiciously large last number that the user has not accepted.
  // Wait even if the user has rejected the report, because another client's report of a smaller number may appear once
  // it is dismissed.
  if (claim === 'undecided') return isStopped ? stayHeld(draft, view) : NONE
  const value = largest(stored, claim?.value)
  if (isStopped) return planRelease(draft, view, value)
  if (!view.isListed && facts.file === undefined) {
    if (claim !== undefined) draft.open.push({ code: 'claimed', ...about, value: claim.value })
    return NONE
  }
  if (value !== undefined && value !== last)
    return { ...NONE, before: [{ code: 'raise', ...about, value }], skipped: skippedTo(view, value) }
  return claim === undefined ? NONE : { ...NONE, after: [{ code: 'endClaim', ...about, value: claim.value }] }
}

function planRelease(draft: Draft, view: CounterView, known: string | undefined): Move {
  const { facts, about, answered: answeredLast } = view
  const answer = draft.answerTo(draft.idOf('last', facts))
  if (answer !== undefined && answeredLast === undefined)
    draft.refusals.push({ code: 'badAnswer', value: answer })
  const value = largest(known, /^0+$/.test(answeredLast ?? '') ? undefined : answeredLast)
  const first = firstOf(draft, view)
  const skipped = value === undefined ? [] : skippedTo(view, value, first)
  if (answeredLast === undefined && !draft.askLast(about, value, view)) return stayHeld(draft, view)
  if (value === undefined) return NONE
  const before: Step[] =
    skipped.length === 0 ? [] : [{ code: 'advance', ...about, value, ...(first && { first }) }]
  return { before, after: [{ code: 'release', ...about, value }], skipped, staysHeld: false }
}

function stayHeld(draft: Draft, { about, facts }: CounterView): Move {
  draft.open.push({ code: facts.last === undefined ? 'heldNew' : 'held', ...about })
  return { ...NONE, staysHeld: true }
}

/**
 * Returns the first number of a counter that began after the backup from which the cluster was restored. Returns
 * undefined for other counters, and whenever the counter's earlier numbers should get no gap records.
 */
function firstOf({ facts: { documents } }: Draft, { facts, values, rows }: CounterView): string | undefined {
  const { name, last, isHeld, isEarlier, spec } = facts
  const [smallest] = [values[0], rows[0]?.from, facts.claim?.value].sort()
  if (last !== undefined || !isHeld || isEarlier || spec.kind === 'fast' || smallest === undefined)
    return undefined
  return documents?.sequences.get(name)?.from ?? beginningOf(smallest, spec)
}

function skippedTo({ facts: { last }, digits }: CounterView, to: string, first?: string): Range[] {
  const from = last === undefined ? first : successor(last, digits)
  return from !== undefined && from <= to && reaches(from, to, digits) ? [{ from, to }] : []
}

function judgeClaim(
  draft: Draft,
  { facts, about, digits, isListed }: CounterView,
  stored: string | undefined,
) {
  const { claim, tables } = facts
  const isCompared = isListed || (facts.file === undefined && tables.some(({ isCounted }) => isCounted))
  if (claim === undefined || !isCompared) return claim
  const { value, database } = claim
  const from = stored ?? facts.spec.start
  if (value <= from || sizeOf({ from, to: value }, digits) <= LEAP_MAX) return claim
  const isRight = draft.ask({ code: 'claim', id: `claim:${labelOf(facts)}:${value}`, ...about, value })
  if (isRight) return claim
  if (isRight === false && database !== undefined)
    draft.steps.push({ code: 'dismiss', ...about, value, database })
  else draft.open.push({ code: 'claimed', ...about, value })
  return 'undecided'
}

/**
 * Asks the user whether document numbers above the counter's last number really belong to this counter, and not to
 * another numbering. After a restore such numbers are expected, so the user is then asked only if they are far ahead,
 * or if the company or branch code looks wrong.
 */
function checkDocumentsBeyondLast(
  draft: Draft,
  view: CounterView,
  beyond: readonly Range[],
  siblings: readonly CounterView[],
): void {
  const { isHeld, isKnown, last, claim, scope, spec } = view.facts
  const vouched = largest(claim?.value, view.rows.at(-1)?.to) ?? ''
  if ((beyond.at(-1)?.to ?? '') <= vouched) return
  const leapAt = beyond.findIndex(({ from: to }, at) => {
    const from = beyond[at - 1]?.to ?? last
    return from !== undefined && to > vouched && sizeOf({ from, to }, spec.digits) > LEAP_MAX
  })
  // Returns true if the company or branch code seems to have lost its leading zeros. A spreadsheet turns 0102 into 102.
  // The plan would then correct the wrong counter, and the real counter would start again from its first number.
  const hasLostZeros = (field: 'company' | 'branch') => {
    const codes = siblings.filter(({ facts }) => facts.isKnown).map(({ about }) => about.scope[field])
    return (
      codes.some((code) => code.startsWith('0')) && codes.every((code) => code.length > scope[field].length)
    )
  }
  const signs: readonly (readonly [Refusal['code'], boolean])[] = [
    ['lostZeros', !isKnown && (hasLostZeros('company') || hasLostZeros('branch'))],
    ['neverIssued', !isHeld],
    ['farAhead', leapAt >= 0],
  ]
  const [code] = signs.find(([, isSeen]) => isSeen) ?? []
  const odd = code === 'farAhead' ? beyond.slice(leapAt) : beyond
  if (code !== undefined && draft.ask({ code: 'ours', about: view.summary('numbers', odd) }) !== true)
    draft.refusals.push(...view.summary(code, odd))
}
