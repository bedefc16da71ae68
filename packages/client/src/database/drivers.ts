import { TrancaError } from '../errors.ts'
import type { Adapter } from './adapter.ts'
import { frameworks, type TransactionOf } from './frameworks.ts'
import { guarded } from './guarded-connection.ts'
import { nestedTransaction, notInTransaction } from './mistakes.ts'
import { withOracleLimit } from './oracle-limit.ts'
import { countControlCommands, transactionStatusOf } from './pg-commands.ts'
import { placeholder, runPrepared } from './prepared.ts'
import { delayRelease, watchReleases } from './releases.ts'
import { chainAfterDeadlock, closeConnection, rollBackMssql } from './rollback.ts'
import { type Foreign, has } from './shape.ts'
import {
  bind,
  type Connection,
  connectionOf,
  givesRows,
  MYSQL_READING,
  PG_READING,
  type Query,
} from './sql.ts'

// The pools of drivers and frameworks, known by their shapes. None of them is a dependency.

/** A connection that the library has for a while. */
export interface Lease extends Connection {
  /** What the application's work gets, if the library begins the transaction. */
  readonly handle?: object
  /** The driver's object for the connection, if it stays the same from one lease to the next. */
  readonly pooled?: object
  /** Set if the driver begins and ends transactions. It commits if `work` resolves. */
  transaction?<T>(work: (handle: unknown) => Promise<T>, options: object): Promise<T>
  /** Each statement outside of `transaction` may run on another connection. */
  readonly isPool?: boolean
  /** A broken connection does not go back into its pool. */
  release(isBroken: boolean): unknown
}

export interface Driver {
  lease(): Promise<Lease>
  /** The connection of the driver's own object for a connection or a transaction. */
  connectionOf(handle: unknown): Connection
  /** What the driver can tell about that connection, from a draw in the application's transaction until after its end. */
  watch?(handle: Foreign): Partial<Connection>
  /** Returns a function that says whether the pool has got no connection back since this call. */
  watchPool?(): () => boolean
  /** How many connections the pool has at most. */
  readonly size?: number
  /** Whether all connections of the pool are taken. */
  isFull?(): boolean
  /** Whether somebody waits for a connection of a full pool. */
  hasWaiters?(): boolean
}

/** What the work of a transaction gets from this kind of pool. */
export type HandleOf<Pool> = TransactionOf<Pool, DriverHandleOf<Pool>>

type DriverHandleOf<Pool> = Pool extends { transactionProvider(): () => Promise<infer Handle> }
  ? Handle
  : Pool extends { getConnection(): Promise<infer Handle> }
    ? Handle
    : Pool extends { totalCount: number; connect(): Promise<infer Handle>; connect(callback: never): void }
      ? Handle
      : Pool extends { transaction(...options: never[]): infer Handle }
        ? Awaited<Handle>
        : unknown

/** @throws TrancaError `invalid` */
export function driverOf(pool: Foreign, field: string): Driver {
  if (has(pool, 'transactionProvider', 'raw') && !pool.isTransaction) return knex(pool)
  if (has(pool, 'getDialect', 'transaction')) return sequelize(pool)
  if (has(pool, 'connect') && typeof pool.totalCount === 'number') return pg(pool)
  if (has(pool, 'getConnection') && typeof pool.poolMax === 'number') return oracledb(pool)
  if (has(pool, 'getConnection', 'promise')) return mysql2(pool.promise())
  if (has(pool, 'getConnection') && has(pool.pool, 'promise')) return mysql2(pool)
  if (has(pool, 'request', 'transaction', 'batch')) return mssql(pool)
  const framework = frameworks.find(({ isPool }) => isPool(pool))
  if (framework?.hasOneConnection(pool) === false)
    return {
      ...adapted(framework.adapterOf(pool), framework.isTransaction),
      watch: (handle) => ({ isFree: () => framework.isFree?.(handle) === true }),
    }
  if (isAdapter(pool)) return adapted(pool, (handle) => handle !== undefined)
  const found = pool?.constructor?.name ?? String(pool)
  const expected =
    'a pool of pg, mysql2, mssql or oracledb; Prisma, Drizzle, Kysely, TypeORM, Knex or Sequelize with a pool; ' +
    '{ run, transaction } or { query }; not a single connection or a transaction'
  throw new TrancaError('invalid', `${field}: ${found}: expected ${expected}`)
}

