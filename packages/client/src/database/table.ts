import type { Random } from '../random.ts'
import { type Dialect, isFile, type SessionSql, sessionSqlOf } from './dialects.ts'
import { type Epoch, epochOf, type IntactEpoch } from './epoch.ts'
import {
  type Identity,
  identify,
  isOtherServer,
  type MayMove,
  mismatch,
  openDatabase,
  readIdentity,
  type State,
  stateOf,
} from './identity.ts'
import { mistake, notInTransaction, sharedConnection, wrongDatabase } from './mistakes.ts'
import { mayBeOutside } from './pg-commands.ts'
import {
  type Connection,
  connectionOf,
  countOf,
  execute,
  integer,
  literal,
  rowsIfAny,
  rowsOf,
  select,
  selectNumber,
} from './sql.ts'

/** One reservation, as the table knows it. */
export type NumberRow = {
  readonly counter: string
  readonly value: string
  readonly reservation: number
  readonly reservedMs: number
}

/** `taken`: the number is on a document, but not by this reservation. */
export type Outcome = 'used' | 'taken' | 'aborted'

/** A row that was inserted. */
export interface Use {
  /** The id of its transaction. */
  readonly id: string
  /** It is known to be in no savepoint, so it commits if that transaction does. */
  readonly isOutermost: boolean
}

/** The rows that one statement has inserted. Without rows there is no id. */
export interface Written {
  readonly id: string | undefined
  readonly rows: readonly NumberRow[]
}

/** The rows of a draw in a transaction of the application. */
export interface WrittenInEpoch extends Written {
  /** Undefined: this server does not say. */
  readonly epoch?: Epoch | undefined
}

const keyOf = ({ value, reservation }: Pick<NumberRow, 'value' | 'reservation'>): string =>
  `${value} ${reservation}`

/** Fills in a statement for many rows of one counter. */
function withRows(sql: string, rows: readonly NumberRow[]): string {
  const counter = literal(rows[0]!.counter)
  const items: Readonly<Record<string, (row: NumberRow) => string>> = {
    values: ({ value }) => literal(value),
    reservations: ({ reservation }) => integer(reservation),
    rows: (row) =>
      `(${counter}, ${literal(row.value)}, ${integer(row.reservation)}, 0, ${integer(row.reservedMs)})`,
  }
  return sql.replace(/\{(\w+)\}/g, (_, name: string) =>
    name === 'counter' ? counter : rows.map(items[name]!).join(', '),
  )
}

/** A whole number from 1 to 2^40 that every client can read. */
export function randomId(random: Random): number {
  return 1 + Buffer.from(random.bytes(5)).readUIntBE(0, 5)
}

/**
 * The table `tranca_numbers` in the application's database: the record of which numbers were committed.
 *
 * A used number has a row with `aborted = 0`, written in the transaction of its document. The unique key lets each number be
 * used once. A reservation that was not committed gets a tombstone, `aborted = reservation`. Both have the same primary key.
 * So the database refuses a tombstone while the transaction is open, and refuses a transaction that comes after it.
 *
 * Only a committed row decides. A missing row never does: the read may be old, or come from a replica.
 */
export class NumberTable {
  readonly dialect: Dialect
  readonly #quick: SessionSql['quick']
  /** For each connection of the pool, the table that was found in the right place. */
  #checked = new WeakMap<object, string>()
  /** Tells this database from others that use the same sequences. */
  readonly id: number
  /** Its id is the one that the table had at the last look: another one, or 0, after a migration. */
  #identity: Identity
  /** False since an INSERT has written its row without giving it. */
  #givesRows = true
  #hasMoved = false
  #hasEpoch = false
  /** Whether the INSERT of a draw can give the epoch: see {@link Dialect.returningEpoch}. */
  #returnsEpoch = false
  /** A further column for that INSERT, which proves the transaction where the driver cannot. It may be empty. */
  #insideColumn = ''

  private constructor(dialect: Dialect, identity: Identity, quick: SessionSql['quick']) {
    this.dialect = dialect
    this.#quick = quick
    this.id = identity.id
    this.#identity = identity
  }

  /** @param connection is in no transaction */
  static async open(connection: Connection, random: Random, mayMove?: MayMove): Promise<NumberTable> {
    const [dialect, identity] = await openDatabase(connection, randomId(random), mayMove)
    const quick = sessionSqlOf(dialect)?.quick
    const works = async (sql: string) => (await select(connection, sql).catch(() => [])).length > 0
    const isPlain = dialect.isPlain === '' || (await selectNumber(connection, dialect.isPlain)) === 1
    const table = new NumberTable(
      dialect,
      identity,
      quick && isPlain ? { ...quick, use: quick.useWithWriter } : quick,
    )
    table.#hasEpoch = dialect.epoch !== '' && (await works(dialect.epoch))
    table.#returnsEpoch = table.#hasEpoch && isPlain && dialect.returningEpoch !== ''
    if (quick && (await works(`SELECT ${quick.isInside}`))) table.#insideColumn = `, ${quick.isInside}`
    return table
  }

