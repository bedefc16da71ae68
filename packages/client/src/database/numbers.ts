import type { Caller, CallOptions } from '../caller.ts'
import type { Clock } from '../clock.ts'
import { TrancaError } from '../errors.ts'
import type { Random } from '../random.ts'
import type { NameScope } from '../scoped-name.ts'
import type { Reservation, Sequence, SequenceNumber } from '../sequence.ts'
import { inBackground } from '../tracing.ts'
import { mustBeUnread, toAwait, toAwaitMany } from './awaited.ts'
import { gatherAborted } from './blocks.ts'
import { isFile } from './dialects.ts'
import { type Block, drawMany, SKIPS_MAX, TTL_MS } from './draw-many.ts'
import { isTableMissing, isWriteRefused } from './driver-errors.ts'
import type { EmergencyDraws } from './emergency-draws.ts'
import { mistake, mustBeSequence, tableMissing, transactionLost } from './mistakes.ts'
import { openTable } from './open-table.ts'
import { OwnTransaction, type SettleOptions, verifyRow } from './own-transaction.ts'
import { isSuspect } from './rollback-cause.ts'
import { keepInDoubt, rowOf, type Settlement } from './settle.ts'
import { SettleQueue } from './settle-queue.ts'
import { Settler } from './settler.ts'
import { Source } from './source.ts'
import type { Connection, Query } from './sql.ts'
import type { NumberRow, NumberTable, WrittenInEpoch } from './table.ts'
import { TableCheck } from './table-check.ts'
import { type End, inTransaction, type Transaction } from './transaction.ts'

export type { SettleOptions }

export interface NumbersOptions {
  /** Runs a statement on a connection that is in no transaction, and commits it: the `query` of a pool. */
  readonly query: Query
  /** Hears why a number could not be settled yet. It is tried again, so this is for the log. */
  readonly onError?: (error: unknown) => void
}

/** A number whose row is in the application's open transaction. */
export interface DrawnNumber extends SequenceNumber {
  /** The number was issued before and was returned, so larger numbers may be on documents already. */
  readonly reissued: boolean
  /** True if it came from the database, in emergency mode. */
  readonly isEmergency?: boolean
  /**
   * Call it just before COMMIT, unless a savepoint has undone the draw.
   *
   * @throws TrancaError `transactionLost` if the transaction of the draw has ended: roll back
   */
  verify(): Promise<void>
  /**
   * Call it after COMMIT or ROLLBACK, also if they failed. It waits at most five seconds, and never rejects.
   * Without this call the number is settled about ten seconds after the draw.
   */
  settle(options?: SettleOptions): Promise<Settlement>
  /** The same without a wait: for a hook that still holds its connection. */
  settleLater(options?: SettleOptions): void
}

/** Draws a number in the transaction of {@link Numbers.transaction}. */
export type Draw = (
  sequence: Sequence,
  options?: CallOptions,
) => Promise<Omit<DrawnNumber, 'verify' | 'settle' | 'settleLater'>>

type Drawn = Awaited<ReturnType<Draw>>

/** What the work of {@link Numbers.transaction} gets. */
export interface Draws extends Draw {
  /** Draws up to 10,000 numbers, all or none. Those that were returned come first. */
  many(sequence: Sequence, count: number, options?: CallOptions): Promise<Drawn[]>
  /** Only with `emergency.database`: a lock of the database until the transaction ends. It does not exclude `owner.lock`. */
  lock(name: string, scope?: NameScope): Promise<void>
}

/** Numbers of one call. They are verified and settled together. */
export interface DrawnNumbers extends Pick<DrawnNumber, 'verify' | 'settle' | 'settleLater'> {
  readonly numbers: readonly Drawn[]
}

/** What {@link Numbers} needs of a session. */
export interface NumbersPorts {
  readonly caller: Caller
  readonly clock: Clock
  readonly random: Random
  /** @internal */
  readonly emergencyOf?: (table: NumberTable) => Promise<EmergencyDraws | undefined> | undefined
}

/**
 * Gapless numbers that commit together with the application's rows. Whatever dies at whatever point, a committed number is
 * confirmed and an uncommitted one returns. See {@link NumberTable} for the reason.
 *
 * @typeParam Handle the driver's object for the connection of a transaction
 */
