import { expect } from '@tranca/messages'
import { counterKey } from '@tranca/protocol'
import { prefixOf, prefixOfPeriod } from '@tranca/protocol/internal'
import { rowBytes } from '../capacity/namespace.ts'
import { SortedTable } from '../capacity/namespace-table.ts'
import { checkNames } from '../capacity/room.ts'
import type { GapRecord, Scope, SequenceSpec } from '../contract.ts'
import { blocksNewCounters, type Core } from '../core.ts'
import { Claims } from '../database/claims.ts'
import { Databases } from '../database/databases.ts'
import type { Session } from '../graph.ts'
import { NUMBER_GUARDS_LEVEL } from '../levels.ts'
import { REASON_LENGTH_MAX, SET_ASIDE_MAX } from '../limits.ts'
import { isName, nameKey, nameOf, namespaceOf, withoutBlankEnds } from '../names.ts'
import { Closures } from '../removal/closures.ts'
import { invalid, type Refusal, refuse } from '../result.ts'
import { Attestations } from './attested.ts'
import { Authorization, type AuthorizedRange, type Unusable } from './authorized.ts'
import { Bindings } from './bindings.ts'
import { checkDefinition, definitionOf } from './definition.ts'
import { countBetween, isValue, successor } from './digits.ts'
import { type DoubtCause, Doubts, HOLDER_LOST } from './doubts.ts'
import { changeFailures, countFailure, type RollbackCause, setFailing } from './failing.ts'
import type { Failure } from './failures.ts'
import { leftOutMs, noteMove } from './gap-dates.ts'
import { GapRecords } from './gap-records.ts'
import { HeldCounters } from './held-counters.ts'
import { isPeriod, periodOf } from './period.ts'
import { withPrefixKind } from './prefix.ts'
import type { Reconciliation } from './reconciliation.ts'
import { Counter, Gap, type Reservation, Sequence } from './sequence.ts'
import { Settlements } from './settlements.ts'
import { checkSameForm } from './spec.ts'
import { Suspects } from './suspects.ts'
import { TestCopies } from './test-copies.ts'

/**
 * The sequence and counter to which a request refers, with their keys. `sequence` and `counter` are undefined if they
 * do not exist yet.
 */
export interface CounterLookup {
  readonly ok: true
  readonly sequence: Sequence | undefined
  readonly sequenceKey: string
  readonly spec: SequenceSpec
  readonly counter: Counter | undefined
  readonly scopeKey: string
  readonly period: string
}

interface CounterRequest {
  readonly name: string
  readonly scope: Scope
  readonly spec?: SequenceSpec
}

/**
 * The state of all sequences and counters, with the basic changes that operations make to them. The rules of each
 * operation are in a separate file.
 */
export class Sequences {
  readonly core: Core
  readonly table: SortedTable<Sequence>
  /** The counters whose `failing` field is set, which counts the rollbacks of their next number. */
  readonly withFailing = new Set<Counter>()
  /** The counters of all sequences, sorted by their full key. Restores, listings and background jobs use this table. */
  readonly counters: SortedTable<Counter>
  /** The counters that are on hold: after a restore, they issue no numbers until they are released. */
  readonly heldCounters: HeldCounters
  /**
   * An in-memory set of every counter that has gap records or free numbers. It may also contain counters that had them
   * earlier. The set is not stored.
   */
  readonly irregular = new Set<Counter>()
  readonly gaps: GapRecords
  readonly attested: Attestations
  readonly reconciliations: SortedTable<Reconciliation>
  /** The ranges of numbers that the tax authority has authorized, by the key of their counter. */
  readonly authorized: SortedTable<Authorization>
  readonly testCopies: TestCopies
  readonly doubts: Doubts
  readonly suspects: Suspects
  /** The reservations that are recorded in an application database, indexed by the id of that database. */
  readonly bound = new Bindings<Reservation>()
  readonly settlements: Settlements
  readonly databases: Databases
  readonly claims: Claims
  readonly closures: Closures
  /**
   * A cache of the last requested company, branch and period with their scope key. Most requests use the same scope as
   * the previous request.
   */
  #lastScope = { company: '', branch: '', period: '', key: '\0\0' }

