import { rowBytes } from '../capacity/namespace.ts'
import { SortedTable } from '../capacity/namespace-table.ts'
import type { GapRecord, SequenceSpec } from '../contract.ts'
import type { Core } from '../core.ts'
import { Claims } from '../database/claims.ts'
import { Databases } from '../database/databases.ts'
import type { Session } from '../graph.ts'
import { nameOf } from '../names.ts'
import { Closures } from '../removal/closures.ts'
import { Attestations } from './attested.ts'
import { Authorization, type AuthorizedRange } from './authorized.ts'
import { Bindings } from './bindings.ts'
import { Doubts } from './doubts.ts'
import { noteMove } from './gap-dates.ts'
import { GapRecords } from './gap-records.ts'
import { HeldCounters } from './held-counters.ts'
import { heldFromOf, setHeldFrom } from './holds.ts'
import type { CounterLookup } from './locate.ts'
import { withPrefixKind } from './prefix.ts'
import type { Reconciliation } from './reconciliation.ts'
import { endReservation } from './reservations.ts'
import { Counter, type Gap, type Reservation, Sequence } from './sequence.ts'
import { Settlements } from './settlements.ts'
import { Suspects } from './suspects.ts'
import { TestCopies } from './test-copies.ts'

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
  lastScope = { company: '', branch: '', period: '', key: '\0\0' }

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
    for (const reservation of [...counter.reserved.values()]) endReservation(this, reservation)
    for (const doubt of this.doubts.of(counter)) this.doubts.remove(doubt)
    for (const [from, to] of counter.free.takeAll()) this.suspects.forget(counter.key, from, to)
    this.gaps.removeLast(counter, counter.gaps.length)
    this.databases.forgetCounter(counter)
    setHeldFrom(this, counter, 0)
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
      const heldFrom = heldFromOf(this, sequence.key, undefined)
      this.linkCounter(counter)
      setHeldFrom(this, counter, heldFrom)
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
}