export class Numbers<Handle = unknown> {
  /** @internal */
  readonly firstRound: Promise<void>
  readonly #caller: Caller
  readonly #table: NumberTable
  readonly #check: TableCheck
  readonly #source: Source
  readonly #onError: (error: unknown) => void
  readonly #queue: SettleQueue
  readonly #settler: Settler
  #emergency: EmergencyDraws | undefined
  /** What each transaction must settle, and whether the application has got it. */
  readonly #reserved = new WeakMap<Transaction, Map<Reservation, boolean>>()

  /** @internal */
  constructor(
    { caller, clock }: Omit<NumbersPorts, 'random'>,
    table: NumberTable,
    source: Source,
    onError: (error: unknown) => void = () => undefined,
    check = new TableCheck({ caller: inBackground(caller), clock }),
  ) {
    this.#caller = caller
    this.#table = table
    this.#check = check
    this.#source = source
    this.#onError = harmless(onError)
    const parts = { caller: inBackground(caller), clock, table, check, source, onError: this.#onError }
    this.#queue = new SettleQueue(parts)
    this.#settler = new Settler({ ...parts, queue: this.#queue })
    this.firstRound = this.#settler.start()
  }

  /** @throws TrancaError `database` if the table cannot be read or created; `databaseCopied`; `sharedConnection` */
  static async open<Handle>(
    ports: NumbersPorts,
    database: NumbersOptions | object,
    { onError }: Pick<NumbersOptions, 'onError'> = (database ?? {}) as NumbersOptions,
  ): Promise<Numbers<Handle>> {
    const source = new Source(database, 'query')
    const check = new TableCheck({ caller: inBackground(ports.caller), clock: ports.clock })
    const parts = { check, random: ports.random, onError: harmless(onError) }
    const table = await source.background((lease) => openTable(lease, parts))
    const emergency = await ports.emergencyOf?.(table)
    const numbers = new Numbers<Handle>(ports, table, source, onError, check)
    numbers.#emergency = emergency
    await numbers.firstRound
    return numbers
  }

  /** The id of the database, as the cluster's list of numbers in doubt shows it. */
  get database(): number {
    return this.#table.id
  }

  /**
   * As the form below, for any driver: `query` runs a statement on one connection, which nothing else uses meanwhile. It waits
   * for the confirmations.
   */
  transaction<T>(query: Query, work: (draw: Draws) => Promise<T>): Promise<T>
  /**
   * Takes a connection from the pool, runs `work` between BEGIN and COMMIT, or ROLLBACK if it throws, and then settles the
   * numbers that it drew. It does not wait for the cluster to confirm them; later requests of the session come after that.
   *
   * @param options of the transaction, for Knex and Sequelize
   * @throws TrancaError `transactionLost`, `nestedTransaction`, `wrongDatabase`
   */
  transaction<T>(work: (connection: Handle, draw: Draws) => Promise<T>, options?: object): Promise<T>
  async transaction<T>(
    first: Query | ((connection: Handle, draw: Draws) => Promise<T>),
    second: object = {},
  ): Promise<T> {
    return inTransaction(first, second, {
      source: this.#source,
      tableOf: async () => this.#table,
      toolsOf: (transaction) => [this.#drawsOf(transaction)],
    })
  }

  #drawsOf(transaction: Transaction): Draws {
    const emergency = this.#emergency
    const draw: Draw = (sequence, options = {}) => {
      const fromCluster = (rest = options) => this.drawIn(transaction, sequence, rest)
      const asked = { transaction, sequence, count: 1, options }
      const step = () => emergency?.draw(asked, fromCluster, ([one]) => one!) ?? fromCluster()
      return toAwait(transaction.step('draw', step))
    }
    const many: Draws['many'] = (sequence, count, options = {}) => {
      const fromCluster = (rest = options) => this.#drawManyIn(transaction, sequence, count, rest)
      const asked = { transaction, sequence, count, options }
      const step = () => emergency?.draw(asked, fromCluster, (all) => all) ?? fromCluster()
      return toAwaitMany(transaction.step('draw', step))
    }
    const lock: Draws['lock'] = async (name, scope = {}) => {
      if (emergency !== undefined)
        return transaction.step('lock', () => emergency.lock(transaction, name, scope))
      throw new TrancaError(
        'invalid',
        'draw.lock: expected a connector with this database as emergency.database',
      )
    }
    return Object.assign(draw, { many, lock })
  }

  /** @internal Draws a number in a step of the transaction, and settles it after the end. */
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
   * @param transaction the driver's connection, the framework's transaction, or a function that runs a statement in it
   * @throws TrancaError `notInTransaction`, `wrongDatabase`; `database` if the table is gone
   * @throws what the database says if the row cannot be written: the transaction must then be rolled back
   */
  draw(transaction: Query | object, sequence: Sequence, options: CallOptions = {}): Promise<DrawnNumber> {
    const drawing: Promise<DrawnNumber> = (async () => {
      const connection = this.#source.connectionOfDraw(transaction)
      let written: WrittenInEpoch
      const use = async (row: NumberRow): Promise<boolean> => {
        mustBeUnread(drawing)
        written = await this.#table.useInEpoch(connection, [row])
        return written.id !== undefined
      }
      const fromCluster = async (rest: CallOptions): Promise<DrawnNumbers> => {
        const number = await this.#draw(sequence, rest, use, (unused) => void this.#queue.add(unused, true))
        return {
          numbers: [viewOf(number)],
          ...this.#endsOf(transaction, connection, [{ number, ...written }]),
        }
      }
      const asked = { handle: transaction, connection, sequence, count: 1, options }
      const { numbers, ...ends } = await this.#drawOwn(asked, fromCluster, () => drawing)
      return { ...numbers[0]!, ...ends }
    })()
    return toAwait(drawing)
  }

  /** As {@link draw}, for up to 10,000 numbers: all or none. Those that were returned come first. */
  drawMany(
    transaction: Query | object,
    sequence: Sequence,
    count: number,
    options: CallOptions = {},
  ): Promise<DrawnNumbers> {
    const drawing: Promise<DrawnNumbers> = (async () => {
      const [table, connection] = [this.#table, this.#source.connectionOfDraw(transaction)]
      const use = (rows: readonly NumberRow[]) => {
        mustBeUnread(drawing)
        return table.useInEpoch(connection, rows)
      }
      const onUnused = (unused: Reservation) => void this.#queue.add(unused, true)
      const parts = { table, connection, use, onUnused, failRefused: this.#failRefused }
      const fromCluster = async (rest: CallOptions): Promise<DrawnNumbers> => {
        await this.#queue.whenReturned(sequence)
        const blocks = await drawMany(parts, sequence, count, rest).catch(this.#failDraw)
        return { numbers: viewsOf(blocks), ...this.#endsOf(transaction, connection, blocks) }
      }
      const asked = { handle: transaction, connection, sequence, count, options }
      return this.#drawOwn(asked, fromCluster, () => drawing)
    })()
    return toAwaitMany(drawing)
  }

  /** Settles the numbers of lost holders now, as the background does every two seconds. Returns how many stay in doubt. */
  settleDoubts(): Promise<number> {
    return this.#settler.round()
  }

  /** Ends the background work, for example before the pool closes. The end of the session does the same. */
  close(): void {
    this.#settler.stop()
    this.#queue.lookNow()
    this.#caller.confirmations?.flush()
  }

  /** In a transaction of the application. An emergency number is only its row, so there is nothing to settle. */
  #drawOwn(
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
    const [emergency, table, { handle, connection }] = [this.#emergency, this.#table, asked]
    if (emergency === undefined) return fromCluster(asked.options)
    let first: WrittenInEpoch | undefined
    const use = async (row: NumberRow): Promise<boolean> => {
      mustBeUnread(drawing())
      const written = await table.useInEpoch(connection, [row])
      if (written.id !== undefined) first ??= written
      return written.id !== undefined
    }
    const verify = async (): Promise<void> => {
      if (first && (await verifyRow(table, connection, first.rows[0]!, first.id, first.epoch)) === 'lost')
        throw transactionLost()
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
    await this.#queue.whenReturned(sequence)
    const blocks = await drawMany(parts, sequence, count, options).catch(this.#failDraw)
    for (const { number } of blocks) this.#settleAfter(transaction, number, true)
    return viewsOf(blocks)
  }

  #endsOf(handle: object, connection: Connection, blocks: readonly Block[]): Omit<DrawnNumbers, 'numbers'> {
    const parts = { caller: this.#caller, table: this.#table, queue: this.#queue, onError: this.#onError }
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

  /** No table can decide about this number, and none has to: it has no row, and the application never got it. */
  readonly #failRefused = async (number: Reservation, cause: unknown): Promise<never> => {
    await this.#queue.report(number, 'writeRefused')
    throw isTableMissing(cause) ? tableMissing(cause) : cause
  }

  /** `onUnused` gets each reservation that the application does not get. Somebody must settle it. */
  async #draw(
    sequence: Sequence,
    options: CallOptions,
    use: (row: NumberRow) => Promise<boolean>,
    onUnused: (number: Reservation) => void,
  ): Promise<Reservation> {
    mustBeSequence(sequence)
    const returned = this.#queue.whenReturned(sequence)
    if (returned !== undefined) await returned
    for (let skips = 0; skips < SKIPS_MAX; skips += 1) {
      const number = await sequence.reserve({ ...options, ttlMs: TTL_MS, database: this.#table.id })
      if (number.row === undefined) {
        await number.rollback()
        throw mistake('levelTooLow')
      }
      const isUsed = await use(rowOf(number)).catch((error: unknown) => {
        if (isWriteRefused(error)) return this.#failRefused(number, error)
        onUnused(number)
        return this.#failDraw(error)
      })
      if (isUsed) return number
      // Emergency mode, or a cluster before its restore, has used it; or this process slept and was shut out.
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

  /** The table is asked also after a COMMIT: a savepoint may have taken the row back. */
  async #settleEnded(
    number: Reservation,
    { connection, isCommitted, committed, isLost, error, waitsForCluster, later }: End,
  ): Promise<void> {
    const [table, row] = [this.#table, rowOf(number)]
    if (isLost) await keepInDoubt(this.#caller, number).catch(this.#onError)
    const confirm = (): void => {
      const confirmed = waitsForCluster ? this.#queue.report(number, 'used') : this.#queue.confirmSoon(number)
      if (confirmed !== 'confirmed') later(confirmed)
    }
    // The caller may still have its connection, and that may be the last one of the pool: nothing waits for another one.
    const leave = (): void => void (isLost || this.#queue.add(number, !isCommitted))
    if (isCommitted && committed.has(number.id)) return confirm()
    this.#queue.noteError(number, error)
    // Without an answer the COMMIT counts. The next server may have lost the row, and the number must not return.
    if (isCommitted && (connection === undefined || (await table.hasRow(connection, row).catch(() => true))))
      return confirm()
    if (connection === undefined) return leave()
    try {
      await table.guard(connection)
      const outcome = await table.decide(connection, row, true)
      if (outcome === 'aborted' && isLost) return
      // A savepoint has taken the row back, unless a proxy has changed the server since the COMMIT.
      if (outcome === 'aborted' && isCommitted) await this.#check.run(table, connection)
      const result = outcome === 'aborted' && !isCommitted ? 'notCommitted' : outcome
      // The form with a callback keeps its connection until the report ends, and that may be the last one of the pool.
      if (waitsForCluster) await this.#queue.report(number, result, this.#onError, connection)
      else later(this.#queue.report(number, result))
      // The tombstone shuts out the holder, and that is this call.
      if (outcome !== 'used' && !isFile(table.dialect))
        await table.deleteRow(connection, row).catch(this.#onError)
    } catch (cause) {
      if (isWriteRefused(cause) && !isCommitted && !isLost) later(this.#queue.report(number, 'writeRefused'))
      else leave()
    }
  }

  /** For `await using`: as {@link close}. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.close()
  }
}

/** Settling goes on, whatever the application's log does. */
function harmless(onError: (error: unknown) => void = () => undefined): (error: unknown) => void {
  return (error) => {
    try {
      // In an emergency, each round of the background would say it again.
      if ((error as TrancaError)?.code !== 'emergencyOnly') onError(error)
    } catch {
      // There is nobody else to tell.
    }
  }
}

function viewOf({ value, text, period, reissued }: Reservation): Drawn {
  return { value, text, period, reissued }
}

function viewsOf(blocks: readonly Block[]): Drawn[] {
  return blocks.flatMap(({ number }) => [...number.companions, number].map(viewOf))
}
