import { counterKey } from '@tranca/protocol'
import type { GapRecord, SequenceSpec } from '../contract.ts'
import type { Core } from '../core.ts'
import { Holding, type Owner } from '../graph.ts'
import { HashTable } from '../hash-table.ts'
import { nameOf, namespaceOf, withoutBlankEnds } from '../names.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Timed } from '../timers.ts'
import { valueWithAfter } from './digits.ts'
import type { Failing } from './failing-row.ts'
import type { Failures } from './failures.ts'
import { FreeNumbers } from './free-numbers.ts'
import type { IgnoredSettings, MonthEnds, Seeds } from './period-rows.ts'
import { copySpec } from './spec.ts'

const NOT_PADDED: ReadonlyMap<string, readonly string[]> = new Map()

/**
 * A named sequence of document numbers: its definition, and one counter for each company, branch and period. The row
 * key is `q/<namespace>\0<name>`.
 */
export class Sequence implements Row {
  readonly key: string
  spec: SequenceSpec
  /** The counters of the sequence, by their scope key `<company>\0<branch>\0<period>`. */
  readonly counters = new Map<string, Counter>()
  /**
   * Maps a trimmed scope key (company, branch and period) to the keys of counters that an earlier version created with
   * leading or trailing spaces in the company or branch.
   */
  padded: ReadonlyMap<string, readonly string[]> = NOT_PADDED
  /** The number of counters that the sequence has in each period, by period. */
  readonly periods = new Map<string, number>()
  /**
   * The settings that programs sent in their definition (`spec`) and that were ignored, because the existing sequence
   * has other values.
   */
  ignored: IgnoredSettings | undefined
  /**
   * The threshold for the warning that a counter is running out: once a counter passes this value, fewer than
   * `warnBelow` numbers are left. It is empty if the warning is off, or if the whole sequence has too few numbers to
   * reach the threshold.
   */
  lowAfter: string
  /**
   * The maximum count of numbers that a client may skip in one jump; undefined if the cluster's default limit applies.
   */
  jumpMax: number | undefined
  /**
   * True if the gaps of this sequence must be declared to the tax authority; undefined if no administrator has
   * configured that.
   */
  mustFile: boolean | undefined
  /** True if the sequence is chained: each document contains the hash of the previous document. */
  isChained = false
  /** The most recent earlier prefixes of the sequence that had placeholders such as `{year}`. */
  pastPrefixes: readonly string[] = []
  /** The most recent earlier prefixes of any kind. A program may still state one of them. */
  formerPrefixes: readonly string[] = []
  /** The id of the test copy of the database that this sequence serves. It is set only in a test namespace. */
  testDatabase: number | undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(key: string, spec: SequenceSpec) {
    this.key = key
    this.spec = copySpec(spec)
    this.lowAfter = lowAfter(spec)
  }

  redefine(spec: SequenceSpec): void {
    this.spec = copySpec(spec)
    this.lowAfter = lowAfter(spec)
  }

  addCounter(counter: Counter): void {
    const { scopeKey, period } = counter
    if (!this.counters.has(scopeKey)) this.periods.set(period, (this.periods.get(period) ?? 0) + 1)
    this.counters.set(scopeKey, counter)
  }

  removeCounter({ scopeKey, period }: Counter): void {
    this.counters.delete(scopeKey)
    const left = (this.periods.get(period) ?? 0) - 1
    if (left > 0) this.periods.set(period, left)
    else this.periods.delete(period)
  }

  rowKey(): RowKey<'q'> {
    return `q/${this.key}`
  }

  rowValue() {
    const { jumpMax, mustFile, isChained, pastPrefixes, testDatabase } = this
    return {
      ...copySpec(this.spec),
      ...(jumpMax !== undefined && { jumpMax }),
      ...(mustFile !== undefined && { mustFile }),
      ...(isChained && { isChained }),
      ...(pastPrefixes.length > 0 && { pastPrefixes }),
      ...(this.formerPrefixes.length > 0 && { formerPrefixes: this.formerPrefixes }),
      ...(testDatabase !== undefined && { testDatabase }),
      ...(this.ignored !== undefined && { ignored: this.ignored }),
    }
  }
}

