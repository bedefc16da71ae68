// This file has all SQL for drawing numbers in a transaction, for each database engine. The SQL of the clients in other
// languages is generated from this data.
//
// The parameters `:counter`, `:value`, `:last`, `:marks` and `:mark` are strings; `:reservation`, `:reservedMs` and
// `:database` are integers. A client binds them, or writes literals if it has no driver. No statement contains a
// question mark, a percent sign, or any other colon.
//
// A statement for many rows of one counter takes only literals: `{counter}`, the lists `{values}` and `{reservations}`,
// and `{rows}`, which is a list of `(counter, value, reservation, 0, reservedMs)`.

/**
 * The SQL statements for one database engine. An empty string or list means that the engine has no such statement, or
 * does not need one.
 */
export interface Dialect {
  readonly name: string
  /**
   * A query that returns 1 if the database runs this dialect's engine. The client uses the first dialect whose query
   * returns 1.
   */
  readonly detect: string
  readonly createTable: string
  /**
   * A query that returns 1 or more if the table `tranca_numbers` would not roll back with its transaction, or would not
   * survive a crash.
   */
  readonly isUnsafe: string
  /**
   * A query for the rows that identify the database: `#database` (its id), `#server`, `#catalog` and `#schema`. It
   * returns the columns `counter`, `serial_no` and `reservation`. It reads only a committed id, because when two
   * processes race to insert an id, the loser's uncommitted row is in the table for a moment.
   */
  readonly readIdentity: string
  readonly insertId: string
  /**
   * Three INSERT statements that record where the table is: one each for the rows `#server`, `#catalog` and `#schema`.
   */
  readonly insertPlace: readonly string[]
  /**
   * A query for the server, catalog, schema and transaction of the connection. Each of the first three is `-` if the
   * engine has no such thing. The transaction is an id, `open`, `none` or `unknown`. A transaction that has written
   * nothing may be reported as `none`.
   */
  readonly place: string
  /**
   * Harmless statements that succeed only outside a transaction. A client runs them to detect an open transaction if
   * the `place` query reports the transaction as `unknown`.
   */
  readonly outside: readonly string[]
  /** The statement that begins a transaction, for a client whose driver does not begin it. */
  readonly begin: string
  /**
   * A query for the connection's autocommit setting. The client turns autocommit off during a transaction, so that
   * later statements do not commit by themselves if the engine rolls the whole transaction back.
   */
  readonly readAutocommit: string
  readonly autocommitOff: string
  readonly autocommitOn: string
  /**
   * A statement that sets a savepoint, for engines that have no transaction ids. The statement `verify` later fails
   * unless it runs in the same transaction as this statement.
   */
  readonly mark: string
  readonly verify: string
  /**
   * A statement that lists the warnings of a rollback, with their codes in the second column. The code 1196 says that
   * the transaction has written to a table that cannot roll back, such as a MyISAM table.
   */
  readonly warnings: string
  /**
   * A statement that rolls back to the savepoint of `mark`. Right after `mark` it undoes nothing, but gives the
   * `warnings` of the whole transaction. It is for a client that cannot use the connection after the ROLLBACK.
   */
  readonly rollbackToMark: string
  /**
   * The INSERT that records a number as used. It inserts no row if that would violate a key. It makes no read that
   * could cause other transactions to fail.
   */
  readonly use: string
  /**
   * The INSERT of `use`, extended to return the columns of `place` (server, catalog, schema and transaction). It
   * returns no row if a key has prevented the insert, or if the server or driver does not support returned rows. Only
   * the value `open` in the transaction column proves that a transaction was begun, because a statement with autocommit
   * also has a transaction id.
   */
  readonly useAndPlace: string
  /**
   * The INSERT that records many numbers as used at once. If this string is empty, a client draws the numbers one by
   * one.
   */
  readonly useMany: string
  /**
   * A query for the columns `serial_no`, `reservation` and `aborted` of all rows for a list of numbers. Only the holder
   * of those numbers may run it.
   */
  readonly listRows: string
  readonly deleteRows: string
  /**
   * A query that counts the row that records a reservation's number as used (0 or 1). Only the reservation's holder may
   * run it, because it can be a dirty read.
   */
  readonly hasRow: string
  /**
   * A query that checks, just before the COMMIT, whether the row of a drawn number is still there. It returns the count
   * of rows, or -1 if the read could cause other transactions to fail. If it has a second column, `place_transaction`,
   * the client needs no separate query for the transaction id.
   */
  readonly keepsRow: string
  /**
   * A query for the columns of `place`, followed by the epoch, which lets a client detect that the database may have
   * lost a COMMIT. A client tries the query once outside a transaction, because a server may refuse it. The epoch is
   * one string of four words:
   *
   * 1. The server and its start time. While this word stays the same, only a crash can lose a COMMIT: see `recovered`.
   * 2. The server's clock in microseconds, or 0 on an engine that has no `recovered` query.
   * 3. A count of rollbacks on an engine without transaction ids, and `-` on other engines. If the count is unchanged
   * and a transaction is open, the connection has not rolled back a whole transaction.
   * 4. 1 if no savepoint can undo what the transaction has written so far, and 0 otherwise.
   */
  readonly epoch: string
  /**
   * A RETURNING clause to append to the INSERT statements `use` and `useMany`. For each inserted row, it returns the
   * same columns as the `epoch` query.
   */
  readonly returningEpoch: string
  /**
   * A query that returns 1 if the clause `returningEpoch` works with the table. That clause reads a system column,
   * which a partitioned table does not provide.
   */
  readonly isPlain: string
  /**
   * A query for the time at which the server last recovered from a crash without a full restart, in microseconds on the
   * server's clock. The query reads statistics, which can be slow, so a client runs it only after it has found a row
   * missing.
   */
  readonly recovered: string
  /**
   * A query for the committed row of a reservation. It returns the column `aborted`, and the connection's server,
   * catalog and schema. While the row is uncommitted, the query fails or finds nothing.
   */
  readonly readRow: string
  /** A query for the id of the reservation that has committed a given number. It never reads uncommitted rows. */
  readonly readUsed: string
  /**
   * The INSERT of a tombstone, the row that records that a reservation was not committed. It cannot succeed while an
   * open transaction has inserted the reservation's row; where the engine allows, it then fails quickly instead of
   * waiting. It may also fail if the reservation already has a committed row.
   */
  readonly tombstone: string
  readonly deleteRow: string
  readonly deleteCounter: string
  /** A query that lists each counter with its largest used number that was reserved before `:reservedMs`. */
  readonly listCounters: string
  /**
   * A query for the upper bound of the next batch of old rows to delete: the last of up to 1,000 numbers below
   * `:value`, or `#` if there are none. A larger batch in one DELETE could lock the whole table.
   */
  readonly pruneBound: string
  readonly prune: string
  /**
   * A query that counts the used numbers of `:counter` from `:value` to `:last`. It returns no row unless it also sees
   * the marker row (`:marks`, `:mark`) that the client has just inserted, so a lagging replica gives no wrong count.
   */
  readonly countSpan: string
  /**
   * The DELETE for the marks that are older than `:mark`. A mark is a row that a client writes to detect later whether
   * the table has lost data. The statement `tombstone` inserts a mark, with zeros in the numeric columns.
   */
  readonly deleteMarks: string
  /**
   * A query for a string that changes when another database server takes over. It returns `-` if that string is not
   * known.
   */
  readonly timeline: string
  /**
   * The fallback for a server that refuses the `timeline` query, as Aurora does. Its result has the same format, and
   * changes with each start of the server.
   */
  readonly started: string
  /**
   * A query that describes the database server. The first column is 1 if the server is read-only but would let a
   * privileged user write, and 0 otherwise. The second is the server's address. The third has the catalog and schema of
   * the table.
   */
  readonly server: string
  /**
   * A query that returns 1 if the server is a replica: it currently receives the table's changes by replication, and
   * has no replica itself.
   */
  readonly isReplica: string
  /**
   * The INSERT that adds the current server to the allowed servers in `tranca_numbers`, as after a failover. It runs
   * inside the transaction of a document. If that transaction commits, the server is accepted as the real database,
   * even if it looks like a replica. The row's key includes `:reservation`, so concurrent transactions do not wait for
   * each other.
   */
  readonly adoptServer: string
  /**
   * A regular expression for the error message of a unique key violation. Its capture group has the key's values,
   * separated by `keySeparator`.
   */
  readonly keyValues: string
  readonly keySeparator: string
  /**
   * A query that finds the unique keys that a key violation error may refer to. `{names}` is the list of possible key
   * names, and `{count}` is the number of values in the error. A key may have fewer than `{count}` columns, because a
   * value that contains the separator is counted as several.
   *
   * Each result row describes one key, with two columns:
   *
   * 1. A SELECT for the conflicting row, to which the client appends `IN (rows of values)`. In it, `{key}` is the
   * placeholder for the error's values, with their separators.
   * 2. The key's number of columns.
   */
  readonly uniqueKeys: string
  /** An SQL expression for the largest `serial_no` in byte order, regardless of the column's collation. */
  readonly largest: string
}

