import { TrancaError } from '../errors.ts'
import { checkOptions, NUMBERS, SCOPE } from '../known-options.ts'
import type { NameScope } from '../locks/scoped-name.ts'
import type { Reservation, Sequence, SequenceNumber } from '../numbers/sequence.ts'
import type { Clock } from '../runtime/clock.ts'
import type { Random } from '../runtime/random.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import { inBackground } from '../session/tracing.ts'
import { requireAwait, requireAwaitMany, throwIfReadWithoutAwait } from './awaited.ts'
import { gatherAborted } from './blocks.ts'
import { CommitReads } from './commit-reads.ts'
import { isSqlite } from './dialects.ts'
import { type Block, drawMany } from './draw-many.ts'
import { isTableMissing, isWriteRefused } from './driver-errors.ts'
import type { EmergencyDraws } from './emergency-draws.ts'
import { mistake, mustBeSequence, tableMissing, throwIfLockLost, transactionLost } from './mistakes.ts'
import { type DrawOptions, sequenceOf } from './named-sequence.ts'
import { openTable } from './open-table.ts'
import { LONG_WAIT_MS, Opening, SHORT_WAIT_MS } from './opening.ts'
import { OwnTransaction, type SettleOptions, verifyRow } from './own-transaction.ts'
import { isSuspect } from './rollback-cause.ts'
import { Rollbacks } from './rollbacks.ts'
import { keepInDoubt, rowOf, type Settlement } from './settle.ts'
import { SettleQueue } from './settle-queue.ts'
import { Settler } from './settler.ts'
import { Source } from './source.ts'
import type { Connection, Query } from './sql.ts'
import type { NumberRow, NumberTable, WrittenInEpoch } from './table.ts'
import { TableCheck } from './table-check.ts'
import { inTransaction, type Transaction, type TransactionOutcome } from './transaction.ts'
import { tuning } from './tuning.ts'

export type { SettleOptions }

export interface NumbersOptions {
  /**
   * A function that runs one SQL statement on a connection that is in no transaction, and commits it. The `query`
   * method of a pool is an example.
   */
  readonly query: Query
  /**
   * Called with each error of the background work, for example when a number could not be settled (confirmed or
   * returned) yet. The library retries by itself, so the callback is only for logging.
   */
  readonly onError?: (error: unknown) => void
}

/** A drawn number whose row in `tranca_numbers` was inserted in the application's open transaction. */
export interface DrawnNumber extends SequenceNumber {
  /**
   * True if the number was issued before and then returned unused, so documents with larger numbers may already exist.
   */
  readonly reissued: boolean
  /** True if the application's database issued the number in emergency mode, while the cluster was unreachable. */
  readonly isEmergency?: boolean
  /**
   * Checks that the transaction in which the number was drawn is still open. Call this just before COMMIT, unless a
   * rollback to a savepoint has undone the draw.
   *
   * @throws TrancaError `transactionLost` if the transaction of the draw has ended; the application must then roll back
   */
  verify(): Promise<void>
  /**
   * Confirms the number if its transaction has committed, and otherwise returns it to the cluster. Call this after
   * COMMIT or ROLLBACK, even if that statement failed. The call stops waiting after about five seconds, and never
   * rejects. Without this call, the number is settled in the background about ten seconds after the draw.
   */
  settle(options?: SettleOptions): Promise<Settlement>
  /**
   * Starts to confirm or return the number like `settle`, but does not wait for the result. Use this in a framework's
   * hook that still holds its database connection.
   */
  settleLater(options?: SettleOptions): void
}

/** The function that draws one number inside a transaction of {@link Numbers.transaction}. */
export type Draw = (
  sequence: Sequence,
  options?: CallOptions,
) => Promise<Omit<DrawnNumber, 'verify' | 'settle' | 'settleLater'>>

type Drawn = Awaited<ReturnType<Draw>>