  constructor(core: Core) {
    this.core = core
    const { namespaces } = core
    this.table = new SortedTable(namespaces, 'sequences', rowBytes.sequence)
    this.testCopies = new TestCopies(this.table)
    this.counters = new SortedTable(namespaces, 'counters', rowBytes.counter)
    this.reconciliations = new SortedTable(namespaces, 'reports', rowBytes.report)
    this.authorized = new SortedTable(namespaces, 'reports', rowBytes.authorization)
    this.heldCounters = new HeldCounters(namespaces)
    this.gaps = new GapRecords(core, this.irregular)
    this.attested = new Attestations(core)
    this.doubts = new Doubts(core)
    this.suspects = new Suspects(core)
    this.settlements = new Settlements(core)
    this.databases = new Databases(core)
    this.claims = new Claims(core, this.databases)
    this.closures = new Closures(core)
  }

  get held(): number {
    return this.heldCounters.table.size
  }

  /**
   * Validates the name and scope of a request, and finds its sequence and counter. A missing sequence is not an error
   * if the request includes a definition (`spec`). Changes no state.
   */
  locate(session: Session, { name, scope, spec }: CounterRequest): CounterLookup | Refusal {
    if (!isValidKeyPart(name) || !isName(name)) return invalid('name', name, expect('noNul'))
    if (!isValidKeyPart(scope.company))
      return invalid('scope.company', scope.company, expect('textWithoutNul'))
    if (!isValidKeyPart(scope.branch)) return invalid('scope.branch', scope.branch, expect('textWithoutNul'))
    const { period: given } = scope
    if (given !== undefined && !isValidKeyPart(given))
      return invalid('scope.period', given, expect('textWithoutNul'))
    const sequenceKey = nameKey(session.namespace, name)
    const sequence = this.table.get(sequenceKey)
    if (spec !== undefined) {
      const bad =
        sequence === undefined ? checkDefinition(this.core, spec) : checkSameForm(sequence.spec, spec)
      if (bad !== undefined) return bad
    }
    const inForce = sequence?.spec ?? (spec && definitionOf(this.core, spec))
    if (inForce === undefined) return this.unknown(session.namespace, name)
    const period = this.period(inForce, given)
    const scopeKey = this.scopeKeyOf(sequence, scope, period)
    const counter = sequence?.counters.get(scopeKey)
    if (counter === undefined && given) {
      const bad = this.#checkPeriod(given, inForce)
      if (bad !== undefined) return bad
    }
    const gone = this.closures.checkGone(sequenceKey, scopeKey, counter)
    return gone ?? { ok: true, sequence, sequenceKey, spec: inForce, counter, scopeKey, period }
  }

  /**
   * Finds the sequence and counter like {@link locate}, and also refuses a counter that is closed for removal. Use it
   * for operations that move the counter.
   */
  locateOpen(session: Session, asked: CounterRequest): CounterLookup | Refusal {
    const place = this.locate(session, asked)
    return (place.ok && this.closures.check(place.sequenceKey, place.scopeKey, place.counter)) || place
  }

  /**
   * Returns the refusal for a sequence that does not exist: `sequenceRemoved` if an administrator has removed the name,
   * or else `unknownSequence`.
   */
  unknown(namespace: string, name: string): Refusal {
    return this.closures.checkName(nameKey(namespace, name)) ?? refuse('unknownSequence', { name })
  }

  /**
   * Returns the key of the counter for a company, branch and period. Leading and trailing spaces in company and branch
   * are ignored, because two counters for one branch would put the same number on two documents. A counter that an
   * earlier version created with such spaces stays in use, also for other spellings that have no counter.
   */
  scopeKeyOf(
    sequence: Sequence | undefined,
    scope: Pick<Scope, 'company' | 'branch'>,
    period: string,
  ): string {
    const key = this.#spelledKey(sequence, scope, period)
    if (sequence === undefined || sequence.padded.size === 0) return key
    const { counters, padded } = sequence
    return counters.has(key) ? key : (padded.get(key)?.find((other) => counters.has(other)) ?? key)
  }