const COLUMNS =
  'counter VARCHAR(100) NOT NULL, serial_no VARCHAR(64) NOT NULL, reservation NUMERIC(19) NOT NULL, ' +
  'aborted NUMERIC(19) NOT NULL, reserved_ms NUMERIC(19) NOT NULL, ' +
  'PRIMARY KEY (counter, serial_no, reservation), UNIQUE (counter, serial_no, aborted)'
const NAMES = '(counter, serial_no, reservation, aborted, reserved_ms)'
const INSERT = `INSERT INTO tranca_numbers ${NAMES}`
const USED = ':counter, :value, :reservation, 0, :reservedMs'
const TOMBSTONE = ':counter, :value, :reservation, :reservation, :reservedMs'
const NUMBER = 'counter = :counter AND serial_no = :value'
const NUMBERS = 'counter = {counter} AND serial_no IN ({values})'
const ROW = `${NUMBER} AND reservation = :reservation`
const HAS_ROW = `SELECT COUNT(*) AS found FROM tranca_numbers WHERE ${ROW} AND aborted = 0`
const OLD = 'aborted = 0 AND reservation > 0 AND reserved_ms < :reservedMs'
const PLACE_ROWS = "'#server', '#catalog', '#schema'"
const ID_ROW = " FROM tranca_numbers WHERE counter = '#database'"

