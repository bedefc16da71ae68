import { limits, withoutBlankEnds } from '@tranca/protocol'
import { pagesOf, type Reader } from '../admin/lists.ts'
import { Ending } from '../holding/ending.ts'
import { Held } from '../holding/held.ts'
import type { Holding } from '../holding/holding.ts'
import { holdingsOf } from '../holding/holdings.ts'
import { CALL, checkOptions, RESERVE, ROLLBACK, SEQUENCE } from '../known-options.ts'
import type { RequestOf, ResultOf } from '../operations.ts'
import { releaseAtEnd } from '../runtime/disposal.ts'
import type { Caller, CallOptions } from '../session/caller.ts'

export type SequenceSpec = NonNullable<RequestOf<'sequence.next'>['spec']>

export interface SequenceOptions {
  /** The company and the branch of the counter. For a counter without one beside counters that have one, pass `''`. */
  readonly company?: string
  readonly branch?: string
  /**
   * The period of the counter, for sequences that restart in each period (such as each year). By default, the cluster
   * computes the current period.
   */
  readonly period?: string
  /** The definition with which the sequence is created if it does not exist yet. */
  readonly spec?: SequenceSpec
  /**
   * The largest number that is already in use, without its prefix. A new counter starts after this value, or at the
   * sequence's start if it is zero. An existing counter ignores it, unless that counter began without a seed and is below it. If `period` is not given, the counter of a new period (such as a new year) also
   * ignores a value that the cluster recognizes as a number of an earlier period, so that the numbering restarts.
   */
  readonly seedIfAbsent?: string
}

/**
 * The {@link SequenceOptions}, but with a `spec` whose fields are all optional. By default, a sequence is gapless, has
 * 9 decimal digits, and starts at 1.
 */
export interface SequenceTerms extends Omit<SequenceOptions, 'spec'> {
  readonly spec?: Partial<SequenceSpec>
  /**
   * A function that checks whether a stored document already has the given number. The client calls it when the
   * number's database transaction did not commit, except for numbers that are rolled back together as a block. If it
   * returns true, the client asks the cluster to set the number aside instead of issuing it again. The cluster does so
   * while the counter has fewer than 1,000 numbers in doubt.
   */
  readonly hasDocument?: (number: SequenceNumber) => boolean | PromiseLike<boolean>
}

/** A number that a sequence has issued permanently. `text` is its printed form: the prefix followed by `value`. */
export interface SequenceNumber {
  readonly value: string
  readonly text: string
  readonly period: string
}

type Terms = CallOptions & {
  readonly ttlMs?: number
  readonly database?: number
  /**
   * If true, the number is issued again after a crash or a time limit. Pass it only if your program itself checks whether
   * a document has a number. By default, such a number stays in doubt until somebody confirms it or rolls it back.
   */
  readonly reuse?: boolean
}

const SCOPE_PARTS = ['company', 'branch'] as const
const NONE: readonly Reservation[] = []