/** `query` commits each statement. */
export function callbackDriver(query: Query): Driver {
  const lease: Lease = { ...connectionOf(query), isPool: true, release: () => undefined }
  return {
    lease: async () => lease,
    connectionOf: (handle) => refuseHandle(handle, 'a function that runs one SQL statement'),
  }
}

function refuseHandle(handle: unknown, expected: string): never {
  throw new TrancaError('invalid', `query: ${typeof handle}: expected ${expected}`)
}

/** `isHandle` knows the driver's object for a connection or a transaction. */
function driver(
  isHandle: (handle: Foreign) => boolean,
  run: (handle: Foreign) => Connection['run'],
  lease: () => Promise<Lease>,
): Driver {
  const expected = 'the connection or transaction of the document, from the pool that session.numbers got'
  return {
    lease,
    connectionOf(handle) {
      if (isHandle(handle)) return { run: run(handle) }
      // Outside a transaction, a framework gives nothing, or an object that can begin one.
      const canBegin = ['transaction', '$transaction', 'startTransaction'].some((name) => has(handle, name))
      if (canBegin || handle === undefined || handle === null) throw notInTransaction()
      return refuseHandle(handle, expected)
    },
  }
}

/** The databases of SQLite's drivers have the same methods, and `prepare` or `select` too. */
function isAdapter(given: Foreign): given is Adapter {
  return has(given, 'run', 'transaction') && !has(given, 'prepare') && !has(given, 'select')
}

function adapted(adapter: Adapter, isHandle: (handle: unknown) => boolean): Driver {
  const run = (handle?: unknown) => connectionOf((sql) => adapter.run(sql, handle)).run
  const lease: Lease = {
    run: run(),
    isPool: true,
    transaction: (work, options) => adapter.transaction(work, options),
    release: () => undefined,
  }
  return driver(isHandle, run, async () => lease)
}

function pg(pool: Foreign): Driver {
  const run: (client: Foreign) => Connection['run'] = (client) => async (sql, given) => {
    // pg copies the options of a statement slowly, and these have no result to read.
    if (sql === 'BEGIN' || sql === 'COMMIT') return client.query(sql)
    // With `binary` and parameters, pg decodes the bytes of an integer as UTF-8, and so damages it.
    if (given && client.binary) return connectionOf(run(client)).run(sql, given)
    const [text, values] = bind(sql, given, placeholder)
    return client.query({ ...PG_READING, text, values })
  }
  const basics = driver(
    (client) => has(client, 'query') && client !== pool,
    run,
    async () => {
      const client = await pool.connect()
      // Without a listener, a connection that breaks between two statements ends the process. The next statement fails.
      let hasFailed = false
      const onError = (): void => {
        hasFailed = true
      }
      client.on('error', onError)
      const release = (isBroken: boolean): void => {
        if (!isBroken) client.off('error', onError)
        client.release(isBroken)
      }
      return {
        run: run(client),
        runOften: (sql, values) => runPrepared(client, sql, values),
        controlCommands: countControlCommands(client),
        // While a statement of the application runs, the script would commit before the next one is known.
        takesScripts: () => !hasFailed && client.readyForQuery !== false,
        handle: client,
        pooled: client,
        release,
      }
    },
  )
  const isFull = () => pool.idleCount === 0 && pool.totalCount >= pool.options?.max
  return {
    ...basics,
    size: pool.options?.max,
    watch: (client) => watchPg(pool, client),
    watchPool: () => watchReleases(pool),
    isFull,
    hasWaiters: () => isFull() && pool.waitingCount > 0,
  }
}