/** The engine-specific SQL fragments from which the statements common to all database engines are built. */
interface Engine {
  /** The SQL expressions for the four columns of the query {@link Dialect.place}. */
  readonly place: readonly [server: string, catalog: string, schema: string, transaction: string]
  /** The FROM clause that the engine requires in a SELECT that needs no table, such as ` FROM dual`. */
  readonly from?: string
  /**
   * A table hint that makes a read see only committed rows and, if the engine supports that, not wait for locks. `hint`
   * goes after the table's name. `locking` has the same purpose, and goes at the end of the statement.
   */
  readonly hint?: string
  readonly locking?: string
  /** Builds the clause that makes an INSERT return the given columns. */
  readonly returning?: (columns: string) => string
  /**
   * The SQL expressions for the epoch (a string that changes when the database server restarts or fails over): one for
   * a SELECT, and one for the RETURNING clause of an INSERT.
   */
  readonly epoch?: { readonly select: string; readonly insert?: string }
  readonly largest?: string
  /**
   * The SQL string type to which NUMERIC columns are cast for reading. The cast is needed because many programs
   * configure their driver to convert a NUMERIC into an amount of money.
   */
  readonly text?: string
  readonly first: (select: string) => string
}

const limited = (select: string): string => `${select} LIMIT 1000`
const fetched = (select: string): string => `${select} FETCH FIRST 1000 ROWS ONLY`

const withWait = (lock: string): string => lock.replace(/,? NOWAIT/, '')

const serverOf = (isReadOnly: string, address: string, catalog: string): string =>
  `SELECT ${isReadOnly} AS is_read_only, ${address} AS server_address, ${catalog} AS server_catalog`

/**
 * Builds the SQL expression that joins the words of the epoch string with spaces. {@link Dialect.epoch} describes the
 * words.
 */
const epochOf = (...words: readonly string[]): string => `CONCAT_WS(' ', ${words.join(', ')})`

/**
 * Builds the SQL expression for the epoch string (see {@link Dialect.epoch}) on MySQL and MariaDB. The expression
 * detects a restart by the high bits of `UUID_SHORT()`, which are the server's id and the second of its start.
 *
 * @param status a SELECT for the last two words of the epoch: the count of rollbacks, and the savepoint flag
 */
const innodbEpoch = (status: string): string =>
  epochOf(
    "CONCAT_WS('/', REPLACE(@@hostname, ' ', '_'), @@port, UUID_SHORT() >> 24)",
    '0',
    `CONCAT(CONNECTION_ID(), '/', @@autocommit, '/', (${status}))`,
  )