/**
 * The `draw` argument that the callback of {@link Numbers.transaction} receives: a function that draws one number, with
 * further methods.
 */
export interface Draws extends Draw {
  /**
   * Draws one number of the sequence with this name. Without the option `spec`, an existing sequence is used whatever
   * its definition, and a missing one is created as a gapless sequence of 9 digits.
   */
  (name: string, options?: DrawOptions): Promise<Drawn>
  /** Draws up to 10,000 numbers of the sequence with this name, all or none. */
  many(name: string, count: number, options?: DrawOptions): Promise<Drawn[]>
  /** Draws up to 10,000 numbers, all or none. Numbers that were issued earlier and returned unused come first. */
  many(sequence: Sequence, count: number, options?: CallOptions): Promise<Drawn[]>
  /**
   * Takes a named lock in the application's database, and holds it until the transaction ends. This needs the connector
   * option `emergency.database`. The lock is independent of a cluster lock with the same name from `owner.lock`.
   */
  lock(name: string, scope?: NameScope): Promise<void>
}

/** The numbers that one call of `drawMany` has drawn. They are verified and settled together. */
export interface DrawnNumbers extends Pick<DrawnNumber, 'verify' | 'settle' | 'settleLater'> {
  readonly numbers: readonly Drawn[]
}

/** The dependencies that {@link Numbers} gets from a session. */
export interface NumbersPorts {
  readonly caller: Caller
  readonly clock: Clock
  readonly random: Random
  /**
   * @internal Returns the operations of emergency mode (numbering without the cluster) for this table, or undefined if
   *   emergency mode does not use the table's database.
   */
  readonly emergencyOf?: (table: NumberTable) => Promise<EmergencyDraws | undefined> | undefined
}

/**
 * Draws gapless numbers that commit together with the application's rows. Even if a process or server fails at any
 * point, a committed number is confirmed, and an uncommitted number is issued again. {@link NumberTable} explains why.
 *
 * @typeParam Handle the driver's object for the connection of a transaction
 */
export class Numbers<Handle = unknown> {
  /**
   * @internal Resolves when the background work has finished its first round, or after two seconds. That round confirms
   *   or returns the numbers that crashed or disconnected clients have left unresolved.
   */
  firstRound = Promise.resolve()
  readonly #caller: Caller
  readonly #clock: Clock
  readonly #check: TableCheck
  readonly #source: Source
  readonly #onError: (error: unknown) => void
  /** Set until the table is open. `#table` and the objects that settle numbers exist only from then on. */
  #opening: Opening | undefined
  #table!: NumberTable
  #queue!: SettleQueue
  #rollbacks!: Rollbacks
  #commitReads!: CommitReads
  #settler!: Settler
  #isClosed = false
  #emergency: EmergencyDraws | undefined
  /**
   * For each transaction, the reserved numbers that must be settled when it ends. The boolean is true if the number was
   * handed to the application.
   */
  readonly #reserved = new WeakMap<Transaction, Map<Reservation, boolean>>()

  /**
   * @internal Starts the background work that settles numbers. Applications call `tranca.numbers` instead of this
   *   constructor.
   */
  constructor(
    { caller, clock }: Omit<NumbersPorts, 'random'>,
    table: NumberTable | undefined,
    source: Source,
    onError: (error: unknown) => void = () => undefined,
    check = new TableCheck({ caller: inBackground(caller), clock }),
  ) {
    this.#caller = caller
    this.#clock = clock
    this.#check = check
    this.#source = source
    this.#onError = safeErrorHandler(onError)
    if (table !== undefined) this.#start(table)
  }

