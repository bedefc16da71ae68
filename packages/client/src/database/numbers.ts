import type { Caller, CallOptions } from '../caller.ts'
import type { Clock } from '../clock.ts'
import { TrancaError } from '../errors.ts'
import type { Random } from '../random.ts'
import type { Reservation, Sequence, SequenceNumber } from '../sequence.ts'
import { report, rowOf } from './settle.ts'
import { Settler } from './settler.ts'
import { NumberTable, type Outcome, type Query } from './table.ts'
import { inTransaction, type Transaction } from './transaction.ts'

/** After this time any client may settle a number. A longer transaction is safe: the database makes the others wait. */
const TTL_MS = 10_000
/** How many numbers that are on documents already one draw passes over. */
const SKIPS_MAX = 10_000

export interface NumbersOptions {
  /** Runs a statement on a connection that is in no transaction, and commits it: the `query` of a pool. */
  readonly query: Query
  /** Hears why a number could not be settled yet. It is tried again, so this is for the log. */
  readonly onError?: (error: unknown) => void
}

/** `confirmed`: this transaction has committed the number. `pending`: the database or the cluster did not answer. Any living client settles the number later. */
export type Settlement = 'confirmed' | 'returned' | 'pending'

/** A number whose row is in the application's open transaction. */
export interface DrawnNumber extends SequenceNumber {
  /** The number was issued before and was returned, so larger numbers may be on documents already. */
  readonly reissued: boolean
  /**
   * Call it after COMMIT or ROLLBACK, also if they failed, and after the connection is back in its pool. It asks the database
   * what happened, and never rejects. Without this call the number is settled about ten seconds after the draw.
   */
  settle(): Promise<Settlement>
}

/** Draws a number in the transaction of {@link Numbers.transaction}. */
export type Draw = (sequence: Sequence, options?: CallOptions) => Promise<Omit<DrawnNumber, 'settle'>>

/** What {@link Numbers} needs of a session. */
export interface NumbersPorts {
  readonly caller: Caller
  readonly clock: Clock
  readonly random: Random
}

/**
 * Gapless numbers that commit together with the application's rows. Whatever dies at whatever point, a committed number is
 * confirmed and an uncommitted one returns. See {@link NumberTable} for the reason.
 */
export class Numbers {
  readonly #caller: Caller
  readonly #table: NumberTable
  readonly #query: Query
  readonly #onError: (error: unknown) => void
  readonly #settler: Settler

  private constructor({ caller, clock }: NumbersPorts, table: NumberTable, options: NumbersOptions) {
    const { query, onError = () => undefined } = options
    this.#caller = caller
    this.#table = table
    this.#query = query
    this.#onError = onError
    this.#settler = new Settler({ caller, clock, table, query, onError })
    this.#settler.start()
  }

  /** @throws TrancaError `database` if the table cannot be read or created */
  static async open(ports: NumbersPorts, options: NumbersOptions): Promise<Numbers> {
    checkQuery(options?.query)
    const newId = 1 + Buffer.from(ports.random.bytes(6)).readUIntBE(0, 6)
    return new Numbers(ports, await NumberTable.open(options.query, newId), options)
  }

  /** The id of the database, as the cluster's list of numbers in doubt shows it. */
  get database(): number {
    return this.#table.id
  }

  /**
   * Runs `work` between BEGIN and COMMIT, or ROLLBACK if it throws, and then settles the numbers that it drew.
   *
   * @param query runs a statement on one connection, which nothing else uses meanwhile
   */
  async transaction<T>(query: Query, work: (draw: Draw) => Promise<T>): Promise<T> {
    this.#checkOwn(query)
    return inTransaction(query, (transaction) =>
      work((sequence, options) =>
        transaction.step('draw', () => this.drawIn(transaction, sequence, options)),
      ),
    )
  }