function lowAfter({ warnBelow, width, digits }: SequenceSpec): string {
  return warnBelow === 0 ? '' : valueWithAfter(BigInt(warnBelow), width, digits)
}

/**
 * The counter of one sequence for one company, branch and period. The row key is `c/<key>`.
 * Invariant: in a gapless sequence, each number up to `last` is confirmed, unless it is reserved, free, in a gap record
 * or in doubt, or was in use before the counter began. So confirmed numbers need no memory.
 */
export class Counter implements Row {
  readonly sequence: Sequence
  /** The key of the counter within its sequence: `<company>\0<branch>\0<period>`. */
  readonly scopeKey: string
  /** The full key of the counter: `<namespace>\0<sequence name>\0<company>\0<branch>\0<period>`. */
  readonly key: string
  /** The largest number that the counter has issued or skipped. */
  last: string
  /**
   * The number at which the counter began. Smaller numbers were in use before the counter existed. It is undefined if
   * the first number is not known.
   */
  first: string | undefined
  /**
   * True if the counter may have begun too high, after a seed (initial value) from an earlier period, and no
   * administrator has reviewed that yet.
   */
  isStartSuspect = false
  /** True if a draw without a seed has created the counter. Counters from before feature level 10 do not have it. */
  isUnseeded = false
  /**
   * The last seed (initial value for the counter) that each recent session has sent. Only counters of a period store
   * seeds.
   */
  seeds: Seeds | undefined
  /**
   * The wall-clock time at which the counter's last number most recently increased. It is recorded only for gapless
   * sequences, and rows that earlier releases wrote may lack it.
   */
  movedMs: number | undefined
  monthEnds: MonthEnds | undefined
  /**
   * The wall-clock time at which a number of this counter was most recently given back, or a free number was issued
   * again.
   */
  freeChangedMs: number | undefined
  /**
   * The log index from which entries were lost in a restore, while the counter is on hold; 0 if it is not on hold. The
   * lost entries may have issued numbers after `last`, so the counter issues nothing until an administrator has stated
   * the last number in use.
   */
  heldFrom = 0
  /**
   * The counter's last number before its most recent jump, as long as that jump can be undone. It is empty if the jump
   * created the counter. It becomes undefined as soon as a new number is issued.
   */
  jumpedFrom: string | undefined
  /**
   * If the counter's last jump turned free numbers into gaps, their gap records have this id or a larger one.
   * `sequence.undo` finds the records by it. It is meaningful only while `jumpedFrom` is set.
   */
  jumpGapsFrom: number | undefined
  failing: Failing | undefined
  /** The failures without a known cause, which decide whether free numbers that keep failing are skipped. */
  failures: Failures | undefined
  /**
   * The hash of the last confirmed document, if the sequence is chained (each document contains the hash of the
   * previous one).
   */
  hash = ''
  readonly free: FreeNumbers
  /** The open reservations of the counter, by the reserved number. */
  readonly reserved = new HashTable<Reservation>()
  readonly gaps: Gap[] = []
  /** How many numbers of the counter are in doubt. */
  inDoubt = 0
  #tableKey: string | undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(core: Core, sequence: Sequence, scopeKey: string, last: string) {
    this.sequence = sequence
    this.scopeKey = scopeKey
    this.key = `${sequence.key}\0${scopeKey}`
    this.last = last
    this.free = new FreeNumbers(core, this.key, sequence.spec.digits)
    if (!scopeKey.includes(' ')) return
    const [company = '', branch = '', period] = scopeKey.split('\0')
    const plain = `${withoutBlankEnds(company)}\0${withoutBlankEnds(branch)}\0${period}`
    if (plain === scopeKey) return
    const padded = (sequence.padded === NOT_PADDED ? new Map() : sequence.padded) as Map<
      string,
      readonly string[]
    >
    sequence.padded = padded.set(plain, [...(padded.get(plain) ?? []), scopeKey].sort())
  }

  get period(): string {
    return this.scopeKey.slice(this.scopeKey.lastIndexOf('\0') + 1)
  }

  /** The key that identifies this counter in the table of numbers (`tranca_numbers`) in the application's database. */
  get tableKey(): string {
    if (this.#tableKey === undefined) {
      const [company = '', branch = '', period = ''] = this.scopeKey.split('\0')
      const { key } = this.sequence
      this.#tableKey = counterKey(namespaceOf(key), nameOf(key), { company, branch, period })
    }
    return this.#tableKey
  }

  rowKey(): RowKey<'c'> {
    return `c/${this.key}`
  }

  rowValue() {
    const { last, heldFrom, jumpedFrom, hash, first, freeChangedMs, jumpGapsFrom } = this
    return {
      last,
      ...(heldFrom > 0 && { heldFrom }),
      ...(jumpedFrom !== undefined && { jumpedFrom }),
      ...(hash !== '' && { hash }),
      ...(first !== undefined && { first }),
      ...(freeChangedMs !== undefined && { freeChangedMs }),
      ...(jumpGapsFrom !== undefined && { jumpGapsFrom }),
      ...(this.failing !== undefined && { failing: this.failing }),
      ...(this.failures !== undefined && { failures: this.failures.rowValue() }),
      ...(this.isStartSuspect && { isStartSuspect: true as boolean }),
      ...(this.isUnseeded && { isUnseeded: true as boolean }),
      ...(this.seeds !== undefined && { seeds: this.seeds }),
      ...(this.movedMs !== undefined && { movedMs: this.movedMs }),
      ...(this.monthEnds !== undefined && { monthEnds: this.monthEnds }),
    }
  }
}