function watchPg(pool: Foreign, client: Foreign): Partial<Connection> {
  const controlCommands = countControlCommands(client)
  if (controlCommands === undefined) return {}
  transactionStatusOf(client)
  const isIdle = () => client.readyForQuery === true && client._queryable !== false
  return {
    runOften: (sql, values) => runPrepared(client, sql, values),
    controlCommands,
    takesScripts: isIdle,
    isInside: () => transactionStatusOf(client) === 'T',
    // The read comes before any statement of the next user, so it does not matter who has the client now.
    isFree: () => isIdle() && transactionStatusOf(client) === 'I',
    keepUntil: (read) => delayRelease(pool, client, read),
  }
}

function mysql2(pool: Foreign): Driver {
  const run: (connection: Foreign) => Connection['run'] = (given) => async (sql, values) => {
    const connection = has(given, 'promise') ? given.promise() : given
    const [text, list] = bind(sql, values, () => '?')
    const statement = { ...MYSQL_READING, sql: text }
    const [result] = await (values ? connection.execute(statement, list) : connection.query(statement))
    return result
  }
  const basics = driver(
    (connection) => has(connection, 'execute', 'beginTransaction'),
    run,
    async () => {
      const handle = await pool.getConnection()
      return {
        run: run(handle),
        handle,
        pooled: handle.connection,
        release: (isBroken) => (isBroken ? handle.destroy() : handle.release()),
      }
    },
  )
  const core = pool.pool
  return {
    ...basics,
    watch(given) {
      const connection = has(given, 'promise') ? given : given.connection
      return { isFree: watchReleases(connection?._pool, connection) }
    },
    size: core.config?.connectionLimit,
    watchPool: () => watchReleases(core),
    isFull: () =>
      core._freeConnections?.length === 0 && core._allConnections.length === core.config.connectionLimit,
    hasWaiters: () => core._connectionQueue?.length > 0,
  }
}

function knex(instance: Foreign): Driver {
  const { dialect } = instance.client
  const reading = dialect === 'mysql' ? MYSQL_READING : dialect === 'postgresql' ? PG_READING : undefined
  const run =
    (on: Foreign, connection?: unknown): Connection['run'] =>
    async (sql, values) => {
      if (values && instance.client.connectionSettings?.binary)
        return connectionOf(run(on, connection)).run(sql, values)
      const raw = on.raw(...bind(sql, values, () => '?'))
      if (reading) raw.options(reading)
      if (instance.client.config?.postProcessResponse)
        raw.client = Object.create(raw.client, { postProcessResponse: { value: (rows: unknown) => rows } })
      const result = await (connection === undefined ? raw : raw.connection(connection))
      return dialect === 'mysql' ? result[0] : result
    }
  return driver(
    (trx) => trx?.isTransaction === true,
    run,
    async () => {
      const { client } = instance
      const connection = await client.acquireConnection()
      const own = run(instance, connection)
      const limited: Connection['run'] = (sql, values) =>
        withOracleLimit(connection, sql, () => own(sql, values))
      return {
        run: dialect === 'oracle' ? limited : own,
        pooled: connection,
        transaction: (work, options) =>
          instance.transaction(work, { doNotRejectOnRollback: false, ...options, connection }),
        release(isBroken) {
          if (isBroken) {
            // Knex drops a connection with this mark, but only when somebody asks for it.
            connection.__knex__disposed = 'Tranca could not end its transaction'
            closeConnection(connection)
          }
          return client.releaseConnection(connection)
        },
      }
    },
  )
}

function sequelize(instance: Foreign): Driver {
  /** `null` keeps a statement out of the transaction that Sequelize would take from the caller's context. */
  const run: (transaction: Foreign) => Connection['run'] = (transaction) => async (sql, values) => {
    const [text, list] = bind(sql, values, (position) => `$${position}`)
    const isRead = givesRows(sql)
    // Sequelize passes no `typeCast` for one statement, and with parameters that of the application would get binary data.
    if (isRead && values && instance.getDialect() === 'mysql')
      return connectionOf(run(transaction)).run(sql, values)
    const options = { transaction, useMaster: true, retry: { max: 1 }, ...(values && { bind: list }) }
    const result = await instance.query(text, { ...options, ...(isRead && { type: 'SELECT', plain: false }) })
    if (isRead) return result
    return {
      rowCount: instance.getDialect() === 'sqlite' || !sql.startsWith('INSERT') ? undefined : result[1],
    }
  }
  /** Only a transaction shows its connection. */
  const limited: Connection['run'] = (sql, values) =>
    instance.transaction((own: Foreign) => withOracleLimit(own.connection, sql, () => run(own)(sql, values)))
  const lease: Lease = {
    run: instance.getDialect() === 'oracle' ? limited : run(null),
    isPool: true,
    async transaction(work, options) {
      const outer = instance.constructor._cls?.get('transaction')
      if ('transaction' in options || (outer && !outer.finished)) throw nestedTransaction()
      return instance.transaction(options, (transaction: Foreign) => inSequelize(transaction, work))
    },
    release: () => undefined,
  }
  return driver(
    (transaction) => has(transaction, 'afterCommit'),
    run,
    async () => lease,
  )
}