  /** @internal Draws a number in a step of the transaction, and settles it after the end. */
  async drawIn(transaction: Transaction, sequence: Sequence, options: CallOptions = {}): ReturnType<Draw> {
    const keep = (number: Reservation) => transaction.afterEnd((query) => this.#settleEnded(query, number))
    return viewOf(await this.#draw(transaction.query, sequence, options, keep))
  }

  /**
   * Draws a number in a transaction that the application, or its framework, begins and ends.
   *
   * @param query runs a statement in that transaction
   * @throws what the database says if the row cannot be written: the transaction must then be rolled back
   */
  async draw(query: Query, sequence: Sequence, options: CallOptions = {}): Promise<DrawnNumber> {
    this.#checkOwn(query)
    let reserved: Reservation | undefined
    try {
      const number = await this.#draw(query, sequence, options, (one) => {
        reserved = one
      })
      return { ...viewOf(number), settle: () => this.#settle(number) }
    } catch (error) {
      if (reserved !== undefined) void this.#settle(reserved)
      throw error
    }
  }

  /** Settles the numbers of lost holders now, as the background does every two seconds. Returns how many stay in doubt. */
  settleDoubts(): Promise<number> {
    return this.#settler.round()
  }

  /** Ends the background work, for example before the pool closes. The end of the session does the same. */
  close(): void {
    this.#settler.stop()
  }

  /** `keep` gets the reservation that somebody must settle, also if its row cannot be written. */
  async #draw(
    query: Query,
    sequence: Sequence,
    options: CallOptions,
    keep: (number: Reservation) => void,
  ): Promise<Reservation> {
    const database = this.#table.id
    for (let skips = 0; skips < SKIPS_MAX; skips += 1) {
      const number = await sequence.reserve({ ...options, ttlMs: TTL_MS, database })
      if (number.row === undefined) {
        await number.rollback()
        throw new TrancaError(
          'levelTooLow',
          'numbers in a transaction need a newer cluster: upgrade its members',
        )
      }
      const outcome = await this.#table.read(query, rowOf(number)).catch((error: unknown) => {
        keep(number)
        throw error
      })
      if (outcome === undefined) {
        keep(number)
        await this.#table.use(query, rowOf(number))
        return number
      }
      // Emergency mode, or a cluster before its restore, has used it; or this process slept and was shut out.
      await report(this.#caller, number, outcome, database)
    }
    const problem = `${SKIPS_MAX} numbers in a row of ${sequence.name} are on documents already`
    throw new TrancaError('database', `${problem}: set the counter with tranca sequence set`)
  }

  /**
   * The transaction has ended on this connection, so a missing row will never come. The table is read all the same: a
   * savepoint may have taken a row back, and a COMMIT may have been a rollback.
   */
  async #settleEnded(query: Query | undefined, number: Reservation): Promise<void> {
    // The caller still has its connection, which may be the last one of the pool: nothing waits for another one.
    if (query === undefined) return void this.#settle(number)
    const outcome = this.#table.read(query, rowOf(number)).then((found) => found ?? 'aborted')
    await this.#report(number, outcome)
  }

  #settle(number: Reservation): Promise<Settlement> {
    return this.#report(number, this.#table.decide(this.#query, rowOf(number)))
  }

  async #report(number: Reservation, found: Promise<Outcome>): Promise<Settlement> {
    try {
      const outcome = await found
      await report(this.#caller, number, outcome, this.#table.id)
      return outcome === 'used' ? 'confirmed' : 'returned'
    } catch (error) {
      this.#onError(error)
      return 'pending'
    }
  }

  #checkOwn(query: Query): void {
    checkQuery(query)
    if (query !== this.#query) return
    const expected = "one that runs on the transaction's own connection"
    throw new TrancaError('invalid', `query: it is the one that session.numbers got: expected ${expected}`)
  }
}

function checkQuery(query: unknown): void {
  if (typeof query === 'function') return
  throw new TrancaError('invalid', `query: ${typeof query}: expected a function that runs one SQL statement`)
}

function viewOf({ value, text, period, reissued }: Reservation): Omit<DrawnNumber, 'settle'> {
  return { value, text, period, reissued }
}