  #spelledKey(
    sequence: Sequence | undefined,
    { company, branch }: Pick<Scope, 'company' | 'branch'>,
    period: string,
  ): string {
    const last = this.#lastScope
    if (last.company === company && last.branch === branch && last.period === period) return last.key
    const key = `${company}\0${branch}\0${period}`
    const [plainCompany, plainBranch] = [withoutBlankEnds(company), withoutBlankEnds(branch)]
    if (plainCompany !== company || plainBranch !== branch) {
      const isKept = sequence?.counters.has(key) === true
      return isKept ? key : `${plainCompany}\0${plainBranch}\0${period}`
    }
    this.#lastScope = { company, branch, period, key }
    return key
  }

  /**
   * Refuses a period text that is not a valid period of the sequence. Each period has a separate counter, so an invalid
   * period would create an extra counter that repeats numbers. Only new counters are checked, so a counter that an
   * earlier version created for such a period stays in use.
   */
  #checkPeriod(given: string, { reset, utcOffsetMinutes }: SequenceSpec): Refusal | undefined {
    if (isPeriod(given, reset)) return undefined
    const now = periodOf(this.core.wallMs, utcOffsetMinutes, reset)
    const expected = reset === 'never' ? expect('noPeriod') : expect('periodForm', { reset, example: now })
    return invalid('scope.period', given, expected)
  }

  period(spec: SequenceSpec, given: string | undefined): string {
    if (given !== undefined && given !== '') return given
    return periodOf(this.core.wallMs, spec.utcOffsetMinutes, spec.reset)
  }

  /**
   * Refuses a new reservation in a chained sequence while another number of the counter is reserved or in doubt. Each
   * document needs the hash of the previous one, so only one can be in progress.
   */
  checkChain(name: string, { sequence, counter }: CounterLookup): Refusal | undefined {
    if (sequence?.isChained !== true || counter === undefined) return undefined
    // The commands that the refusal's text suggests must name the counter.
    const where = () =>
      this.core.level >= NUMBER_GUARDS_LEVEL && { namespace: namespaceOf(counter.key), ...scopeOf(counter) }
    let reservation: Reservation | undefined
    for (const one of counter.reserved.values()) {
      if (reservation === undefined || one.order < reservation.order) reservation = one
    }
    if (reservation !== undefined) {
      const { value, order: id, owner } = reservation
      return refuse('chainOpen', {
        name,
        value,
        id,
        inDoubt: false,
        client: owner.session.client,
        ...where(),
      })
    }
    if (counter.inDoubt === 0) return undefined
    const inDoubt = this.doubts.of(counter)
    const doubt = inDoubt.reduce((first, one) => (one.id < first.id ? one : first))
    return refuse('chainOpen', {
      name,
      value: doubt.value,
      id: doubt.id,
      inDoubt: true,
      client: doubt.client,
      ...where(),
    })
  }

  /** Returns a refusal if the request would create a sequence or counter for which the namespace has no capacity. */
  checkRoom(place: CounterLookup): Refusal | undefined {
    if (place.counter !== undefined) return undefined
    const { core, counters } = this
    const namespace = namespaceOf(place.sequenceKey)
    return (
      (place.sequence === undefined ? core.namespaces.check(namespace, 'sequences') : undefined) ??
      checkNames(core, counters, namespace, this.#hasOtherPeriod(place) ? 'periods' : 'counters')
    )
  }

  #hasOtherPeriod({ sequence, scopeKey }: CounterLookup): boolean {
    if (sequence === undefined || sequence.spec.reset === 'never') return false
    const branch = scopeKey.slice(0, scopeKey.lastIndexOf('\0'))
    if (this.counters.lastBelow(`${sequence.key}\0${branch}`) !== undefined) return true
    for (const [plain, keys] of sequence.padded)
      if (plain.startsWith(`${branch}\0`) && keys.some((key) => sequence.counters.has(key))) return true
    return false
  }

  /** Returns a refusal if the limit on numbers in doubt is reached. The limit applies to each namespace. */
  checkDoubts({ account, namespace }: Session, withBound: boolean): Refusal | undefined {
    const { core, doubts, bound } = this
    const { doubtsMax: max } = core.limits
    if (doubts.size + (withBound ? bound.size : 0) < max) return undefined
    const own = doubts.countIn(namespace) + (withBound ? account!.boundCount : 0)
    return own < max ? undefined : refuse('doubtsExceeded', { max })
  }

  /**
   * Refuses to issue numbers from a counter that is on hold after a restore, because the lost log entries may have
   * issued these numbers already.
   */
  checkHeld(name: string, place: CounterLookup): Refusal | undefined {
    const { sequenceKey, counter } = place
    // The counter does not exist, but a client has reported a committed number of it. So the restore has lost the
    // counter, and it must not begin again as a new one.
    const isClaimed = counter === undefined && this.claimAt(place) !== undefined
    const heldFrom = isClaimed ? this.core.loss!.index : this.heldFrom(sequenceKey, counter)
    if (heldFrom === 0) return undefined
    return refuse('sequenceHeld', { name, heldFrom, ...(counter && { last: counter.last }) })
  }

  /**
   * Returns true if an administrator must still state the counter's last number after a restore: the counter is on
   * hold, or a client has reported a committed number that the cluster had lost.
   */
  isHeldOrClaimed(counter: Counter): boolean {
    if (counter.heldFrom > 0) return true
    const namespace = namespaceOf(counter.key)
    return (
      this.claims.table.in(namespace).size > 0 &&
      this.claims.largestOf(namespace, counter.tableKey) !== undefined
    )
  }

  /**
   * Returns the largest number that a client has reported as committed after a restore, if it is above the counter's
   * last number; otherwise undefined.
   */
  claimAt(place: Pick<CounterLookup, 'sequenceKey' | 'spec' | 'counter' | 'scopeKey'>): string | undefined {
    const { sequenceKey, spec, counter } = place
    if (this.claims.table.size === 0) return undefined
    const namespace = namespaceOf(sequenceKey)
    if (this.claims.table.in(namespace).size === 0) return undefined
    const value = this.claims.largestOf(namespace, counterKey(namespace, nameOf(sequenceKey), scopeOf(place)))
    const isAbove = value !== undefined && value > (counter?.last ?? '')
    return isAbove && isValue(value, spec.digits, spec.width) ? value : undefined
  }

  /**
   * Returns the log index of the restore that keeps a counter on hold, or 0 if the counter may issue numbers. A counter
   * that does not exist can be on hold too, because the lost log entries may have created it.
   */
  heldFrom(sequenceKey: string, counter: Counter | undefined): number {
    if (counter !== undefined) return counter.heldFrom
    const { loss } = this.core
    if (loss === undefined) return 0
    const isExpected = loss.floors?.some((one) => one.sequenceKey === sequenceKey)
    return isExpected || blocksNewCounters(loss, namespaceOf(sequenceKey)) ? loss.index : 0
  }

  hold(counter: Counter, heldFrom: number): void {
    counter.heldFrom = heldFrom
    this.heldCounters.update(counter)
    // The last jump of a counter on hold cannot be undone, because the lost log entries may have issued numbers after
    // that jump.
    if (heldFrom > 0) counter.jumpedFrom = undefined
    this.core.rows.mark(counter)
  }

  define(key: string, spec: SequenceSpec): Sequence {
    const sequence = new Sequence(key, withPrefixKind(spec))
    this.table.set(key, sequence)
    this.core.rows.mark(sequence)
    return sequence
  }

  linkCounter(counter: Counter): void {
    counter.sequence.addCounter(counter)
    this.counters.set(counter.key, counter)
  }

  /**
   * Removes a counter with its reservations, numbers in doubt, free numbers and gap records. No record of its unsettled
   * numbers is kept.
   */
  removeCounter(counter: Counter): void {
    for (const reservation of [...counter.reserved.values()]) this.endReservation(reservation)
    for (const doubt of this.doubts.of(counter)) this.doubts.remove(doubt)
    for (const [from, to] of counter.free.takeAll()) this.suspects.forget(counter.key, from, to)
    this.gaps.removeLast(counter, counter.gaps.length)
    this.databases.forgetCounter(counter)
    this.hold(counter, 0)
    this.irregular.delete(counter)
    this.withFailing.delete(counter)
    counter.sequence.removeCounter(counter)
    this.counters.delete(counter.key)
    this.core.rows.remove(counter)
  }

  addFree(counter: Counter, value: string): void {
    counter.free.add(value)
    this.irregular.add(counter)
  }

  /**
   * Sets the counter's last number to `value`, and first creates the sequence and the counter if they do not exist.
   * Emits the event `sequence.low` when the counter begins to run out of numbers.
   */
  moveTo(place: CounterLookup, value: string, session: Session, owner: string): Counter {
    const sequence = place.sequence ?? this.define(place.sequenceKey, place.spec)
    let { counter } = place
    const before = counter?.last ?? ''
    if (counter === undefined) {
      counter = new Counter(this.core, sequence, place.scopeKey, value)
      const heldFrom = this.heldFrom(sequence.key, undefined)
      this.linkCounter(counter)
      this.hold(counter, heldFrom)
    }
    if (sequence.spec.kind === 'gapless') noteMove(counter, this.core.wallMs)
    counter.last = value
    counter.jumpedFrom = undefined
    counter.jumpGapsFrom = undefined
    this.core.rows.mark(counter)
    const { lowAfter } = sequence
    if (lowAfter !== '' && value > lowAfter && before <= lowAfter) {
      this.core.emitValue('sequence.low', session.namespace, nameOf(sequence.key), session.id, owner, value)
    }
    return counter
  }

  /**
   * Stores the first number of a counter that `moveTo` has just created. Call it after `moveTo`, with the same `place`.
   */
  noteFirst(place: CounterLookup, counter: Counter, first: string | undefined): void {
    if (place.counter === undefined) counter.first = first
  }

  noteFreeChanged(counter: Counter): void {
    counter.freeChangedMs = this.core.wallMs
    this.core.rows.mark(counter)
  }

  #forgetFailures(counter: Counter, from: string, to: string): void {
    if (counter.failures !== undefined) changeFailures(this, counter, (all) => all.forget(from, to))
    const { failing } = counter
    if (failing !== undefined && from <= failing.value && failing.value <= to) setFailing(this, counter)
  }

  /** Returns the gap record of the counter's last jump; undefined if the jump skipped no number. */
  jumpOf({ gaps, last }: Counter): Gap | undefined {
    return gaps.findLast(({ record }) => record.to === last)
  }

  /**
   * Undoes the counter's last jump, and returns the deleted gap record. The caller must check that no number was issued
   * after the jump. If the jump created the counter, the counter is removed.
   */
  takeBack(counter: Counter): GapRecord | undefined {
    const { jumpedFrom = '' } = counter
    const gap = this.jumpOf(counter)
    if (gap !== undefined) this.gaps.remove(counter, gap)
    if (jumpedFrom === '') {
      this.removeCounter(counter)
      return undefined
    }
    counter.last = jumpedFrom
    counter.jumpedFrom = undefined
    this.core.rows.mark(counter)
    return gap?.record
  }

  addReservation(reservation: Reservation): void {
    const { counter, owner } = reservation
    counter.reserved.set(reservation.value, reservation)
    if (reservation.binding !== undefined) {
      this.bound.add(reservation, reservation.binding)
      owner.session.account!.boundCount += 1
    }
    owner.addHolding(reservation)
    owner.session.reservationCount += 1
    if (reservation.deadlineMs >= 0) this.core.timers.set(reservation)
  }

  /** Ends a reservation. The caller decides whether the number becomes confirmed, free or in doubt. */
  endReservation(reservation: Reservation): void {
    const { counter, owner } = reservation
    this.core.timers.clear(reservation)
    this.core.rows.remove(reservation)
    counter.reserved.delete(reservation.value)
    if (reservation.binding !== undefined) {
      this.bound.delete(reservation, reservation.binding)
      owner.session.account!.boundCount -= 1
    }
    owner.session.reservationCount -= 1
    owner.removeHolding(reservation)
  }

  /** Ends a reservation and puts its number in doubt (the number may or may not be on a document). */
  doubt(
    reservation: Reservation,
    cause: DoubtCause,
    by: { readonly session: Session; readonly name: string },
  ): void {
    const { counter, value } = reservation
    this.endReservation(reservation)
    this.doubts.add(reservation, cause)
    this.#forgetFailures(counter, value, value)
    const { namespace, id } = by.session
    const document = 'document' in cause ? cause.document : ''
    this.core.emitReason(
      'sequence.departed',
      namespace,
      nameOf(counter.sequence.key),
      id,
      by.name,
      value,
      document,
    )
  }

  /**
   * Ends a reservation that was not confirmed. Any `reason` other than `rolledBack` means that the holder was lost and
   * may have committed the number. If a database records that reservation, the number stays in doubt until the database
   * answers; without a database, it stays in doubt until somebody settles it. If its request has not asked for that
   * (`doubts`), or if the program has released its owner, it becomes free and is marked as suspect.
   * A number that a stored document seems to have already is set aside instead of becoming free.
   */
  giveBack(
    reservation: Reservation,
    reason: string,
    rollback: Failure = 'rollback',
    cause?: RollbackCause,
  ): void {
    const { counter, owner, value, binding } = reservation
    const isLost = reason !== 'rolledBack'
    if (isLost && binding !== undefined) {
      this.doubt(reservation, { binding, failures: reservation.failures }, owner)
      return
    }
    if (isLost && reservation.doubts && reason !== 'ownerReleased') {
      this.doubt(reservation, { document: HOLDER_LOST }, owner)
      return
    }
    const first = isLost ? 0 : undefined
    const failures = reservation.failures === undefined ? first : reservation.failures + 1
    const failure = isLost ? 'lost' : rollback
    const isStored = cause === 'numberStored' && counter.inDoubt < SET_ASIDE_MAX
    if (isStored || reservation.isInUse || counter.failures?.isInUse(value)) {
      this.doubt(reservation, { isSetAside: true }, owner)
      return
    }
    this.endReservation(reservation)
    this.addFree(counter, value)
    this.noteFreeChanged(counter)
    if (failures !== undefined) this.suspects.add(counter.key, value, failures)
    countFailure(this, reservation, failure, failures, cause)
    this.core.emitReason(
      'sequence.returned',
      owner.session.namespace,
      nameOf(counter.sequence.key),
      owner.session.id,
      owner.name,
      value,
      reason,
    )
  }

  /**
   * Returns true if the sequence's kind, digits, width and reset period must not change, because it has counters,
   * authorized ranges or closed periods. Existing ranges would be meaningless for numbers of another format.
   */
  isFormFixed({ key, counters, spec }: Sequence): boolean {
    // A sequence with closed periods must keep its reset period. With another kind of period, the numbers of a closed
    // period would be issued again.
    if (spec.reset !== 'never' && this.closures.closedBefore(key) !== undefined) return true
    return counters.size > 0 || this.authorized.lastBelow(key) !== undefined
  }

  /**
   * Replaces the authorized ranges of the counter with this key. An empty list removes the restriction, so that every
   * number may be issued.
   */
  authorize(key: string, ranges: readonly AuthorizedRange[]): void {
    const before = this.authorized.get(key)
    if (ranges.length === 0) {
      if (before !== undefined) this.core.rows.remove(before)
      this.authorized.delete(key)
      return
    }
    const authorization = before ?? new Authorization(key, { ranges })
    authorization.ranges = ranges
    this.authorized.set(key, authorization)
    this.core.rows.mark(authorization)
  }

  recordUnusable(counter: Counter, unusable: Unusable, session: Session, owner: string): void {
    const { from, to, kind, why } = unusable
    const numbers = countBetween(from, to, counter.sequence.spec.digits)
    const reason = why.slice(0, REASON_LENGTH_MAX)
    this.recordGap(counter, { from, to, kind, reason, numbers }, session, owner)
  }

  /**
   * Writes a gap record for a range of numbers that the counter will never issue. Returns how many numbers the record
   * has.
   */
  recordGap(
    counter: Counter,
    gap: Pick<GapRecord, 'from' | 'to' | 'kind' | 'reason' | 'wasConfirmed'> & {
      readonly numbers: bigint
      /**
       * A wall-clock time at which the numbers were already without a document. The gap record is dated no later than
       * this time.
       */
      readonly sinceMs?: number | undefined
      /**
       * True if documents have these numbers. They were never skipped, so the gap record gets the current time and is
       * not backdated.
       */
      readonly isUsed?: boolean
    },
    session: Pick<Session, 'id' | 'client' | 'namespace'>,
    owner: string,
  ): number {
    const { from, to, kind, reason, numbers, wasConfirmed } = gap
    const count = toSafeCount(numbers)
    const name = nameOf(counter.sequence.key)
    const { wallMs: recordedMs } = this.core
    const wallMs = gap.isUsed
      ? recordedMs
      : Math.max(
          0,
          Math.min(
            recordedMs,
            gap.sinceMs ?? recordedMs,
            leftOutMs(counter, from, this.authorized.get(counter.key)),
          ),
        )
    const entry = new Gap(counter.key, this.core.nextOrder(), {
      name,
      scope: scopeOf(counter),
      from,
      to,
      count,
      kind,
      reason,
      session: session.id,
      client: session.client,
      owner,
      wallMs,
      ...(wasConfirmed && { wasConfirmed }),
      ...(wallMs < recordedMs && { recordedMs }),
    })
    this.gaps.add(counter, entry)
    this.#forgetFailures(counter, from, to)
    this.suspects.forget(counter.key, from, to)
    this.databases.forget(counter, { from, to })
    const value = from === to ? from : `${from}..${to}`
    this.core.emitReason(
      'sequence.gap',
      session.namespace,
      name,
      session.id,
      owner,
      value,
      entry.record.reason,
    )
    return count
  }
}