function dialect(engine: Engine, own: Pick<Dialect, 'name' | 'detect' | 'use'> & Partial<Dialect>): Dialect {
  const { from = '', hint = '', locking = '', largest = 'MAX(serial_no)', first, returning, epoch } = engine
  const [server, catalog, schema, transaction] = engine.place
  const place = `${server} AS place_server, ${catalog} AS place_catalog, ${schema} AS place_schema`
  const state = `${place}, ${transaction} AS place_transaction`
  const read = (column: string) => (engine.text ? `CAST(${column} AS ${engine.text}) AS ${column}` : column)
  const parts = Object.entries({ server, catalog, schema })
  const old = `FROM tranca_numbers${hint} WHERE counter = :counter AND ${OLD}`
  const batch = first(`SELECT serial_no ${old} AND serial_no < :value ORDER BY serial_no`)
  const span = `SELECT COUNT(*) FROM tranca_numbers${hint} WHERE counter = :counter AND serial_no BETWEEN :value AND :last AND aborted = 0`
  const identity = `SELECT counter, serial_no, ${read('reservation')} FROM tranca_numbers${withWait(hint)} WHERE`
  // Read the row with the database id by its full unique key. The read takes a lock that lasts until the end of the
  // transaction, so the lock must cover one row, and not a range.
  const lockedId = `${identity} counter = '#database' AND serial_no = '#' AND aborted = 0${withWait(locking)}`
  return {
    createTable: `CREATE TABLE tranca_numbers (${COLUMNS})`,
    isUnsafe: '',
    readIdentity: locking
      ? `${identity} counter IN (${PLACE_ROWS}) UNION ALL (${lockedId})`
      : `${identity} counter IN ('#database', ${PLACE_ROWS})`,
    insertId: `${INSERT} VALUES ('#database', '#', :database, 0, 0)`,
    insertPlace: parts.map(([part, value]) => `${INSERT} SELECT '#${part}', ${value}, 0, 0, 0${from}`),
    place: `SELECT ${state}${from}`,
    outside: [],
    begin: 'BEGIN',
    readAutocommit: '',
    autocommitOff: '',
    autocommitOn: '',
    mark: '',
    verify: '',
    warnings: '',
    rollbackToMark: '',
    useAndPlace: returning ? `${own.use} ${returning(state)}` : '',
    useMany: '',
    listRows: `SELECT serial_no, ${read('reservation')}, ${read('aborted')} FROM tranca_numbers${hint} WHERE ${NUMBERS}`,
    deleteRows: `DELETE FROM tranca_numbers WHERE ${NUMBERS} AND reservation IN ({reservations})`,
    hasRow: HAS_ROW,
    keepsRow: HAS_ROW,
    // Build the query for the epoch (a string that shows a restart or failover of the database server). On MySQL and
    // MariaDB, the only engines that set `locking`, it ends in FOR UPDATE, so that a proxy that splits reads from
    // writes sends it to the primary.
    epoch: epoch
      ? `SELECT ${state}, ${epoch.select} AS server_epoch${locking && ' FROM DUAL FOR UPDATE'}`
      : '',
    returningEpoch: returning && epoch?.insert ? returning(`${state}, ${epoch.insert} AS server_epoch`) : '',
    isPlain: '',
    recovered: '',
    readRow: `SELECT ${read('aborted')}, ${place} FROM tranca_numbers${hint} WHERE ${ROW}${locking}`,
    readUsed: `SELECT ${read('reservation')} FROM tranca_numbers${hint} WHERE ${NUMBER} AND aborted = 0${locking}`,
    tombstone: `${INSERT} VALUES (${TOMBSTONE})`,
    deleteRow: `DELETE FROM tranca_numbers WHERE ${ROW}`,
    deleteCounter: 'DELETE FROM tranca_numbers WHERE counter = :counter',
    listCounters: `SELECT counter, ${largest} AS largest FROM tranca_numbers${hint && ' WITH (NOLOCK)'} WHERE ${OLD} GROUP BY counter`,
    pruneBound: `SELECT COALESCE(MAX(serial_no), '#') AS bound FROM (${batch}) batch`,
    prune: `DELETE ${old} AND serial_no <= :value`,
    countSpan: `SELECT (${span}) AS found FROM tranca_numbers${hint} WHERE counter = :marks AND serial_no = :mark`,
    deleteMarks: 'DELETE FROM tranca_numbers WHERE counter = :marks AND serial_no < :mark',
    timeline: server === "'-'" ? '' : `SELECT ${server} AS timeline${from}`,
    started: '',
    server:
      server === "'-'" ? '' : serverOf('0', server, `CONCAT(CONCAT(${catalog}, '/'), ${schema})`) + from,
    isReplica: '',
    adoptServer: own.isReplica
      ? `${INSERT} VALUES ('#server', ${server}, :reservation, :reservation, 0)`
      : '',
    keyValues: '',
    keySeparator: ', ',
    uniqueKeys: '',
    largest,
    ...own,
  }
}

const isTrue = (condition: string, from = ''): string =>
  `SELECT CASE WHEN ${condition} THEN 1 ELSE 0 END AS found${from}`

const POSTGRESQL_TRANSACTION = "COALESCE(CAST(txid_current_if_assigned() AS text), 'none')"

/**
 * Builds a dialect for PostgreSQL. A standby has the same system identifier as its primary, so with that identifier as
 * `server`, a failover does not look like a move to another server.
 */