/**
 * A reserved number of a gapless sequence. The number belongs to its owner until it is confirmed or rolled back.
 *
 * ```ts
 * const number = await invoices.reserve()
 * const document = sign(invoice, number.text)
 * await number.depart(document.key) // if this is refused, do not send the document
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
  /** True if this number was reserved before, became free again, and is now being reused. */
  readonly reissued: boolean
  /** The time from the grant until the reservation expires, or undefined if the reservation has no TTL. */
  readonly expiresInMs: number | undefined
  /**
   * The id of the reservation. With this id, any session can confirm the number or roll it back: see
   * {@link Sequence.inDoubt}.
   */
  readonly id: number
  /**
   * The hash of the previous document in a chained sequence, or an empty string for the first document. Undefined for
   * other kinds of sequence.
   */
  readonly previous: string | undefined
  /**
   * The values for this number's row in the table `tranca_numbers` of the application's database. Set only if the
   * number was reserved for a database transaction: see `Session.numbers`.
   */
  readonly row: ResultOf<'sequence.reserve'>['row']
  /**
   * @internal True if the rollback did not free this number, because the application's database was reset to older
   *   data. The cluster then keeps the number in doubt: neither used nor free.
   */
  staysInDoubt = false
  /** @internal True once the program has called `depart`. */
  hasDeparted = false
  /**
   * @internal The other numbers of the same transaction that are confirmed or rolled back together with this number:
   *   see `database/blocks.ts`.
   */
  companions: readonly Reservation[] = NONE
  readonly #caller: Caller
  readonly #holding: Holding | undefined
  readonly #ending = new Ending<void>()

  /**
   * @param isOwn false if the session does not track this reservation as one that it holds, for example for an
   *   unresolved number that `Sequence.inDoubt` has listed
   */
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
   * Reports to the cluster that the document with this number is about to be sent, for example to the tax authority.
   * Call this before you send the document. From then on, the number is freed only with evidence, also if its
   * owner is released. A program or an administrator must report whether the document was accepted.
   *
   * @param document the key of the document, which may be needed later to find out whether the document was accepted
   * @throws RefusedError `reservationLost`: another client may already have the number, so do not send the document
   */
  async depart(document = '', options: CallOptions = {}): Promise<void> {
    checkOptions('sequence.depart', options, CALL)
    this.hasDeparted = true
    this.#holding?.giveBack()
    return this.#caller.call({ op: 'sequence.depart', ...this.#number(), document }, options, () => undefined)
  }

  /**
   * Confirms that the reserved number has been used. Calling this again is harmless. Like `link` and `rollback`, this
   * method ignores the signal and the deadline, and always waits for the response.
   *
   * @throws RefusedError `reservationLost` if the confirmation came too late: another client may already have the
   *   number
   */
  confirm(_options: CallOptions = {}): Promise<void> {
    return this.#end({ op: 'sequence.confirm', ...this.#number() })
  }

  /**
   * @internal Queues the confirmation of this number, for the session to send in the background. Returns false if it
   *   was not queued: the caller must then confirm the number itself.
   * @param confirm sends a separate confirmation; it is called unless a later reservation request carries the
   *   confirmation
   */
  confirmSoon(confirm: () => Promise<unknown>): boolean {
    const { name, scope } = this.sequence
    this.#holding?.giveBack()
    return this.#caller.confirmations?.add({ name, scope, value: this.value, id: this.id, confirm }) ?? false
  }

  /**
   * Confirms a number of a chained sequence, and stores the hash of its document. The next reservation gets this hash
   * as `previous`. See `Owner.chain`.
   */
  link(hash: string, _options: CallOptions = {}): Promise<void> {
    return this.#end({ op: 'sequence.link', ...this.#number(), hash })
  }

  /**
   * Reports that the reserved number was not used. The cluster then normally frees the number for a later reservation.
   *
   * @param options.evidence a text that proves that no valid document has the number; required after {@link depart}
   * @param options.database the id of the database that has recorded the reservation as aborted
   * @throws RefusedError `inDoubt` if the required evidence is missing
   */
  async rollback(
    options: CallOptions & {
      readonly evidence?: string
      readonly database?: number
      /**
       * Why the document with this number failed. `numberStored`: you have found a stored document with this number,
       * and ask the cluster to set the number aside instead of issuing it again. `keyViolated`: a unique key was
       * violated, perhaps by this number. `other`: the number is not the cause.
       */
      readonly cause?: 'numberStored' | 'keyViolated' | 'other'
    } = {},
  ): Promise<void> {
    checkOptions('sequence.rollback', options, ROLLBACK)
    const { evidence, database, cause } = options
    const why = { ...(evidence !== undefined && { evidence }), ...(database !== undefined && { database }) }
    return this.#end({ op: 'sequence.rollback', ...this.#number(), ...why, ...(cause && { cause }) })
  }

  #number() {
    const { owner, name, scope } = this.sequence
    return { owner, name, scope: { ...scope, period: this.period }, value: this.value, id: this.id }
  }

  /**
   * Sends the request that confirms or rolls back the number, without a signal or a deadline. The cluster must learn
   * whether the number is on a document even if the caller aborts, and the caller must get the response.
   */
  #end(request: RequestOf<'sequence.confirm' | 'sequence.link' | 'sequence.rollback'>): Promise<void> {
    this.#holding?.giveBack()
    // Send only one confirm or rollback request for a reserved number. But after a refusal with `inDoubt`, the number
    // is still open, and a later call may confirm it, or roll it back with evidence that it is unused.
    return this.#ending.once(() =>
      this.#caller.call(request, {}, (result) => {
        this.staysInDoubt = 'held' in result && result.held === true
      }),
    )
  }

  /**
   * Rolls the number back at the end of an `await using` block, unless `confirm`, `rollback` or `depart` has been
   * called.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#holding?.isOpen) await releaseAtEnd(() => this.rollback())
  }
}

/**
 * A number in doubt: the cluster counts it as neither used nor free. For example, its document was sent, but whether
 * the document was accepted has not been reported yet.
 */
