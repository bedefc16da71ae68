import { limits, withoutBlankEnds } from '@tranca/protocol'
import type { Caller, CallOptions } from './caller.ts'
import { releaseAtEnd } from './disposal.ts'
import { Ending } from './ending.ts'
import { RefusedError } from './errors.ts'
import { Held } from './holding/held.ts'
import type { Holding } from './holding/holding.ts'
import { holdingsOf } from './holding/holdings.ts'
import { pagesOf, type Reader } from './lists.ts'
import type { RequestOf, ResultOf } from './operations.ts'

export type SequenceSpec = NonNullable<RequestOf<'sequence.next'>['spec']>

export interface SequenceOptions {
  readonly company?: string
  readonly branch?: string
  /** For sequences that restart each period; by default the cluster computes it. */
  readonly period?: string
  /** Defines the sequence if it does not exist. */
  readonly spec?: SequenceSpec
  /** The largest value already in use, without prefix: a new counter starts after it. Without `period`, not if it is known from an earlier period. */
  readonly seedIfAbsent?: string
}

/** {@link SequenceOptions} whose `spec` may leave fields out. By default a sequence is gapless, has 9 decimal digits, and begins with 1. */
export interface SequenceTerms extends Omit<SequenceOptions, 'spec'> {
  readonly spec?: Partial<SequenceSpec>
  /** Looks whether a stored document has this number. `numbers` asks when one comes back, and sets it aside if so. */
  readonly hasDocument?: (number: SequenceNumber) => boolean | PromiseLike<boolean>
}

/** A number that was issued permanently. `text` is the printed form: prefix and value. */
export interface SequenceNumber {
  readonly value: string
  readonly text: string
  readonly period: string
}

type Terms = CallOptions & { readonly ttlMs?: number; readonly database?: number }

const NONE: readonly Reservation[] = []

/**
 * A number of a gapless sequence that belongs to this owner until it is confirmed or rolled back.
 *
 * ```ts
 * const number = await invoices.reserve()
 * const document = sign(invoice, number.text)
 * await number.depart(document.key) // refused: do not send
 * const answer = await send(document)
 * if (answer.isAccepted) await number.confirm()
 * else await number.rollback({ evidence: answer.text })
 * ```
 */
export class Reservation extends Held implements SequenceNumber {
  readonly sequence: Sequence
  readonly value: string
  readonly text: string
  readonly period: string
  /** The number was issued before and was returned. */
  readonly reissued: boolean
  /** The reservation's own TTL at the moment of the grant, if it has one. */
  readonly expiresInMs: number | undefined
  /** With it, any session can settle the number: see {@link Sequence.inDoubt}. */
  readonly id: number
  /** Only of a chained sequence: the hash of the document before this one; empty for the first one. */
  readonly previous: string | undefined
  /** Only if it was reserved for a database: the values for its row there. See `Session.numbers`. */
  readonly row: ResultOf<'sequence.reserve'>['row']
  /** @internal Its rollback has left it in doubt, because its database went back in time. */
  staysInDoubt = false
  /** @internal Numbers that end as this one does: see `database/blocks.ts`. */
  companions: readonly Reservation[] = NONE
  readonly #caller: Caller
  readonly #holding: Holding | undefined
  readonly #ending = new Ending<void>()

  /** @param isOwn false: it was found in doubt, so nobody holds it */
  constructor(caller: Caller, sequence: Sequence, result: ResultOf<'sequence.reserve'>, isOwn = true) {
    const { id, expiresInMs } = result
    const granted = { kind: 'reservation', owner: sequence.owner, keys: [id], expiresInMs } as const
    const holding = isOwn ? holdingsOf(caller).add(granted) : undefined
    super(holding)
    this.#holding = holding
    this.#caller = caller
    this.sequence = sequence
    this.value = result.value
    this.text = result.prefix + result.value
    this.period = result.period
    this.reissued = result.reissued
    this.expiresInMs = result.expiresInMs
    this.id = result.id
    this.previous = result.previous
    this.row = result.row
  }