function postgresql(name: string, condition: string, server: string): Dialect {
  const table = "FROM pg_class WHERE oid = to_regclass('tranca_numbers')"
  // Get the table's schema from `pg_identify_object`. A SELECT from `pg_class` would miss a table that was created
  // after the transaction's snapshot.
  const schema =
    "LEFT((pg_identify_object(CAST('pg_class' AS regclass), to_regclass('tranca_numbers'), 0)).schema, 64)"
  const transaction = POSTGRESQL_TRANSACTION
  const startedMs = "CAST(date_part('epoch', pg_postmaster_start_time()) * 1000 AS bigint)"
  const microseconds = (time: string) => `CAST(date_part('epoch', ${time}) * 1000000 AS bigint)`
  const times = [microseconds('pg_postmaster_start_time()'), microseconds('clock_timestamp()'), "'-'"]
  // Detect whether the row was inserted outside any savepoint. In PostgreSQL, a row that is written inside a savepoint
  // has an `xmin` that differs from the id of its transaction.
  const isOutermost = 'CAST(CAST(xmin AS text) = CAST(txid_current() & 4294967295 AS text) AS int)'
  const ofPrimary = (name: string) =>
    `SELECT CASE WHEN pg_is_in_recovery() THEN '-' ELSE ${server} || '/' || ${name} END AS timeline`
  const waiting = "(SELECT set_config('lock_timeout', '10', true)) AS waiting"
  const address = "COALESCE(host(inet_server_addr()), 'local') || '/' || current_setting('port')"
  const subscribed =
    "pg_subscription_rel JOIN pg_stat_subscription ON subid = srsubid WHERE srrelid = to_regclass('tranca_numbers') AND received_lsn IS NOT NULL"
  const sending = 'pg_replication_slots WHERE active AND database = current_database()'
  return dialect(
    {
      place: [server, 'CAST(current_database() AS text)', `COALESCE(${schema}, '#')`, transaction],
      largest: 'MAX(serial_no COLLATE "C")',
      text: 'VARCHAR(20)',
      first: limited,
      returning: (columns) => `RETURNING ${columns}`,
      epoch: { select: epochOf(...times, '0'), insert: epochOf(...times, isOutermost) },
    },
    {
      name,
      detect: isTrue(`${condition} AND ${transaction} <> ''`),
      isUnsafe: `SELECT COUNT(*) AS found ${table} AND relpersistence <> 'p'`,
      use: `${INSERT} VALUES (${USED}) ON CONFLICT DO NOTHING`,
      useMany: `${INSERT} VALUES {rows} ON CONFLICT DO NOTHING`,
      keepsRow: `SELECT CASE current_setting('transaction_isolation') WHEN 'serializable' THEN -1 ELSE (${HAS_ROW}) END AS found, ${transaction} AS place_transaction`,
      tombstone: `${INSERT} SELECT ${withParameterCasts(TOMBSTONE)} FROM ${waiting} ON CONFLICT DO NOTHING`,
      isPlain: `SELECT COUNT(*) AS found ${table} AND relkind = 'r'`,
      // When one of its processes crashes, PostgreSQL recovers and keeps its start time. Each recovery resets the
      // statistics, so use the time of that reset to detect a crash.
      recovered: `SELECT COALESCE(${microseconds('pg_stat_get_bgwriter_stat_reset_time()')}, 0) AS found`,
      keyValues: '[)]=[(](.*)[)]',
      uniqueKeys:
        "SELECT 'SELECT * FROM ' || CAST(CAST(indrelid AS regclass) AS text) || ' WHERE (' || " +
        "(SELECT string_agg(pg_get_indexdef(indexrelid, n, true), ', ' ORDER BY n) FROM generate_series(1, {count}) n) || ')' AS found, " +
        'CAST(indnkeyatts AS text) AS key_columns FROM pg_index JOIN pg_class c ON c.oid = indexrelid ' +
        'WHERE indisunique AND indnkeyatts = {count} AND relname IN ({names}) LIMIT 1000',
      timeline: ofPrimary('LEFT(pg_walfile_name(pg_current_wal_lsn()), 8)'),
      started: ofPrimary(`UPPER(RIGHT(to_hex(${startedMs}), 8))`),
      // Always report a PostgreSQL server as not read-only, because a standby refuses every write by itself. The only
      // kind of replica that accepts writes is the subscriber of a logical replication.
      server: serverOf('0', address, `current_database() || '/' || COALESCE(${schema}, '#')`),
      isReplica: isTrue(`EXISTS (SELECT 1 FROM ${subscribed}) AND NOT EXISTS (SELECT 1 FROM ${sending})`),
    },
  )
}

export const SHOW_WARNINGS = 'SHOW WARNINGS'

/**
 * Builds a dialect for MySQL or MariaDB. It relies on InnoDB's locking reads, which see only committed rows at every
 * isolation level.
 */
function innodb(
  engine: Pick<Engine, 'locking' | 'returning' | 'epoch'>,
  server: string,
  transaction: string,
  own: Pick<Dialect, 'name' | 'detect'> & Partial<Dialect>,
): Dialect {
  const table = "table_schema = DATABASE() AND table_name = 'tranca_numbers'"
  const catalog = "COALESCE(DATABASE(), '#')"
  const largest = 'CAST(MAX(CAST(CONVERT(serial_no USING ascii) AS BINARY)) AS CHAR)'
  const columns = "GROUP_CONCAT('`', REPLACE(column_name, '`', '``'), '`' ORDER BY seq_in_index)"
  // Check both `read_only` and `innodb_read_only`, because an Aurora reader instance sets only `innodb_read_only`.
  const isReadOnly =
    "CASE WHEN CONCAT(@@read_only) IN ('0', 'OFF') AND CONCAT(@@innodb_read_only) IN ('0', 'OFF') THEN 0 ELSE 1 END"
  return dialect(
    { ...engine, place: [server, catalog, "'-'", transaction], largest, text: 'CHAR(20)', first: limited },
    {
      // FOR UPDATE makes a proxy that splits reads from writes send this query to the server that takes the writes.
      server: `${serverOf(isReadOnly, "CONCAT(@@hostname, '/', @@port)", catalog)} FROM DUAL FOR UPDATE`,
      createTable: `CREATE TABLE tranca_numbers (${COLUMNS}) ENGINE = InnoDB`,
      isUnsafe: `SELECT COUNT(*) AS found FROM information_schema.tables WHERE ${table} AND engine <> 'InnoDB'`,
      keyValues: "'(.*?)' [^']*'[^']*'",
      keySeparator: '-',
      // The generated SELECT also compares the key's columns as one string. Without that comparison, MySQL would treat
      // the value '000003-1' as equal to the integer 3.
      uniqueKeys:
        "SELECT CONCAT('SELECT * FROM `', REPLACE(table_name, '`', '``'), '` WHERE CONCAT_WS(''-'', ', " +
        `${columns}, ') = ''{key}'' AND (', ${columns}, ')') AS found, CONCAT(COUNT(*)) AS key_columns ` +
        "FROM information_schema.statistics WHERE table_schema = DATABASE() AND table_name <> 'tranca_numbers' AND non_unique = 0 " +
        'AND index_name IN ({names}) GROUP BY table_name, index_name HAVING COUNT(*) <= {count} LIMIT 1000',
      readAutocommit: 'SELECT @@autocommit AS found',
      autocommitOff: 'SET autocommit = 0',
      autocommitOn: 'SET autocommit = 1',
      mark: 'SAVEPOINT tranca_mark',
      verify: 'RELEASE SAVEPOINT tranca_mark',
      warnings: SHOW_WARNINGS,
      rollbackToMark: 'ROLLBACK TO SAVEPOINT tranca_mark',
      use: `INSERT IGNORE INTO tranca_numbers ${NAMES} VALUES (${USED})`,
      useMany: `INSERT IGNORE INTO tranca_numbers ${NAMES} VALUES {rows}`,
      ...own,
    },
  )
}