  #start(table: NumberTable): void {
    const [clock, check, source] = [this.#clock, this.#check, this.#source]
    const parts = { caller: inBackground(this.#caller), clock, table, check, source, onError: this.#onError }
    this.#opening = undefined
    this.#table = table
    this.#queue = new SettleQueue(parts)
    this.#rollbacks = new Rollbacks(parts, this.#queue)
    this.#commitReads = new CommitReads(parts, this.#queue)
    this.#settler = new Settler({ ...parts, queue: this.#queue })
    if (!this.#isClosed) this.firstRound = this.#settler.start()
  }

  /**
   * Opens the table `tranca_numbers`, creates it if it is missing, and starts to settle numbers in the background. If the
   * database cannot be reached, the call warns and succeeds, and draws fail until the database answers.
   *
   * @throws TrancaError `database` if the table cannot be read or created; `databaseCopied` if the database is a copy
   *   or a replica; `sharedConnection` if the pool's connection is inside a transaction
   */
  static async open<Handle>(
    ports: NumbersPorts,
    database: NumbersOptions | object,
    options?: Pick<NumbersOptions, 'onError'>,
  ): Promise<Numbers<Handle>> {
    if (options !== undefined) checkOptions('numbers', options, NUMBERS)
    const { onError } = options ?? ((database ?? {}) as NumbersOptions)
    const source = new Source(database, 'query')
    const check = new TableCheck({ caller: inBackground(ports.caller), clock: ports.clock })
    const numbers = new Numbers<Handle>(ports, undefined, source, onError, check)
    const parts = { check, random: ports.random, onError: numbers.#onError }
    numbers.#opening = new Opening({
      ...{ source, clock: ports.clock, signal: ports.caller.signal, onError: parts.onError },
      open: (connection) => openTable(connection, parts),
      async onOpen(table) {
        numbers.#emergency = await ports.emergencyOf?.(table)
        numbers.#start(table)
      },
    })
    const outage = await numbers.#opening.begin()
    if (outage !== undefined) (onError === undefined ? process.emitWarning : parts.onError)(outage)
    await numbers.firstRound
    return numbers
  }

  /** The id of the application's database, as shown in the cluster's list of numbers in doubt. 0 until it has answered. */
  get database(): number {
    return this.#opening === undefined ? this.#table.id : 0
  }

  /**
   * Runs `work` between BEGIN and COMMIT, or ROLLBACK if it throws, with any database driver. `query` must run each
   * statement on the same connection, which nothing else may use meanwhile. Unlike the overload for a pool, this one
   * always waits, with a timeout, for the cluster to confirm the drawn numbers.
   */
  transaction<T>(query: Query, work: (draw: Draws) => Promise<T>): Promise<T>
  /**
   * Takes a connection from the pool, runs `work` between BEGIN and COMMIT, or ROLLBACK if it throws, and then settles
   * (confirms or returns) the numbers that `work` drew. The call usually does not wait for the cluster to confirm the
   * numbers, but later requests of the session are processed after that confirmation.
   *
   * @param options the options for the transaction, if a framework such as Knex, Sequelize or Prisma begins it
   * @throws TrancaError `transactionLost`, `nestedTransaction`, `wrongDatabase`
   */
  transaction<T>(work: (connection: Handle, draw: Draws) => Promise<T>, options?: object): Promise<T>
  async transaction<T>(
    first: Query | ((connection: Handle, draw: Draws) => Promise<T>),
    second: object = {},
  ): Promise<T> {
    if (this.#opening) await this.#opening.opened(typeof second === 'function' ? SHORT_WAIT_MS : LONG_WAIT_MS)
    return inTransaction(first, second, {
      source: this.#source,
      tableOf: async () => this.#table,
      toolsOf: (transaction) => [this.#drawsOf(transaction)],
    })
  }

  #drawsOf(transaction: Transaction): Draws {
    const emergency = this.#emergency
    const draw = (given: Sequence | string, options: DrawOptions = {}) => {
      const sequence = sequenceOf(this.#caller, given, options)
      const fromCluster = (rest = options) => this.drawIn(transaction, sequence, rest)
      const asked = { transaction, sequence, count: 1, options }
      const step = () => emergency?.draw(asked, fromCluster, ([one]) => one!) ?? fromCluster()
      return requireAwait(transaction.step('draw', step))
    }
    const many: Draws['many'] = (given: Sequence | string, count: number, options: DrawOptions = {}) => {
      const sequence = sequenceOf(this.#caller, given, options)
      const fromCluster = (rest = options) => this.#drawManyIn(transaction, sequence, count, rest)
      const asked = { transaction, sequence, count, options }
      const step = () => emergency?.draw(asked, fromCluster, (all) => all) ?? fromCluster()
      return requireAwaitMany(transaction.step('draw', step))
    }
    const lock: Draws['lock'] = async (name, scope = {}) => {
      checkOptions('draw.lock', scope, SCOPE)
      if (emergency !== undefined)
        return transaction.step('lock', () => emergency.lock(transaction, name, scope))
      throw new TrancaError(
        'invalid',
        'draw.lock: expected a connector with this database as emergency.database',
      )
    }
    return Object.assign(draw, { many, lock })
  }

  /**
   * @internal Draws a number in a transaction that the library has begun, and arranges that the number is settled after
   *   the transaction ends. Call this inside `Transaction.step`.
   */
  async drawIn(transaction: Transaction, sequence: Sequence, options: CallOptions = {}): ReturnType<Draw> {
    const number = await this.#draw(
      sequence,
      options,
      (row) => transaction.use(row),
      (unused) => this.#settleAfter(transaction, unused, false),
    )
    this.#settleAfter(transaction, number, true)
    return viewOf(number)
  }

  /**
   * Draws a number in a transaction that the application, or its framework, begins and ends.
   *
   * @param transaction the driver's connection, the framework's transaction, or a function that runs a statement in
   *   that transaction
   * @param name the name of the sequence: see {@link Draws}
   * @throws TrancaError `notInTransaction`, `wrongDatabase`; `database` if the table `tranca_numbers` is missing
   * @throws the database's own error if the number's row cannot be written; the transaction must then be rolled back
   */
  draw(transaction: Query | object, name: string, options?: DrawOptions): Promise<DrawnNumber>
  /** Draws a number of an owner's `Sequence` in a transaction that the application begins and ends. */
  draw(transaction: Query | object, sequence: Sequence, options?: CallOptions): Promise<DrawnNumber>
  draw(
    transaction: Query | object,
    given: Sequence | string,
    options: DrawOptions = {},
  ): Promise<DrawnNumber> {
    const drawing: Promise<DrawnNumber> = (async () => {
      const sequence = sequenceOf(this.#caller, given, options)
      if (this.#opening) await this.#opening.opened(SHORT_WAIT_MS)
      const connection = this.#source.connectionOfDraw(transaction)
      let written: WrittenInEpoch
      const use = async (row: NumberRow): Promise<boolean> => {
        throwIfReadWithoutAwait(drawing)
        written = await this.#table.useInEpoch(connection, [row])
        return written.id !== undefined
      }
      const fromCluster = async (rest: CallOptions): Promise<DrawnNumbers> => {
        const number = await this.#draw(sequence, rest, use, (unused) => void this.#queue.add(unused, true))
        return {
          numbers: [viewOf(number)],
          ...this.#verifyAndSettleOf(transaction, connection, [{ number, ...written }]),
        }
      }
      const asked = { handle: transaction, connection, sequence, count: 1, options }
      const { numbers, ...ends } = await this.#drawInAppTransaction(asked, fromCluster, () => drawing)
      return { ...numbers[0]!, ...ends }
    })()
    return requireAwait(drawing)
  }

  /**
   * Draws up to 10,000 numbers, all or none, in a transaction that the application begins and ends. Numbers that were
   * issued earlier and returned unused come first. See {@link draw} for the parameters and errors.
   */
  drawMany(
    transaction: Query | object,
    name: string,
    count: number,
    options?: DrawOptions,
  ): Promise<DrawnNumbers>
  /** Draws up to 10,000 numbers of an owner's `Sequence` in a transaction that the application begins and ends. */
  drawMany(
    transaction: Query | object,
    sequence: Sequence,
    count: number,
    options?: CallOptions,
  ): Promise<DrawnNumbers>
  drawMany(
    transaction: Query | object,
    given: Sequence | string,
    count: number,
    options: DrawOptions = {},
  ): Promise<DrawnNumbers> {
    const drawing: Promise<DrawnNumbers> = (async () => {
      const sequence = sequenceOf(this.#caller, given, options)
      if (this.#opening) await this.#opening.opened(SHORT_WAIT_MS)
      const [table, connection] = [this.#table, this.#source.connectionOfDraw(transaction)]
      const use = (rows: readonly NumberRow[]) => {
        throwIfReadWithoutAwait(drawing)
        return table.useInEpoch(connection, rows)
      }
      const onUnused = (unused: Reservation) => void this.#queue.add(unused, true)
      const parts = { table, connection, use, onUnused, failRefused: this.#failRefused }
      const fromCluster = async (rest: CallOptions): Promise<DrawnNumbers> => {
        await this.#rollbacks.whenReturned(sequence)
        const blocks = await drawMany(parts, sequence, count, rest).catch(this.#failDraw)
        return { numbers: viewsOf(blocks), ...this.#verifyAndSettleOf(transaction, connection, blocks) }
      }
      const asked = { handle: transaction, connection, sequence, count, options }
      return this.#drawInAppTransaction(asked, fromCluster, () => drawing)
    })()
    return requireAwaitMany(drawing)
  }

  /**
   * Confirms or returns the numbers that are in doubt (have an unknown outcome) because their holders were lost. The
   * background work does the same every two seconds; this call does it at once. Returns how many numbers stay in doubt.
   */
  async settleDoubts(): Promise<number> {
    if (this.#opening) await this.#opening.opened(LONG_WAIT_MS)
    return this.#settler.round()
  }

  /**
   * Stops the background work that settles numbers. Call this, for example, before you close the database pool. The
   * background work also stops when the session ends.
   */
  close(): void {
    this.#isClosed = true
    if (this.#opening) return void this.#opening.stop()
    this.#settler.stop()
    this.#commitReads.lookNow()
    this.#caller.confirmations?.flush()
  }

  /**
   * Draws in a transaction that the application has begun: from the cluster, or in emergency mode from the database. A
   * number from emergency mode has only its table row and no reservation in the cluster, so it needs no settling.
   */
  #drawInAppTransaction(
    asked: {
      handle: object
      connection: Connection
      sequence: Sequence
      count: number
      options: CallOptions
    },
    fromCluster: (options: CallOptions) => Promise<DrawnNumbers>,
    drawing: () => Promise<unknown>,
  ): Promise<DrawnNumbers> {
    throwIfLockLost()
    const [emergency, table, { handle, connection }] = [this.#emergency, this.#table, asked]
    if (emergency === undefined) return fromCluster(asked.options)
    let first: WrittenInEpoch | undefined
    const use = async (row: NumberRow): Promise<boolean> => {
      throwIfReadWithoutAwait(drawing())
      const written = await table.useInEpoch(connection, [row])
      if (written.id !== undefined) first ??= written
      return written.id !== undefined
    }
    const verify = async (): Promise<void> => {
      if (first && (await verifyRow(table, connection, first.rows[0]!, first.id, first.epoch)) === 'lost')
        throw transactionLost()
      throwIfLockLost()
    }
    const settle: DrawnNumber['settle'] = async ({ committed } = {}) => {
      emergency.ended(handle)
      return committed === false ? 'returned' : 'pending'
    }
    const ends = { verify, settle, settleLater: () => emergency.ended(handle) }
    const transaction = { table, connection, use, handle }
    return emergency.draw({ ...asked, transaction }, fromCluster, (numbers) => ({ numbers, ...ends }))
  }

  async #drawManyIn(
    transaction: Transaction,
    sequence: Sequence,
    count: number,
    options: CallOptions,
  ): Promise<Drawn[]> {
    const { table, connection } = transaction
    const use = (rows: readonly NumberRow[]) => transaction.useMany(rows)
    const onUnused = (unused: Reservation) => this.#settleAfter(transaction, unused, false)
    const parts = { table, connection, use, onUnused, failRefused: this.#failRefused }
    await this.#rollbacks.whenReturned(sequence)
    const blocks = await drawMany(parts, sequence, count, options).catch(this.#failDraw)
    for (const { number } of blocks) this.#settleAfter(transaction, number, true)
    return viewsOf(blocks)
  }

  #verifyAndSettleOf(
    handle: object,
    connection: Connection,
    blocks: readonly Block[],
  ): Omit<DrawnNumbers, 'numbers'> {
    const parts = {
      caller: this.#caller,
      table: this.#table,
      queue: this.#queue,
      rollbacks: this.#rollbacks,
      commitReads: this.#commitReads,
      onError: this.#onError,
    }
    const { hasOneConnection } = this.#source
    const own = new OwnTransaction({ ...parts, hasOneConnection }, handle, connection, blocks)
    return {
      verify: () => own.verify(),
      settle: (seen) => own.settle(seen ?? {}),
      settleLater: (seen) => own.settleLater(seen ?? {}),
    }
  }

  readonly #failDraw = (error: unknown): never => {
    if ((error as TrancaError)?.code === 'wrongDatabase') this.#queue.guardSoon()
    throw error
  }

  /**
   * Returns a number to the cluster after the database has refused to write its row, and then throws. The usual lookup
   * in `tranca_numbers` is skipped, because it needs a write too. That is safe: the number has no row, and the
   * application never received it.
   */
  readonly #failRefused = async (number: Reservation, cause: unknown): Promise<never> => {
    await this.#queue.reports.report(number, 'writeRefused')
    throw isTableMissing(cause) ? tableMissing(cause) : cause
  }

  /**
   * Reserves a number in the cluster and inserts its row with `use`. If the table refuses the number, the next number
   * is tried. `onUnused` is called for each reserved number that is not handed to the application, and must arrange
   * that it is settled.
   */
  async #draw(
    sequence: Sequence,
    { signal, deadlineMs }: CallOptions,
    use: (row: NumberRow) => Promise<boolean>,
    onUnused: (number: Reservation) => void,
  ): Promise<Reservation> {
    mustBeSequence(sequence)
    const returned = this.#rollbacks.whenReturned(sequence)
    if (returned !== undefined) await returned
    for (let skips = 0; skips < tuning.skipsMax; skips += 1) {
      const number = await sequence.reserve({
        signal,
        deadlineMs,
        ttlMs: tuning.drawTtlMs,
        database: this.#table.id,
      })
      const isUsed = await use(rowOf(number)).catch((error: unknown) => {
        if (isWriteRefused(error)) return this.#failRefused(number, error)
        onUnused(number)
        return this.#failDraw(error)
      })
      if (isUsed) return number
      // Skip this number, because the table has refused its row. Either the number was already used, in emergency mode
      // or before the cluster was restored, or this process was paused and another client has canceled the reservation.
      onUnused(number)
    }
    throw mistake('counterBehind', sequence.name)
  }

  #settleAfter(transaction: Transaction, number: Reservation, isGiven: boolean): void {
    const known = this.#reserved.get(transaction)
    if (known !== undefined) return void known.set(number, isGiven)
    const reserved = new Map([[number, isGiven]])
    this.#reserved.set(transaction, reserved)
    transaction.afterEnd(async (end) => {
      const { connection, isAborted, isLost } = end
      if (isAborted && !isLost && connection !== undefined) {
        const others = [...reserved.keys()].filter((one) => !isSuspect(end.error, one, this.#table.dialect))
        for (const companion of await gatherAborted(this.#table, connection, others))
          reserved.delete(companion)
      }
      for (const [one, isGiven] of reserved)
        await this.#settleEnded(one, isGiven ? end : { ...end, isLost: false, isCommitted: false })
    })
  }

  /**
   * Confirms or returns a number after its transaction has ended. Unless the number's row is known to be committed, the
   * table is read even after a COMMIT, because a rollback to a savepoint may have removed the row.
   */
  async #settleEnded(
    number: Reservation,
    { connection, isCommitted, committed, isLost, error, waitsForCluster, later }: TransactionOutcome,
  ): Promise<void> {
    const [table, row] = [this.#table, rowOf(number)]
    if (isLost) await keepInDoubt(this.#caller, number).catch(this.#onError)
    const confirm = (): void => {
      const confirmed = waitsForCluster
        ? this.#queue.reports.report(number, 'used')
        : this.#queue.reports.confirmSoon(number)
      if (confirmed !== 'confirmed') later(confirmed)
    }
    // Hands the number to the background queue, without waiting for the result. The caller may still hold the last
    // connection of the pool, so a wait for another connection could block forever.
    const leave = (): void => void (isLost || this.#queue.add(number, !isCommitted))
    if (isCommitted && committed.has(number.id)) return confirm()
    this.#queue.reports.noteError(number, error)
    // After a successful COMMIT, confirm the number if its row is in the table. Confirm it too if the table cannot be
    // read: the database server may have failed, and a later read on its replacement might miss the row, so that a
    // committed number would be issued again.
    if (isCommitted && (connection === undefined || (await table.hasRow(connection, row).catch(() => true))))
      return confirm()
    if (connection === undefined) return leave()
    try {
      await table.guard(connection)
      const outcome = await table.decide(connection, row, true)
      if (outcome === 'aborted' && isLost) return
      // The number's row is missing although the COMMIT succeeded. Usually a savepoint has undone the row, but a proxy
      // may have switched to another server since the COMMIT. So let the cluster check the table for lost rows first.
      if (outcome === 'aborted' && isCommitted) await this.#check.run(table, connection)
      const result = outcome === 'aborted' && !isCommitted ? 'notCommitted' : outcome
      // The overload `transaction(query, work)` keeps its database connection until the number's outcome has been
      // reported to the cluster. That may be the pool's last connection, so lend it to the report, which may query the
      // cause of a rollback.
      if (waitsForCluster) await this.#queue.reports.report(number, result, this.#onError, connection)
      else later(this.#queue.reports.report(number, result))
      // Delete the tombstone (the "not committed" row) that was just written for the reservation. Its only purpose is
      // to block a late insert by the number's holder, and the holder is this call, which will not insert again.
      if (outcome !== 'used' && !isSqlite(table.dialect))
        await table.deleteRow(connection, row).catch(this.#onError)
    } catch (cause) {
      if (isWriteRefused(cause) && !isCommitted && !isLost)
        later(this.#queue.reports.report(number, 'writeRefused'))
      else leave()
    }
  }

  /** Calls {@link close} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.close()
  }
}

/**
 * Wraps the application's `onError` callback so that an exception in the callback does not interrupt the background
 * work on numbers.
 */
function safeErrorHandler(onError: (error: unknown) => void = () => undefined): (error: unknown) => void {
  return (error) => {
    try {
      // Do not report the error `emergencyOnly`. In emergency mode, every background round would report it again.
      if ((error as TrancaError)?.code !== 'emergencyOnly') onError(error)
    } catch {
      // Ignore an exception from the application's `onError` callback, because there is nowhere else to report it.
    }
  }
}

function viewOf({ value, text, period, reissued }: Reservation): Drawn {
  return { value, text, period, reissued }
}

function viewsOf(blocks: readonly Block[]): Drawn[] {
  return blocks.flatMap(({ number }) => [...number.companions, number].map(viewOf))
}