  /**
   * Call this before you send the document with the number. From then on the number does not return when its time is over
   * or this process dies: somebody must report whether the document was accepted.
   *
   * @param document key of the document: somebody may need it later to settle the number
   * @throws RefusedError `reservationLost`: another client may already have the number, so do not send the document
   */
  depart(document = '', options: CallOptions = {}): Promise<void> {
    this.#holding?.giveBack()
    return this.#caller.call({ op: 'sequence.depart', ...this.#number(), document }, options, () => undefined)
  }

  /**
   * The number has been used. Calling it again is harmless. Like `link` and `rollback`, it waits for its answer
   * in spite of a signal or a deadline.
   *
   * @throws RefusedError `reservationLost` if it came too late: another client may already have the number
   */
  confirm(_options: CallOptions = {}): Promise<void> {
    return this.#end({ op: 'sequence.confirm', ...this.#number() })
  }

  /**
   * @internal Leaves the confirmation to the session's background. False: the caller must confirm the number.
   * @param confirm is called unless a later reservation carries it
   */
  confirmSoon(confirm: () => Promise<unknown>): boolean {
    const { name, scope } = this.sequence
    this.#holding?.giveBack()
    return this.#caller.confirmations?.add({ name, scope, value: this.value, id: this.id, confirm }) ?? false
  }

  /**
   * The number of a chained sequence has been used, and this is the hash of its document: the next one gets it. See
   * `Owner.chain`.
   */
  link(hash: string, _options: CallOptions = {}): Promise<void> {
    return this.#end({ op: 'sequence.link', ...this.#number(), hash })
  }

  /**
   * The number was not used: the next request gets it.
   *
   * @param options.evidence necessary after {@link depart}: what proves that no valid document has the number
   * @param options.database the database that has recorded the reservation as aborted
   * @throws RefusedError `inDoubt` without evidence
   */
  rollback(
    options: CallOptions & {
      readonly evidence?: string
      readonly database?: number
      /** `numberStored`: you have found a stored document with this number, so it is set aside. `other`: the number is not the cause. */
      readonly cause?: 'numberStored' | 'keyViolated' | 'other'
    } = {},
  ): Promise<void> {
    const { evidence, database, cause } = options
    const why = { ...(evidence !== undefined && { evidence }), ...(database !== undefined && { database }) }
    return this.#end({ op: 'sequence.rollback', ...this.#number(), ...why, ...(cause && { cause }) })
  }

  #number() {
    const { owner, name, scope } = this.sequence
    return { owner, name, scope: { ...scope, period: this.period }, value: this.value, id: this.id }
  }

  /**
   * It takes no signal and no deadline. The number is on a document or not, whether the caller still waits or not: the
   * cluster must hear which, and the caller must hear the answer.
   */
  #end(request: RequestOf<'sequence.confirm' | 'sequence.link' | 'sequence.rollback'>): Promise<void> {
    this.#holding?.giveBack()
    // A number in doubt is still open: the next call may bring the evidence, or confirm it.
    return this.#ending.once(() =>
      this.#caller.call(request, {}, (result) => {
        this.staysInDoubt = 'held' in result && result.held === true
      }),
    )
  }

  /** For `await using`: rolls the number back, unless it was confirmed, rolled back or has departed. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#holding?.isOpen) await releaseAtEnd(() => this.rollback())
  }
}

/** A number whose document was sent. Nobody has reported the result yet. */
export class NumberInDoubt extends Reservation {
  /** Key of the document, as its sender gave it; may be empty. */
  readonly document: string
  /** Who sent it. */
  readonly client: string
  /** Wall clock of the cluster, epoch ms. */
  readonly sinceMs: number