  /** A draw has met another server with this table, and {@link guard} has not followed it yet. */
  get hasMoved(): boolean {
    return this.#hasMoved
  }

  state(connection: Connection): Promise<State> {
    return stateOf(connection, this.dialect)
  }

  async transactionId(connection: Connection): Promise<string> {
    if (this.#quick === undefined) return (await this.state(connection)).transaction
    return (await select(connection, this.#quick.transactionId))[0]![0]!
  }

  /** Undefined: the server has no epoch, or {@link refresh} has found the table emptied. */
  async intactEpoch(connection: Connection): Promise<IntactEpoch | undefined> {
    if (!this.#hasEpoch || this.#identity.id !== this.id) return undefined
    const { epoch, recovered } = this.dialect
    const { server } = epochOf((await select(connection, epoch))[0]!)
    const recoveredUs = recovered === '' ? 0 : await selectNumber(connection, recovered)
    return { server, recoveredUs }
  }

  /**
   * Before the holder's COMMIT. `undone`: a savepoint has taken the row back. `lost`: the transaction of the draw may have ended.
   *
   * @param id and `epoch` are those of the draw
   */
  async verify(
    connection: Connection,
    row: NumberRow,
    id: string | undefined,
    epoch: Epoch | undefined,
  ): Promise<'kept' | 'undone' | 'lost'> {
    const [count, transaction] = (await select(connection, this.dialect.keepsRow, row))[0]!
    const found = Number(count) === 0 ? 'undone' : 'kept'
    if (this.dialect.verify === '' && id !== 'unknown')
      return (transaction ?? (await this.transactionId(connection))) === id ? found : 'lost'
    if (found === 'kept') return found
    if (epoch === undefined || epoch.rollbacks === '-') return 'lost'
    const [columns] = await select(connection, this.dialect.epoch)
    const now = epochOf(columns!)
    const isSame = now.server === epoch.server && now.rollbacks === epoch.rollbacks
    return isSame && (await stateOf(connection, this.dialect, columns)).isInside ? found : 'lost'
  }

  /** One text that commits this transaction and no other; undefined: the engine has none. */
  commitOf(id: string): string | undefined {
    return this.#quick?.commit.replace(':transaction', String(BigInt(id)))
  }

  /**
   * Records a number as used, in the transaction of its document.
   *
   * @param pooled the driver's object for the connection, if the library has taken it and begun the transaction
   * @returns undefined: a document has the number, or this reservation has a tombstone
   * @throws TrancaError `notInTransaction`, `wrongDatabase`: the row is gone again
   */
  async use(connection: Connection, row: NumberRow, pooled?: object): Promise<Use | undefined> {
    if (
      pooled !== undefined &&
      this.#quick === undefined &&
      this.dialect.useAndPlace !== '' &&
      this.#givesRows
    )
      return this.#useAndPlace(connection, row)
    if (pooled === undefined || this.#quick === undefined) {
      const count = await execute(connection, this.dialect.use, row)
      // A server that sends no counts, as with NOCOUNT, makes some drivers say 0.
      return this.#checkUse(connection, (count ?? 0) > 0 || (await this.hasRow(connection, row)) ? [row] : [])
    }
    const { use } = this.#quick
    const [found = []] = rowsOf(await (connection.runOften?.(use, row) ?? connection.run(use, row)))
    const [, id = '', writer, table] = /^(\d+)(?:\/(\d+))? (.*)$/s.exec(found.join(' ')) ?? []
    if (table !== undefined && !mayBeOutside(pooled) && this.#checked.get(pooled) === table)
      return { id, isOutermost: writer === String(BigInt.asUintN(32, BigInt(id))) }
    const checked = await this.#checkUse(connection, table === undefined ? [] : [row])
    if (table !== undefined && !this.#hasMoved) this.#checked.set(pooled, table)
    return checked
  }

  /**
   * As {@link use}, for rows of one counter in one statement. Gives the rows that it has written, and the id of their transaction.
   */
  async useMany(connection: Connection, rows: readonly NumberRow[]): Promise<Written> {
    if (rows.length === 1) {
      const id = (await this.use(connection, rows[0]!))?.id
      return { id, rows: id === undefined ? [] : rows }
    }
    let written = rows
    if ((await execute(connection, withRows(this.dialect.useMany, rows))) !== rows.length)
      written = await this.presentOf(connection, rows)
    return { id: (await this.#checkUse(connection, written))?.id, rows: written }
  }

  /** As {@link useMany}, in a transaction that the application has begun. On most servers, one statement also gives the epoch. */
  async useInEpoch(connection: Connection, rows: readonly NumberRow[]): Promise<WrittenInEpoch> {
    if (!this.#hasEpoch) return this.useMany(connection, rows)
    const result = await this.#insertReturningEpoch(connection, rows)
    const returned = this.#returnsEpoch ? rowsIfAny(result) : []
    const isWhole = returned.length === rows.length || countOf(result) === rows.length
    const written = isWhole ? rows : await this.presentOf(connection, rows)
    if (returned.length === 0 && written.length > 0) this.#returnsEpoch = false

    const columns = returned[0] ?? (await select(connection, this.dialect.epoch))[0]!
    // An INSERT with autocommit shows the id of a transaction too. Only the word `open`, or the driver, proves a BEGIN.
    const isStateKnown = returned.length === 0 || columns.slice(3).includes('open') || connection.isInside?.()
    const use = await this.#checkUse(connection, written, isStateKnown ? columns : undefined)
    return { id: use?.id, rows: written, epoch: epochOf(columns) }
  }

  #insertReturningEpoch(connection: Connection, rows: readonly NumberRow[]): Promise<unknown> {
    const { use, useMany, returningEpoch } = this.dialect
    const [insert, values] = rows.length === 1 ? [use, rows[0]] : [withRows(useMany, rows)]
    if (!this.#returnsEpoch) return connection.run(insert, values)
    const sql = `${insert} ${returningEpoch}`
    if (this.#insideColumn !== '' && connection.isInside === undefined)
      return connectionOf((text) => connection.run(text)).run(sql + this.#insideColumn, values)
    return (values && connection.runOften?.(sql, values)) ?? connection.run(sql, values)
  }

  /**
   * The values of these rows that no transaction has committed. Only for their holder, after the end of its transaction, on a
   * connection that has passed {@link guard}. The last row gets a tombstone, and a read that sees it is not too old for the others.
   */
  async unusedOf(connection: Connection, rows: readonly NumberRow[]): Promise<ReadonlySet<string>> {
    const last = rows.at(-1)!
    const found =
      (await this.decide(connection, last)) === 'aborted' ? await this.#list(connection, rows) : []
    if (!found.some(({ key }) => key === keyOf(last))) return new Set()
    const unused = new Set(rows.map(({ value }) => value))
    for (const { value, aborted } of found) if (aborted === 0) unused.delete(value)
    return unused
  }

  /** {@link hasRow} for rows of one counter. */
  async presentOf(connection: Connection, rows: readonly NumberRow[]): Promise<NumberRow[]> {
    const found = await this.#list(connection, rows)
    const used = new Set(found.filter(({ aborted }) => aborted === 0).map(({ key }) => key))
    return rows.filter((row) => used.has(keyOf(row)))
  }

  async #list(connection: Connection, rows: readonly NumberRow[]) {
    const found = await select(connection, withRows(this.dialect.listRows, rows))
    return found.map(([value = '', reservation, aborted]) => ({
      value,
      key: keyOf({ value, reservation: Number(reservation) }),
      aborted: Number(aborted),
    }))
  }

  async #useAndPlace(connection: Connection, row: NumberRow): Promise<Use | undefined> {
    const result = await connection.run(this.dialect.useAndPlace, row)
    const [found] = Array.isArray(result) ? rowsOf(result) : []
    if (found?.at(-1) === 'open' && mismatch(this.#identity, found) === undefined)
      return { id: 'open', isOutermost: false }
    const isInserted = found !== undefined || (await this.hasRow(connection, row))
    if (found === undefined && isInserted) this.#givesRows = false
    return this.#checkUse(connection, isInserted ? [row] : [])
  }

  /** @param known see {@link stateOf} */
  async #checkUse(
    connection: Connection,
    inserted: readonly NumberRow[],
    known?: readonly string[],
  ): Promise<Use | undefined> {
    const { place, isInside, transaction } = await stateOf(connection, this.dialect, known)
    const found = isOtherServer(this.#identity, place) && (await readIdentity(connection, this.dialect))
    const hasMoved = found !== false && this.#isOwn(found)
    this.#hasMoved ||= hasMoved
    const wrong = hasMoved ? undefined : mismatch(this.#identity, place)
    if (wrong === undefined && inserted.length === 0) return undefined
    if (wrong === undefined && isInside !== false) {
      if (hasMoved && this.dialect.adoptServer !== '' && isOtherServer(found, place))
        await connection.run(this.dialect.adoptServer, inserted[0]!)
      return { id: transaction, isOutermost: false }
    }
    if (inserted.length > 0) await this.deleteRows(connection, inserted)
    throw wrong === undefined ? notInTransaction() : wrongDatabase(...wrong)
  }

  /** Only for the holder: inside its transaction, or after its COMMIT. */
  async hasRow(connection: Connection, row: NumberRow): Promise<boolean> {
    return (await selectNumber(connection, this.dialect.hasRow, row)) > 0
  }

  /** Only for the holder, when it will never commit the row. */
  async deleteRow(connection: Connection, row: NumberRow): Promise<void> {
    await connection.run(this.dialect.deleteRow, row)
  }

  /** The same for rows of one counter. */
  async deleteRows(connection: Connection, rows: readonly NumberRow[]): Promise<void> {
    if (rows.length === 1) await this.deleteRow(connection, rows[0]!)
    else await connection.run(withRows(this.dialect.deleteRows, rows))
  }

  /**
   * Makes sure that the library may use this connection for itself. It follows a failover, and a database that was
   * declared as moved.
   *
   * @throws TrancaError `sharedConnection`, `wrongDatabase`, `databaseCopied`
   */
  async guard(connection: Connection): Promise<void> {
    const { place, isInside } = await this.state(connection)
    if (isInside) throw sharedConnection('settler')
    const wrong = mismatch(this.#identity, place)
    this.#hasMoved = false
    if (wrong === undefined) return
    // A pooler may lead a known connection to another server.
    this.#checked = new WeakMap()
    const identity = await identify(connection, this.dialect, async (found) => this.#isOwn(found))
    if (!this.#isOwn(identity)) throw wrongDatabase(...wrong)
    this.#identity = identity
  }

  /**
   * Notes the id that the table has now, so that it is recognized after a failover although a migration has created it again. The
   * connection has passed {@link guard}.
   */
  async refresh(connection: Connection): Promise<void> {
    const { id } = await readIdentity(connection, this.dialect)
    this.#identity = { ...this.#identity, id }
  }

  #isOwn({ id }: Pick<Identity, 'id'>): boolean {
    return id === this.id || id === this.#identity.id
  }

  /**
   * Decides what became of a reservation, whatever its holder does. The connection has passed {@link guard}.
   *
   * @param hasEnded the caller is the holder, and will not commit the row any more
   * @throws what the database says if the holder's transaction is still open, or the database is away
   */
  async decide(connection: Connection, row: NumberRow, hasEnded = false): Promise<Outcome> {
    let aborted = await this.#read(connection, row)
    if (aborted === undefined && !(hasEnded && isFile(this.dialect))) {
      // Drivers name a violated key in many ways. The row that violated it says the same everywhere.
      const failure = await connection.run(this.dialect.tombstone, row).then(
        () => undefined,
        (error: unknown) => error,
      )
      aborted = await this.#read(connection, row)
      if (aborted === undefined) {
        throw failure ?? mistake('unreadRow')
      }
    }
    if (aborted === 0) return 'used'
    return (await this.isUsed(connection, row)) ? 'taken' : 'aborted'
  }

  /** Whether any transaction has committed the number. It may fail while one has it open. */
  async isUsed(
    connection: Connection,
    { counter, value }: Pick<NumberRow, 'counter' | 'value'>,
  ): Promise<boolean> {
    return (await select(connection, this.dialect.readUsed, { counter, value })).length > 0
  }

  /**
   * Deletes the rows of used numbers that were reserved before this time; all of these must be settled. The largest number of
   * each counter stays, because emergency mode counts on from it. Tombstones stay, because nobody knows how long a process
   * sleeps.
   */
  async prune(connection: Connection, reservedMs: number): Promise<void> {
    for (const [counter = '', largest = ''] of await select(connection, this.dialect.listCounters, {
      reservedMs,
    })) {
      if (!counter.startsWith('#'))
        await this.pruneCounter(connection, { counter, value: largest, reservedMs })
    }
  }

  /** The same for the rows of one counter below `value`. */
  async pruneCounter(connection: Connection, below: Omit<NumberRow, 'reservation'>): Promise<void> {
    for (let before = '#'; ; ) {
      const value = (await select(connection, this.dialect.pruneBound, below))[0]![0]!
      // A replica may show the same rows again.
      if (value === '#' || value === before) return
      await connection.run(this.dialect.prune, { ...below, value })
      before = value
    }
  }

  async #read(connection: Connection, row: NumberRow): Promise<number | undefined> {
    const [found] = await select(connection, this.dialect.readRow, row)
    if (found === undefined) return undefined
    // The statements of a pool may each run in another schema.
    const wrong = mismatch(this.#identity, found.slice(1))
    if (wrong !== undefined) throw wrongDatabase(...wrong)
    return Number(found[0])
  }
}
