import { expect } from '@tranca/messages'
import type { RequestOf, ResultOf } from '@tranca/protocol'
import type { GapRecord } from '../contract.ts'
import { GAP_RULES_LEVEL } from '../levels.ts'
import { isOwner, nameKey, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
import { changedMeanwhile, seenIn } from '../seen.ts'
import { isHeldOrClaimed } from './holds.ts'
import { unknownSequence } from './locate.ts'
import { periodOf } from './period.ts'
import { isOnDocument } from './reconciled.ts'
import type { Counter, Filing, Gap } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import { strandedOf } from './stranded.ts'

// The operation `sequence.file` records the state of a gap's declaration to the tax authority, such as filed, accepted
// or rejected. The numbers of the gap never change.

/**
 * The owner name with which the comparison with the ERP's documents (`reconcile`) marks gap numbers as used. Later
 * comparisons expect a document for each number that is marked with this name.
 */
export const RECONCILE = 'reconcile'

type State = RequestOf<'sequence.file'>['state']

/**
 * For each filing state of a gap, the states from which it can be reached. The empty string means that the gap has not
 * been filed. Setting the same state again is allowed, because a client may retry after a lost response.
 */
const allowedPreviousStates: { readonly [S in State]: readonly (State | '')[] } = {
  exported: ['', 'exported', 'rejected', 'reopened'],
  filed: ['', 'exported', 'filed', 'rejected', 'reopened'],
  accepted: ['exported', 'filed', 'accepted'],
  rejected: ['exported', 'filed', 'rejected'],
  reopened: ['accepted', 'rejected', 'exported', 'filed', 'reopened', 'used'],
  // An `accepted` gap cannot be marked as `used` directly. The tax authority has registered its numbers as unused, so a
  // person must review and reopen the gap first.
  used: ['', 'exported', 'filed', 'rejected', 'reopened', 'used'],
}

interface Looked extends Found {
  readonly gaps: readonly Gap[]
}

export const sequenceFile: SessionCommand<'sequence.file', Looked> = {
  look({ sequences }, { namespace }, request) {
    const { owner, name, gaps: ids, state, protocol, code } = request
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    const sequence = sequences.table.get(nameKey(namespace, name))
    if (sequence === undefined) return unknownSequence(sequences, namespace, name)
    if (!Object.hasOwn(allowedPreviousStates, state))
      return invalid('state', state, expect('anyOf', { options: Object.keys(allowedPreviousStates) }))
    if (state === 'accepted' && protocol === '') return invalid('protocol', protocol, expect('protocol'))
    if (state === 'rejected' && code === '') return invalid('code', code, expect('rejection'))
    const found = new Map<number, readonly [Counter, Gap]>()
    for (const counter of sequence.counters.values())
      for (const gap of counter.gaps) found.set(gap.id, [counter, gap])
    const seen = seenIn(sequences.core, request)
    const gaps: Gap[] = []
    for (const id of ids) {
      const [counter, gap] = found.get(id) ?? []
      if (counter === undefined || gap === undefined) return invalid('gaps', id, expect('gapId', { name }))
      const is = gap.record.filing?.state ?? ''
      const now = { is: is || 'open', protocol: gap.record.filing?.protocol ?? '' }
      if (seen !== undefined && (seen.state !== now.is || seen.protocol !== now.protocol))
        return changedMeanwhile('filing', { gap: id, ...now })
      if (!allowedPreviousStates[state].includes(is))
        return refuse('badFiling', { gap: id, is: now.is, wanted: state })
      if (state === 'exported' && sequences.core.level >= GAP_RULES_LEVEL) {
        const { withheld } = withholding(sequences, counter, gap.record)
        if (withheld === 'held' || withheld === 'document')
          return invalid('gaps', id, expect('declarableGap'))
      }
      gaps.push(gap)
    }
    return { ok: true, gaps }
  },

  take({ core, history }, session, { owner, name, state, protocol, code }, { gaps }) {
    const { client, namespace } = session
    const value = gaps.map(({ id }) => id).join(' ')
    history.record('sequence.filed', session, { name, value, reason: state, namespace })
    for (const gap of gaps) {
      // If the request has no protocol (receipt) number from the tax authority, the gap keeps its previous one, unless
      // the gap is exported anew.
      const before = gap.record.filing
      const filing: Filing = {
        state,
        protocol: protocol === '' && state !== 'exported' ? (before?.protocol ?? '') : protocol,
        code,
        client,
        owner,
        wallMs: core.wallMs,
      }
      gap.record = { ...gap.record, filing }
      core.rows.mark(gap)
    }
    return { ok: true, value: { count: gaps.length } }
  },
}

type Withheld = Pick<ResultOf<'sequence.gaps'>['gaps'][number], 'withheld'>

/**
 * Returns why undeclared numbers of a counter must not be offered or exported for a declaration, or an empty object if
 * they may be. A declaration cannot be taken back.
 */
export function withholding(
  sequences: Sequences,
  counter: Counter,
  gap: Pick<GapRecord, 'from' | 'to' | 'filing'> & { readonly kind?: GapRecord['kind'] },
): Withheld {
  const { spec, mustFile = spec.kind === 'gapless' } = counter.sequence
  if (isHeldOrClaimed(sequences, counter)) return { withheld: 'held' }
  if (isOnDocument(sequences, counter, gap)) return { withheld: 'document' }
  if (!mustFile) return { withheld: 'exempt' }
  const isSkipped = gap.kind === 'lost' || gap.kind === 'jump'
  return isSkipped && gap.filing === undefined ? { withheld: 'unknown' } : {}
}

export interface Unfiled {
  readonly count: number
  /** How many of the undeclared gaps are past the deadline for their declaration to the tax authority. */
  readonly overdue: number
}

/**
 * Counts the undeclared gaps in the sequences whose gaps must be declared to the tax authority. Each run of stranded
 * numbers (free numbers that no document will get) counts as a gap too. It scans all counters that have gaps or free
 * numbers.
 */
export function unfiledGaps(sequences: Sequences, wallMs: number): Unfiled {
  let count = 0
  let overdue = 0
  for (const counter of sequences.irregular) {
    if (counter.gaps.length === 0 && counter.free.size === 0) sequences.irregular.delete(counter)
    if (!counter.sequence.mustFile) continue
    const { utcOffsetMinutes } = counter.sequence.spec
    const add = (sinceMs: number) => {
      count += 1
      const today = periodOf(wallMs, utcOffsetMinutes, 'day')
      if (today > dueDay(periodOf(sinceMs, utcOffsetMinutes, 'month'))) overdue += 1
    }
    for (const run of strandedOf(sequences, counter, wallMs)) add(run.wallMs)
    for (const gap of counter.gaps) if (isUnfiled(gap)) add(gap.record.wallMs)
  }
  return { count, overdue }
}

/**
 * Returns true if the gap still has to be declared to the tax authority. A gap of unauthorized numbers needs no
 * declaration, because these numbers could never be issued.
 */
export function isUnfiled({ record: { kind, filing } }: Gap): boolean {
  const state = filing?.state
  return kind !== 'unauthorized' && state !== 'accepted' && state !== 'filed' && state !== 'used'
}

/**
 * Returns true if a gap was never filed, or its declaration was rejected or reopened. In any other state, the tax
 * authority may have registered the numbers as unused, or they are recorded as used.
 */
export function isOpenFiling(filing: Filing | undefined): boolean {
  return filing === undefined || filing.state === 'rejected' || filing.state === 'reopened'
}

/**
 * Returns the deadline for declaring a gap of the given month. In Brazil, it is the 10th day of the following month.
 */
export function dueDay(month: string): string {
  const [year = 0, number = 0] = month.split('-').map(Number)
  const next = number === 12 ? `${year + 1}-01` : `${year}-${String(number + 1).padStart(2, '0')}`
  return `${next}-10`
}