/** The link from a reservation to the application database that records whether the reserved number was committed. */
export interface Binding {
  readonly database: number
  /** The wall-clock time at which the number was reserved, in milliseconds since the epoch. */
  readonly reservedMs: number
}

/**
 * A number that an owner holds until it is confirmed or rolled back, or its document is sent out. The field `order` is
 * the id of the reservation. The row key is `r/<order>`.
 */
export class Reservation extends Holding implements Row, Timed {
  readonly timer = 'reservation'
  readonly counter: Counter
  readonly value: string
  /** The cluster time at which the reservation expires; -1 if it lasts as long as its owner. */
  readonly deadlineMs: number
  /** The prefix with which the number was issued; undefined if an earlier release stored the reservation without it. */
  prefix: string | undefined
  binding: Binding | undefined
  /**
   * How many later holders have failed to use this number after an earlier holder was lost; undefined if the number
   * never had a lost holder.
   */
  failures: number | undefined
  /**
   * True if the counter has jumped past this reserved number because another program uses these numbers. A document may
   * have the number, so it must not become free on a rollback.
   */
  isInUse = false
  /** True if the number goes into doubt when the reservation ends without a word from its program. */
  doubts = false
  heapAt = -1
  dirtyAt = -1
  stored = false
  gone = false

  constructor(owner: Owner, order: number, counter: Counter, value: string, deadlineMs: number) {
    super(owner, order)
    this.counter = counter
    this.value = value
    this.deadlineMs = deadlineMs
  }

  get kind(): 'reservation' {
    return 'reservation'
  }

  rowKey(): RowKey<'r'> {
    return `r/${this.order}`
  }

  rowValue() {
    const { prefix, binding, failures } = this
    return {
      counter: this.counter.key,
      value: this.value,
      session: this.owner.session.id,
      owner: this.owner.name,
      deadlineMs: this.deadlineMs,
      ...(prefix !== undefined && { prefix }),
      ...(binding !== undefined && { binding }),
      ...(failures !== undefined && { failures }),
      ...(this.doubts && { doubts: true }),
      ...(this.isInUse && { isInUse: true }),
    }
  }
}

export type Filing = NonNullable<GapRecord['filing']>

/**
 * A gap record: a range of numbers that the counter will not issue, with the reason. The row key is
 * `g/<counter>\0<id>`.
 * A record can be split, replaced or deleted later, for example if the jump that caused it is undone, or if documents
 * turn out to have its numbers.
 */
export class Gap implements Row {
  readonly counterKey: string
  readonly id: number
  record: GapRecord
  dirtyAt = -1
  stored = false
  gone = false

  constructor(counterKey: string, id: number, record: GapRecord) {
    this.counterKey = counterKey
    this.id = id
    this.record = record
  }

  rowKey(): RowKey<'g'> {
    return `g/${this.counterKey}\0${this.id}`
  }

  rowValue(): GapRecord {
    return this.record
  }
}