const MYSQL_EPOCH = innodbEpoch(
  "SELECT CONCAT(variable_value, ' 0') FROM performance_schema.session_status WHERE variable_name = 'Handler_rollback'",
)

const mysql = (name: string, locking: string): Dialect =>
  innodb({ locking, epoch: { select: MYSQL_EPOCH } }, '@@server_uuid', "'unknown'", {
    name,
    detect: isTrue("@@server_uuid <> ''", ` FROM DUAL${locking}`),
    outside: ['SET TRANSACTION READ WRITE'],
    isReplica: isTrue(
      "EXISTS (SELECT 1 FROM performance_schema.replication_connection_status WHERE service_state = 'ON' AND group_name = '') AND " +
        "NOT EXISTS (SELECT 1 FROM performance_schema.threads WHERE LEFT(processlist_command, 11) = 'Binlog Dump')",
    ),
  })

const statusOf = (name: string): string =>
  `(SELECT variable_value FROM information_schema.global_status WHERE variable_name = '${name}')`

/**
 * The MariaDB status counters whose sum shows that the connection's transaction may have ended, and a new one begun.
 * With autocommit on, a new transaction needs one of the counted statements, such as BEGIN. With autocommit off, it
 * begins implicitly, so every rollback in the storage engine is counted too: it may have undone a whole transaction.
 */
const MARIADB_ENDS =
  "'COM_BEGIN', 'COM_COMMIT', 'COM_ROLLBACK', 'COM_XA_START', IF(@@autocommit, '', 'HANDLER_ROLLBACK')"

const sumOf = (names: string): string => `SUM(IF(variable_name IN (${names}), variable_value, 0))`

/**
 * The SQL expression for the epoch on MariaDB: a string that shows a restart of the server or a rollback (see
 * {@link Dialect.epoch}). Its last word is 1 if no savepoint is open, that is, if the connection has released as many
 * savepoints as it has set.
 */
const MARIADB_EPOCH = innodbEpoch(
  `SELECT CONCAT(${sumOf(MARIADB_ENDS)}, ' ', ${sumOf("'COM_SAVEPOINT'")} = ${sumOf("'COM_RELEASE_SAVEPOINT'")}) ` +
    `FROM information_schema.session_status WHERE variable_name IN (${MARIADB_ENDS}, 'COM_SAVEPOINT', 'COM_RELEASE_SAVEPOINT')`,
)

const mariadb = innodb(
  {
    locking: ' LOCK IN SHARE MODE NOWAIT',
    // MariaDB 10.5 and later execute the RETURNING clause inside this versioned SQL comment. Older versions ignore it.
    returning: (columns) => `/*M!100500 RETURNING ${columns} */`,
    epoch: { select: MARIADB_EPOCH, insert: MARIADB_EPOCH },
  },
  "RIGHT(CONCAT(@@hostname, '/', @@port), 64)",
  "CASE WHEN @@in_transaction = 1 THEN 'open' ELSE 'none' END",
  {
    name: 'mariadb',
    detect: isTrue("INSTR(version(), 'MariaDB') > 0", ' FROM DUAL LOCK IN SHARE MODE NOWAIT'),
    isReplica: isTrue(`${statusOf('SLAVE_RUNNING')} = 'ON' AND ${statusOf('SLAVES_CONNECTED')} = 0`),
    tombstone: `SET STATEMENT innodb_lock_wait_timeout = 0 FOR ${INSERT} VALUES (${TOMBSTONE})`,
  },
)

const sqlite = dialect(
  {
    place: [
      "'-'",
      "(SELECT SUBSTR('/' || file, -64) FROM pragma_database_list WHERE name = 'main')",
      "'-'",
      "'unknown'",
    ],
    // The epoch, which detects a lost COMMIT on other engines, is a constant for SQLite. An SQLite file can lose a
    // COMMIT only in a crash that also ends the process that saw the COMMIT.
    epoch: { select: "'file 0 - 0'" },
    text: 'TEXT',
    first: limited,
  },
  {
    name: 'sqlite',
    detect: isTrue("sqlite_version() <> ''"),
    outside: ['BEGIN', 'ROLLBACK'],
    mark: 'SAVEPOINT tranca_mark',
    verify: 'RELEASE SAVEPOINT tranca_mark',
    use: `INSERT OR IGNORE INTO tranca_numbers ${NAMES} VALUES (${USED})`,
    useMany: `INSERT OR IGNORE INTO tranca_numbers ${NAMES} VALUES {rows}`,
  },
)