  constructor(caller: Caller, sequence: Sequence, found: ResultOf<'sequence.inDoubt'>['numbers'][number]) {
    const { value, prefix, scope, id, row } = found
    super(
      caller,
      sequence,
      { value, prefix, period: scope.period, reissued: false, id, ...(row && { row }) },
      false,
    )
    this.document = found.document
    this.client = found.client
    this.sinceMs = found.sinceMs
  }
}

/** One owner's view of a sequence and its scope (company, branch, period). */
export class Sequence {
  readonly owner: string
  readonly name: string
  readonly scope: { readonly company: string; readonly branch: string; readonly period?: string }
  /** @internal */
  readonly hasDocument: SequenceTerms['hasDocument']
  readonly #caller: Caller
  /** The counter, as commands and as reads name it. */
  readonly #own: Pick<Sequence, 'owner' | 'name' | 'scope'>
  readonly #read: Pick<Sequence, 'name' | 'scope'> & { readonly namespace: string }
  readonly #absent: { readonly spec?: SequenceSpec; readonly seedIfAbsent?: string }

  constructor(caller: Caller, owner: string, name: string, options: SequenceTerms) {
    const { company = '', branch = '', period, spec, seedIfAbsent } = options
    this.#caller = caller
    this.owner = owner
    this.name = name
    this.hasDocument = options.hasDocument
    this.scope = period === undefined ? { company, branch } : { company, branch, period }
    this.#own = { owner, name, scope: this.scope }
    this.#read = { namespace: caller.namespace, name, scope: this.scope }
    this.#absent = {
      ...(spec === undefined ? {} : { spec: withDefaults(spec) }),
      ...(seedIfAbsent === undefined ? {} : { seedIfAbsent }),
    }
  }

  /** @internal For a draw without the cluster. */
  get counter(): SequenceOptions & { readonly namespace: string; readonly name: string } {
    return { namespace: this.#caller.namespace, name: this.name, ...this.scope, ...this.#absent }
  }

  /** Takes the next number of a fast sequence permanently. For a gapless one, use {@link reserve} and confirm. */
  next(options: CallOptions = {}): Promise<SequenceNumber> {
    return this.#caller.call(
      { op: 'sequence.next', ...this.#own, count: 1, ...this.#absent },
      options,
      numberOf,
    )
  }

  /** Takes the next `count` numbers of a fast sequence in one step. */
  block(count: number, options: CallOptions = {}): Promise<ResultOf<'sequence.next'>> {
    return this.#caller.call({ op: 'sequence.next', ...this.#own, count, ...this.#absent }, options)
  }

  /** Reserves a number of a gapless sequence, to be confirmed or rolled back. Returned numbers are issued first. */
  reserve(options: Terms = {}): Promise<Reservation> {
    return this.#caller.call(
      this.#reserving(options),
      options,
      (result) => new Reservation(this.#caller, this, result),
    )
  }

  /** @internal Reserves from one to `count` numbers, whose loss nobody hears of. A cluster below feature level 6 gives one. */
  async reserveUpTo(count: number, options: Terms, inPeriod?: string): Promise<Reservation[]> {
    const request = {
      ...this.#reserving(options),
      ...(inPeriod && { scope: { ...this.scope, period: inPeriod } }),
    }
    const first = await this.#caller.call({ ...request, count }, options).catch((error: unknown) => {
      if (!(error instanceof RefusedError && error.code === 'levelTooLow')) throw error
      return this.#caller.call(request, options)
    })
    const { period, row, more = [] } = first
    return [first, ...more].map(
      ({ value, prefix, reissued, id }) =>
        new Reservation(
          this.#caller,
          this,
          { value, prefix, reissued, id, period, ...(row && { row }) },
          false,
        ),
    )
  }

  #reserving({ ttlMs, database }: Terms): RequestOf<'sequence.reserve'> {
    return {
      op: 'sequence.reserve',
      ...this.#own,
      ...(ttlMs === undefined ? {} : { ttlMs }),
      ...(database === undefined ? {} : { database }),
      ...this.#absent,
    }
  }

  /**
   * The numbers of this company and branch that are in doubt, also those of processes that are gone. Ask the receiver of
   * each document, then confirm the number or roll it back.
   */
  async inDoubt(options: CallOptions = {}): Promise<NumberInDoubt[]> {
    const { company, branch, period } = this.scope
    const found: NumberInDoubt[] = []
    const reader = { request: (page: RequestOf<'sequence.inDoubt'>) => this.#caller.call(page, options) }
    const list = { op: 'sequence.inDoubt', namespace: this.#caller.namespace, prefix: this.name } as const
    for await (const page of pagesOf(reader as Reader, list)) {
      for (const number of page.numbers) {
        const { name, scope } = number
        if (name !== this.name || !isSame(scope.company, company) || !isSame(scope.branch, branch)) continue
        if (period !== undefined && period !== '' && scope.period !== period) continue
        // An earlier version kept blanks in the name of a counter, so the number's own scope settles it.
        found.push(
          new NumberInDoubt(this.#caller, new Sequence(this.#caller, this.owner, name, scope), number),
        )
      }
    }
    return found
  }

  /** The state of one number: who has it, and since when, as far as the cluster remembers it. */
  lookup(value: string, options: CallOptions = {}): Promise<ResultOf<'sequence.lookup'>> {
    return this.#caller.call({ op: 'sequence.lookup', ...this.#read, value }, options)
  }

  /** Makes the next number larger than `value`. The skipped numbers become one gap record. */
  ensureAtLeast(
    value: string,
    reason: string,
    options: CallOptions = {},
  ): Promise<ResultOf<'sequence.ensureAtLeast'>> {
    const { spec } = this.#absent
    return this.#caller.call(
      { op: 'sequence.ensureAtLeast', ...this.#own, value, ...(spec === undefined ? {} : { spec }), reason },
      options,
    )
  }

  /** As {@link ensureAtLeast}, but refused (`backwards`) if the counter has already passed the value. */
  set(value: string, reason: string, options: CallOptions = {}): Promise<ResultOf<'sequence.set'>> {
    const { spec } = this.#absent
    return this.#caller.call(
      { op: 'sequence.set', ...this.#own, value, ...(spec === undefined ? {} : { spec }), reason },
      options,
    )
  }

  /** Removes free numbers permanently, as a declared gap; `reason` has 15 to 255 characters. */
  gap(from: string, to: string, reason: string, options: CallOptions = {}): Promise<number> {
    return this.#caller.call(
      { op: 'sequence.gap', ...this.#own, from, to, reason },
      options,
      (result) => result.count,
    )
  }

  /** Defines the sequence. Repeating the same definition is harmless. */
  define(spec: Partial<SequenceSpec>, options: CallOptions = {}): Promise<boolean> {
    return this.#caller.call(
      { op: 'sequence.define', name: this.name, spec: withDefaults(spec) },
      options,
      (result) => result.created,
    )
  }

  /** The state of the sequence: last and next value, free and reserved numbers. */
  get(options: CallOptions = {}): Promise<ResultOf<'sequence.get'>> {
    return this.#caller.call({ op: 'sequence.get', ...this.#read }, options)
  }
}

function withDefaults(spec: Partial<SequenceSpec>): SequenceSpec {
  // The request refuses what is no object, and a wrong width, with the name of the field.
  if (typeof spec !== 'object' || spec === null || Array.isArray(spec)) return spec as never
  const { kind = 'gapless', digits = 'decimal', width = 9, start } = spec
  return { ...spec, kind, digits, width, start: start ?? '1'.padStart(Math.min(width, limits.widthMax), '0') }
}

function isSame(one: string, other: string): boolean {
  return withoutBlankEnds(one) === withoutBlankEnds(other)
}

function numberOf(result: ResultOf<'sequence.next'>): SequenceNumber {
  return { value: result.first, text: result.prefix + result.first, period: result.period }
}