/** Returns the prefix of a counter's numbers. The scope is split only if the prefix needs it, because every draw asks. */
export function prefixAt(place: Pick<CounterLookup, 'spec' | 'scopeKey' | 'period'>): string {
  const { spec, period } = place
  return spec.hasScopePrefix === true ? prefixOf(spec, scopeOf(place)) : prefixOfPeriod(spec, period)
}

export function placeOf(counter: Counter): CounterLookup {
  const { sequence, scopeKey } = counter
  const { key: sequenceKey, spec } = sequence
  return { ok: true, sequence, sequenceKey, spec, counter, scopeKey, period: scopeOf(counter).period }
}

/**
 * Returns the number after the counter's last number, or the sequence's start value if the counter does not exist.
 * Returns undefined if the counter has run out of numbers.
 */
export function nextNew(counter: Counter | undefined, spec: SequenceSpec): string | undefined {
  return counter === undefined ? spec.start : successor(counter.last, spec.digits)
}

/**
 * Returns the free (returned) number that the next reservation gets; undefined if it should get a new number. Free
 * numbers that keep failing are skipped between their retries, unless the counter has run out of new numbers.
 */
export function nextFree(counter: Counter | undefined): string | undefined {
  if (counter?.failures === undefined) return counter?.free.first()
  const { free, last, sequence } = counter
  const hasNew = successor(last, sequence.spec.digits) !== undefined
  return nextFreeIn(counter, '', last) ?? (hasNew ? undefined : free.first())
}

/**
 * Returns the free (returned) number in `from`..`to` that the next reservation gets; undefined if it should get a
 * larger number. Free numbers that keep failing are skipped between their retries. A chained sequence skips none,
 * because it must keep its order.
 */
export function nextFreeIn(
  { free, failures, sequence }: Counter,
  from: string,
  to: string,
): string | undefined {
  if (failures !== undefined && !sequence.isChained) return failures.nextIn(from, to)
  return free.firstIn(from, to)
}

export function scopeOf({ scopeKey }: Pick<Counter, 'scopeKey'>): {
  company: string
  branch: string
  period: string
} {
  const [company, branch, period] = scopeKey.split('\0') as [string, string, string]
  return { company, branch, period }
}

/** Converts a count to a `number`. The result is exact up to 2^53 - 1, and larger counts are capped at that value. */
export function toSafeCount(count: bigint): number {
  const max = BigInt(Number.MAX_SAFE_INTEGER)
  return Number(count < max ? count : max)
}

function isValidKeyPart(part: string): boolean {
  return typeof part === 'string' && part.length <= 512 && !part.includes('\0')
}
