import { counterKey } from '@tranca/protocol'
import type { GapRecord, SequenceSpec } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Failures } from '../frozen/failures.ts'
import type { Rollbacks } from '../frozen/rollbacks.ts'
import { Holding, type Owner } from '../graph.ts'
import { HashTable } from '../hash-table.ts'
import { nameOf, namespaceOf, withoutBlankEnds } from '../names.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Timed } from '../timers.ts'
import { valueWithAfter } from './digits.ts'
import type { Failing } from './failing-row.ts'
import { FreeNumbers } from './free-numbers.ts'
import type { IgnoredSettings, MonthEnds, Seeds } from './period-rows.ts'
import { copySpec } from './spec.ts'

const NOT_PADDED: ReadonlyMap<string, readonly string[]> = new Map()

/** A named sequence: its form, and a counter for each scope. Row `q/<namespace>\0<name>`. */
export class Sequence implements Row {
  readonly key: string
  spec: SequenceSpec
  /** By `company \0 branch \0 period`. */
  readonly counters = new Map<string, Counter>()
  /** Keys of counters that an earlier version made with blanks at the ends of company or branch, by the key without them. */
  padded: ReadonlyMap<string, readonly string[]> = NOT_PADDED
  /** How many counters each period has. */
  readonly periods = new Map<string, number>()
  /** What programs have asked for in vain with their `spec`. */
  ignored: IgnoredSettings | undefined
  /** Passing this value leaves fewer than `warnBelow` values; '' = off, or passed from the start. */
  lowAfter: string
  /** How many numbers a client may skip at once; undefined: as many as the limits say. */
  jumpMax: number | undefined
  /** Its gaps must be declared to the tax authority. Undefined: nobody has said. */
  mustFile: boolean | undefined
  /** Each document has the hash of the one before. */
  isChained = false
  /** The last prefixes with a period that it had before. */
  pastPrefixes: readonly string[] = []
  /** Only in a namespace for tests: the id of the copy of the database. */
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
      ...(testDatabase !== undefined && { testDatabase }),
      ...(this.ignored !== undefined && { ignored: this.ignored }),
    }
  }
}

function lowAfter({ warnBelow, width, digits }: SequenceSpec): string {
  return warnBelow === 0 ? '' : valueWithAfter(BigInt(warnBelow), width, digits)
}

/**
 * The numbers of one scope. Row `c/<key>`.
 * Invariant: each number up to `last` was issued or explained: it is reserved, or free, or in the gap
 * ledger, or in doubt, or was in use before the counter began, or else is confirmed. Confirmed numbers need no
 * memory.
 */
export class Counter implements Row {
  readonly sequence: Sequence
  /** `company \0 branch \0 period`. */
  readonly scopeKey: string
  /** `namespace \0 name \0 company \0 branch \0 period`. */
  readonly key: string
  /** The largest number issued or jumped over. */
  last: string
  /** Smaller numbers were in use before it began. Undefined: that is not known. */
  first: string | undefined
  /** It may have begun after a seed of an earlier period, and nobody has looked at that yet. */
  isStartSuspect = false
  /** Only of a period: the last seed of each of the last sessions. */
  seeds: Seeds | undefined
  /** Wall clock at which `last` last grew. */
  movedMs: number | undefined
  monthEnds: MonthEnds | undefined
  /** Wall clock at which a number last came back or was issued again. */
  freeChangedMs: number | undefined
  /**
   * Above 0: restored from this index, and numbers after `last` may have been issued since. Nothing is issued until
   * an administrator has said up to where.
   */
  heldFrom = 0
  /**
   * Its last change was a jump from this number ('': it had none), and can be taken back. Undefined as soon as a number
   * was issued.
   */
  jumpedFrom: string | undefined
  /** If the last jump took free numbers: the gap records from this id on belong to it. Counts only with `jumpedFrom`. */
  jumpGapsFrom: number | undefined
  failing: Failing | undefined
  /** What the rule of feature level 7 remembers. */
  failures: Failures | undefined
  /** The same at feature level 6. */
  rollbacks: Rollbacks | undefined
  /** Of a chained sequence: that of the last confirmed document. */
  hash = ''
  readonly free: FreeNumbers
  /** By value. */
  readonly reserved = new HashTable<Reservation>()
  readonly gaps: Gap[] = []
  /** How many of its numbers are in doubt. */
  inDoubt = 0
  /** In which order this member met the counters. Below feature level 7, a hold follows it. */
  linkOrder = 0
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

  /** Its key in the application's table of numbers. */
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
    const { last, heldFrom, jumpedFrom, hash, first, freeChangedMs, jumpGapsFrom, rollbacks } = this
    return {
      last,
      ...(heldFrom > 0 && { heldFrom }),
      ...(jumpedFrom !== undefined && { jumpedFrom }),
      ...(hash !== '' && { hash }),
      ...(first !== undefined && { first }),
      ...(freeChangedMs !== undefined && { freeChangedMs }),
      ...(jumpGapsFrom !== undefined && { jumpGapsFrom }),
      ...(rollbacks !== undefined && { rollbacks: rollbacks.rowValue() }),
      ...(this.failing !== undefined && { failing: this.failing }),
      ...(this.failures !== undefined && { failures: this.failures.rowValue() }),
      ...(this.isStartSuspect && { isStartSuspect: true as boolean }),
      ...(this.seeds !== undefined && { seeds: this.seeds }),
      ...(this.movedMs !== undefined && { movedMs: this.movedMs }),
      ...(this.monthEnds !== undefined && { monthEnds: this.monthEnds }),
    }
  }
}

/** The application's database that records whether a reservation was committed. */
export interface Binding {
  readonly database: number
  /** Wall clock, epoch ms. */
  readonly reservedMs: number
}

/** A number held until it is confirmed, rolled back or sent away. Its order is its id. Row `r/<order>`. */
export class Reservation extends Holding implements Row, Timed {
  readonly timer = 'reservation'
  readonly counter: Counter
  readonly value: string
  /** Cluster time; -1 = as long as its owner. */
  readonly deadlineMs: number
  /** As it was issued; undefined if a version before level 4 issued it. */
  prefix: string | undefined
  binding: Binding | undefined
  /** Only of a suspect number: how many holders after the lost one did not use it. */
  failures: number | undefined
  /** A jump has passed it, so it must not become free. */
  isInUse = false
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
      ...(this.isInUse && { isInUse: true }),
    }
  }
}

export type Filing = NonNullable<GapRecord['filing']>

/**
 * An entry of the gap ledger. Row `g/<counter>\0<id>`. It goes if its jump is taken back, if a report of an emergency
 * replaces it, or with its counter: by `sequence.remove`, and by `sequence.copy` in a namespace for tests.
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