export class NumberInDoubt extends Reservation {
  /** The key of the document, as the sender passed it to `depart`. It may be empty. */
  readonly document: string
  /** The name of the client that reserved this number or sent its document. */
  readonly client: string
  /**
   * The time since which the number has been in doubt (neither confirmed nor rolled back), in epoch milliseconds of the
   * cluster's wall clock.
   */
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

/** A handle through which one owner uses a sequence within one scope (company, branch and period). */
export class Sequence {
  readonly owner: string
  readonly name: string
  readonly scope: { readonly company: string; readonly branch: string; readonly period?: string }
  /** @internal The application's function that checks whether a stored document already has a given number. */
  readonly hasDocument: SequenceTerms['hasDocument']
  readonly #caller: Caller
  /** The fields that identify this sequence's counter in commands. Read requests use `#readFields` instead. */
  readonly #commandFields: Pick<Sequence, 'owner' | 'name' | 'scope'>
  readonly #readFields: Pick<Sequence, 'name' | 'scope'> & { readonly namespace: string }
  readonly #creationFields: { readonly spec?: SequenceSpec; readonly seedIfAbsent?: string }

  /** The parts of the scope that the program has not stated. The cluster refuses them where they look like a slip. */
  readonly #omitted: readonly ('company' | 'branch')[]

  constructor(caller: Caller, owner: string, name: string, options: SequenceTerms) {
    const { company = '', branch = '', period, spec, seedIfAbsent } = options
    this.#caller = caller
    this.owner = owner
    this.name = name
    this.hasDocument = options.hasDocument
    this.scope = period === undefined ? { company, branch } : { company, branch, period }
    this.#omitted = SCOPE_PARTS.filter((part) => options[part] === undefined)
    this.#commandFields = { owner, name, scope: this.scope }
    this.#readFields = { namespace: caller.namespace, name, scope: this.scope }
    this.#creationFields = {
      ...(spec === undefined ? {} : { spec: withDefaults(spec) }),
      ...(seedIfAbsent === undefined ? {} : { seedIfAbsent }),
    }
  }

  /**
   * @internal The name, scope and definition of the counter. Emergency mode needs them to issue a number without the
   *   cluster.
   */
  get counter(): SequenceOptions & { readonly namespace: string; readonly name: string } {
    return { namespace: this.#caller.namespace, name: this.name, ...this.scope, ...this.#creationFields }
  }

  /**
   * Takes the next number of a `fast` sequence (one that allows gaps). The number cannot be returned. For a gapless
   * sequence, use {@link reserve} and then confirm the number.
   */
  async next(options: CallOptions = {}): Promise<SequenceNumber> {
    checkOptions('sequence.next', options, CALL)
    return this.#caller.call(
      {
        op: 'sequence.next',
        ...this.#commandFields,
        count: 1,
        ...this.#creationFields,
        omitted: this.#omitted,
      },
      options,
      numberOf,
    )
  }

  /** Takes the next `count` numbers of a `fast` sequence (one that allows gaps) in one step. */
  async block(count: number, options: CallOptions = {}): Promise<ResultOf<'sequence.next'>> {
    checkOptions('sequence.next', options, CALL)
    return this.#caller.call(
      { op: 'sequence.next', ...this.#commandFields, count, ...this.#creationFields, omitted: this.#omitted },
      options,
    )
  }

  /**
   * Reserves a number of a gapless sequence. You must then confirm the number or roll it back. Numbers that were rolled
   * back are issued again before new ones. If the reservation ends in any other way, its number is in doubt: see {@link inDoubt}.
   */
  async reserve(options: Terms = {}): Promise<Reservation> {
    checkOptions('sequence.reserve', options, RESERVE)
    return this.#caller.call(
      this.#reserving(options),
      options,
      (result) => new Reservation(this.#caller, this, result),
    )
  }

  /**
   * @internal Reserves at least one and at most `count` numbers with one request. The session does not track these
   *   reservations, so their loss is not signaled.
   */
  async reserveUpTo(count: number, options: Terms, inPeriod?: string): Promise<Reservation[]> {
    const request = {
      ...this.#reserving(options),
      ...(inPeriod && { scope: { ...this.scope, period: inPeriod } }),
    }
    const first = await this.#caller.call({ ...request, count }, options)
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

  #reserving({ ttlMs, database, reuse }: Terms): RequestOf<'sequence.reserve'> {
    return {
      op: 'sequence.reserve',
      ...this.#commandFields,
      ...(ttlMs === undefined ? {} : { ttlMs }),
      ...(database === undefined ? { doubts: reuse !== true } : { database }),
      ...this.#creationFields,
      omitted: this.#omitted,
    }
  }