/** Sequelize refuses a late statement only if it names the outermost transaction. */
async function inSequelize<T>(transaction: Foreign, work: (handle: unknown) => Promise<T>): Promise<T> {
  for (const name of ['rollback', 'forceCleanup']) {
    const end = transaction[name]
    transaction[name] = () => {
      // A task that finds no transaction in its context would write through the pool.
      transaction._clearCls = transaction.clearCls = () => undefined
      finishSavepoints(transaction)
      unwatch()
      return end.call(transaction)
    }
  }
  const unwatch = chainAfterDeadlock(transaction.connection)
  const result = await work(transaction).finally(unwatch)
  finishSavepoints(transaction, 'commit')
  return result
}

function finishSavepoints({ savepoints }: Foreign, end = 'rollback'): void {
  for (const savepoint of savepoints) {
    savepoint.finished ??= end
    finishSavepoints(savepoint, end)
  }
}

/** By the driver's source. It never ran with SQL Server. */
function mssql(pool: Foreign): Driver {
  const run: (on: Foreign) => Connection['run'] = (on) => async (sql, values) => {
    const [text, list] = bind(sql, values, (position) => `@p${position}`)
    const request = Object.assign(on.request(), { stream: false })
    for (const [at, value] of list.entries()) request.input(`p${at + 1}`, String(value))
    const { recordset, rowsAffected } = await request.query(text)
    return { rows: recordset, rowCount: rowsAffected[0] }
  }
  const lease: Lease = {
    run: run(pool),
    isPool: true,
    async transaction(work) {
      const transaction = pool.transaction()
      await transaction.begin()
      return ended(transaction, work, () => rollBackMssql(pool, transaction))
    },
    release: () => undefined,
  }
  return driver(
    (transaction) => has(transaction, 'request', 'commit'),
    run,
    async () => lease,
  )
}

/** By the driver's documentation. It never ran. */
function oracledb(pool: Foreign): Driver {
  const run =
    (connection: Foreign, autoCommit = false): Connection['run'] =>
    async (sql, values) => {
      const bound = bind(sql, values, (position) => `:${position}`)
      const { rows, rowsAffected } = await connection.execute(...bound, {
        autoCommit,
        fetchTypeHandler: () => undefined,
      })
      return { rows, rowCount: rowsAffected }
    }
  return driver(
    (connection) => has(connection, 'execute', 'commit'),
    run,
    async () => {
      const connection = await pool.getConnection()
      return {
        run: (sql, values) => withOracleLimit(connection, sql, () => run(connection, true)(sql, values)),
        transaction(work) {
          let isOpen = true
          const guardedWork = () =>
            work(guarded(connection, () => isOpen)).finally(() => {
              isOpen = false
            })
          // The library's next statement would commit what is still open.
          const rollBack = () => connection.rollback().catch(() => connection.close({ drop: true }))
          return ended(connection, guardedWork, rollBack)
        },
        release: (drop) => connection.close({ drop }),
      }
    },
  )
}

async function ended<T>(
  transaction: Foreign,
  work: (handle: unknown) => Promise<T>,
  rollBack: () => Promise<void>,
): Promise<T> {
  try {
    const result = await work(transaction)
    await transaction.commit()
    return result
  } catch (error) {
    // The caller must see the first error.
    await rollBack().catch(() => undefined)
    throw error
  }
}