/**
 * Builds the INSERT that records a number as used, for engines that cannot ignore a key violation. It checks with NOT
 * EXISTS first. If two transactions race for the same number, the second one gets a key violation error.
 */
function useUnlessTaken(from: string, hint = ''): string {
  const taken = `SELECT 1 FROM tranca_numbers${hint} WHERE ${NUMBER} AND aborted IN (0, :reservation)`
  return `${INSERT} SELECT ${withParameterCasts(USED)}${from} ${from === ID_ROW ? 'AND' : 'WHERE'} NOT EXISTS (${taken})`
}

/**
 * Wraps each `:name` parameter of a statement in a CAST, because parameters in the column list of a SELECT have no
 * type.
 */
function withParameterCasts(sql: string): string {
  const [counter, value] = ['VARCHAR(100)', 'VARCHAR(64)']
  const types: Record<string, string> = { counter, marks: counter, value, last: value, mark: value }
  return sql.replace(
    /(?<!CAST\():(\w+)/g,
    (_, name: string) => `CAST(:${name} AS ${types[name] ?? 'NUMERIC(19)'})`,
  )
}

/**
 * Adds a CAST to the parameters of a dialect's statements, for SQL Server. Drivers send strings as NVARCHAR. Without
 * the cast, SQL Server would scan the whole table, and wait for every uncommitted row.
 */
function withTypes(source: Dialect): Dialect {
  const entries = Object.entries(source).map(([key, sql]) => [
    key,
    typeof sql === 'string' ? withParameterCasts(sql) : sql,
  ])
  return Object.fromEntries(entries) as Dialect
}

const sqlserver = withTypes(
  dialect(
    {
      place: [
        "CAST(SERVERPROPERTY('ServerName') AS VARCHAR(64))",
        'CAST(DB_NAME() AS VARCHAR(64))',
        "COALESCE(CAST(OBJECT_SCHEMA_NAME(OBJECT_ID('tranca_numbers')) AS VARCHAR(64)), '#')",
        "CASE WHEN @@TRANCOUNT > 0 THEN CAST(CURRENT_TRANSACTION_ID() AS VARCHAR(20)) ELSE 'none' END",
      ],
      text: 'VARCHAR(20)',
      hint: ' WITH (READCOMMITTEDLOCK, NOWAIT)',
      largest: 'MAX(serial_no COLLATE Latin1_General_BIN2)',
      first: (select) => select.replace('SELECT', 'SELECT TOP (1000)'),
    },
    {
      name: 'sqlserver',
      keyValues: '[(]([^()]*)[)][.]',
      detect: isTrue("SERVERPROPERTY('ServerName') IS NOT NULL AND CURRENT_TRANSACTION_ID() >= 0"),
      // Skip BEGIN TRANSACTION if SQL Server's implicit transactions are on. In that mode it would open two nested
      // levels, and COMMIT would end only one.
      begin: 'IF (2 & @@OPTIONS) = 0 BEGIN TRANSACTION',
      use: useUnlessTaken('', ' WITH (READCOMMITTEDLOCK)'),
      tombstone: `INSERT INTO tranca_numbers WITH (NOWAIT) ${NAMES} VALUES (${TOMBSTONE})`,
    },
  ),
)

/**
 * The dialect for Oracle. Oracle never reads uncommitted rows, and begins a transaction automatically. Its INSERT has
 * no timeout, so one must be set in the driver.
 */
const oracle = dialect(
  {
    place: [
      "SYS_CONTEXT('USERENV', 'DB_UNIQUE_NAME')",
      "SUBSTR(SYS_CONTEXT('USERENV', 'CON_NAME'), 1, 64)",
      "SUBSTR(SYS_CONTEXT('USERENV', 'CURRENT_SCHEMA'), 1, 64)",
      "COALESCE(DBMS_TRANSACTION.LOCAL_TRANSACTION_ID, 'none')",
    ],
    from: ' FROM dual',
    text: 'VARCHAR(20)',
    largest: "MAX(serial_no) KEEP (DENSE_RANK LAST ORDER BY NLSSORT(serial_no, 'NLS_SORT=BINARY'))",
    first: fetched,
  },
  {
    name: 'oracle',
    detect: isTrue("SYS_CONTEXT('USERENV', 'CON_NAME') IS NOT NULL", ' FROM dual'),
    begin: '',
    use: useUnlessTaken(' FROM dual'),
  },
)

/**
 * The fallback dialect, in standard SQL, for an unknown database engine. It needs the isolation level READ COMMITTED or
 * higher. It detects neither a copied database nor a transaction that has ended early.
 */
const generic = dialect(
  { place: ["'-'", "'-'", "'-'", "'unknown'"], from: ID_ROW, first: fetched },
  { name: 'generic', detect: '', use: useUnlessTaken(ID_ROW) },
)

/**
 * All dialects, in the order in which a client tries to detect the database engine. PostgreSQL comes first, because
 * another engine's detection query would fail there and abort the open transaction.
 */
export const dialects: readonly Dialect[] = [
  postgresql(
    'postgresql',
    "has_function_privilege('pg_control_system()', 'execute')",
    '(SELECT CAST(system_identifier AS text) FROM pg_control_system())',
  ),
  postgresql('postgresql-restricted', 'true', "'-'"),
  mariadb,
  mysql('mysql', ' FOR SHARE NOWAIT'),
  mysql('mysql-5', ' LOCK IN SHARE MODE'),
  sqlite,
  sqlserver,
  oracle,
  generic,
]

/**
 * Returns true if the database is an SQLite file. On a database server, the library sometimes writes a row to get a
 * reliable result; on SQLite, it avoids those writes where it can. Reading is enough, because the file has no replica
 * that could return stale data. Writing would do harm, because it makes every transaction on another connection fail if
 * that transaction has already read.
 */
export function isSqlite({ name }: Dialect): boolean {
  return name === 'sqlite'
}

/**
 * Additional SQL statements for one database engine that only some of the client libraries need. The Python and Java
 * clients get those in the field `quick`.
 */
export interface SessionSql {
  /** A query that sleeps for `:value` seconds, and then returns the server's id for the connection. */
  readonly connectionAfter: string
  /**
   * Faster statements for PostgreSQL, with which a client checks its transaction and table without the more expensive
   * query {@link Dialect.place}.
   */
  readonly quick?: {
    /**
     * The INSERT that records a number as used. It returns the transaction id, and a string that identifies the table
     * into which it has inserted.
     */
    readonly use: string
    /**
     * The INSERT that records a number as used. It returns a single string, `id/writer table`, because drivers are slow
     * with several columns. `id` is the transaction id. `writer` is the 32-bit id of the (sub)transaction that wrote
     * the row, so it shows whether a savepoint was open. `table` identifies the table. The statement works only on a
     * table that passes {@link Dialect.isPlain} (one that is not partitioned).
     */
    readonly useWithWriter: string
    /**
     * A variant of the INSERT `use` for a client that cannot distinguish the connections of a pool. It also returns the
     * id of the (sub)transaction that wrote the row, and the server's start time.
     */
    readonly useWithServer: string
    readonly transactionId: string
    /**
     * An SQL column whose value `open` proves that the statement runs after a BEGIN. It works only in a statement
     * without parameters.
     */
    readonly isInside: string
    /**
     * An SQL script that commits only if the current transaction has the id `:transaction`. In any other transaction,
     * it fails with an error that contains {@link OTHER_TRANSACTION}.
     */
    readonly commit: string
  }
  /**
   * The statements that take and release a MySQL named lock (`GET_LOCK`) for the key `:value`. A transaction takes that
   * lock before it waits for a row lock, so that only one transaction waits for the row at a time. Two transactions
   * that wait for the same InnoDB key would end in a deadlock.
   */
  readonly queue?: { readonly enter: string; readonly leave: string }
}

export const OTHER_TRANSACTION = 'tranca/transactionLost'

export function sessionSqlOf({ name, use }: Dialect): SessionSql | undefined {
  if (name.startsWith('postgresql')) {
    const returning = `${use} RETURNING CAST(txid_current() AS text) AS id, current_database() || ' ' || tableoid AS place`
    return {
      connectionAfter: 'SELECT pg_backend_pid() AS found FROM pg_sleep(CAST(:value AS float))',
      quick: {
        use: returning,
        useWithWriter: `${use} RETURNING CONCAT(txid_current(), '/', xmin, ' ', current_database(), ' ', tableoid) AS found`,
        useWithServer: `${returning}, CAST(xmin AS text) AS writer, CAST(date_part('epoch', pg_postmaster_start_time()) AS text) AS started`,
        transactionId: `SELECT ${POSTGRESQL_TRANSACTION} AS id`,
        // Detect an open transaction in PostgreSQL. With autocommit, the statement's and the transaction's timestamps
        // are equal, so a difference indicates a BEGIN. They also differ if the driver has prepared the statement. That
        // case shows as an unnamed cursor, and gives `unknown`.
        isInside:
          "CASE WHEN statement_timestamp() <> transaction_timestamp() AND NOT EXISTS (SELECT 1 FROM pg_cursors WHERE name = '') " +
          "THEN 'open' ELSE 'unknown' END AS is_inside",
        commit: `SELECT CAST(CASE txid_current_if_assigned() WHEN :transaction THEN '1' ELSE '${OTHER_TRANSACTION}' END AS int); COMMIT`,
      },
    }
  }
  if (!/^(mariadb|mysql)/.test(name)) return undefined
  const key = 'LEFT(SHA2(CONCAT(DATABASE(), :value), 256), 64)'
  return {
    connectionAfter: 'SELECT CONNECTION_ID() + SLEEP(:value) AS found',
    queue: {
      enter: `SELECT COALESCE(GET_LOCK(${key}, @@innodb_lock_wait_timeout), 0) AS found`,
      leave: `DO RELEASE_LOCK(${key})`,
    },
  }
}