  /**
   * Returns this sequence's numbers that are in doubt (neither used nor free) for this company and branch, and for the
   * period if one was given. The list includes numbers of processes that have ended. Find out whether a valid document
   * has each number, and then confirm the number or roll it back.
   */
  async inDoubt(options: CallOptions = {}): Promise<NumberInDoubt[]> {
    checkOptions('sequence.inDoubt', options, CALL)
    const { company, branch, period } = this.scope
    const found: NumberInDoubt[] = []
    const reader = { request: (page: RequestOf<'sequence.inDoubt'>) => this.#caller.call(page, options) }
    const list = { op: 'sequence.inDoubt', namespace: this.#caller.namespace, prefix: this.name } as const
    for await (const page of pagesOf(reader as Reader, list)) {
      for (const number of page.numbers) {
        const { name, scope } = number
        if (name !== this.name || !isSame(scope.company, company) || !isSame(scope.branch, branch)) continue
        if (period !== undefined && period !== '' && scope.period !== period) continue
        // Use the company and branch exactly as the cluster reports them for the number. They may differ from those of
        // this `Sequence` object, because a stored counter can have them with surrounding spaces.
        found.push(
          new NumberInDoubt(this.#caller, new Sequence(this.#caller, this.owner, name, scope), number),
        )
      }
    }
    return found
  }

  /**
   * Returns the state of one number of the sequence, including who has it and since when, as far as the cluster still
   * stores this.
   */
  async lookup(value: string, options: CallOptions = {}): Promise<ResultOf<'sequence.lookup'>> {
    checkOptions('sequence.lookup', options, CALL)
    return this.#caller.call({ op: 'sequence.lookup', ...this.#readFields, value }, options)
  }

  /**
   * Advances the counter if necessary, so that the next number is larger than `value`. The skipped numbers are stored
   * as one gap record.
   */
  async ensureAtLeast(
    value: string,
    reason: string,
    options: CallOptions = {},
  ): Promise<ResultOf<'sequence.ensureAtLeast'>> {
    checkOptions('sequence.ensureAtLeast', options, CALL)
    const { spec } = this.#creationFields
    return this.#caller.call(
      {
        op: 'sequence.ensureAtLeast',
        ...this.#commandFields,
        value,
        ...(spec === undefined ? {} : { spec }),
        reason,
      },
      options,
    )
  }

  /**
   * Advances the counter like {@link ensureAtLeast}, but is refused with `backwards` if the counter has already passed
   * `value`, unless that number is free or still reserved.
   */
  async set(value: string, reason: string, options: CallOptions = {}): Promise<ResultOf<'sequence.set'>> {
    checkOptions('sequence.set', options, CALL)
    const { spec } = this.#creationFields
    return this.#caller.call(
      { op: 'sequence.set', ...this.#commandFields, value, ...(spec === undefined ? {} : { spec }), reason },
      options,
    )
  }

  /**
   * Declares the free numbers from `from` to `to` as a gap, so that they are never issued. Returns how many numbers
   * were removed. `reason` must have 15 to 255 characters.
   */
  async gap(from: string, to: string, reason: string, options: CallOptions = {}): Promise<number> {
    checkOptions('sequence.gap', options, CALL)
    return this.#caller.call(
      { op: 'sequence.gap', ...this.#commandFields, from, to, reason },
      options,
      (result) => result.count,
    )
  }

  /**
   * Creates the sequence with the given definition, and returns true if it did not exist before. Repeating the same
   * definition is harmless.
   */
  async define(spec: Partial<SequenceSpec>, options: CallOptions = {}): Promise<boolean> {
    checkOptions('sequence.define', { spec }, SEQUENCE)
    checkOptions('sequence.define', options, CALL)
    return this.#caller.call(
      { op: 'sequence.define', name: this.name, spec: withDefaults(spec) },
      options,
      (result) => result.created,
    )
  }

  /**
   * Returns the state of the sequence's counter: the last and the next value, and the free and the reserved numbers.
   */
  async get(options: CallOptions = {}): Promise<ResultOf<'sequence.get'>> {
    checkOptions('sequence.get', options, CALL)
    return this.#caller.call({ op: 'sequence.get', ...this.#readFields }, options)
  }
}

function withDefaults(spec: Partial<SequenceSpec>): SequenceSpec {
  // Pass a spec that is not an object through unchanged. The validation of the request rejects it later, as it does an
  // invalid width, with an error that names the field.
  if (typeof spec !== 'object' || spec === null || Array.isArray(spec)) return spec as never
  const { kind = 'gapless', digits = 'decimal', width = 9, start } = spec
  const whole = {
    ...spec,
    kind,
    digits,
    width,
    start: start ?? '1'.padStart(Math.min(width, limits.widthMax), '0'),
  }
  return spec.utcOffsetMinutes === undefined ? { ...whole, lacksOffset: true } : whole
}

function isSame(one: string, other: string): boolean {
  return withoutBlankEnds(one) === withoutBlankEnds(other)
}

function numberOf(result: ResultOf<'sequence.next'>): SequenceNumber {
  return { value: result.first, text: result.prefix + result.first, period: result.period }
}
