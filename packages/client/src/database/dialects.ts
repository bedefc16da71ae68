// All SQL of numbers in a transaction, for each engine. The clients for other languages are made from this data.
//
// `:counter`, `:value`, `:last`, `:marks` and `:mark` are texts; `:reservation`, `:reservedMs` and `:database` are whole numbers.
// A client binds them, or writes literals where it has no driver. No statement has a question mark, a percent sign, or another colon.
//
// A statement for many rows of one counter has only literals: `{counter}`, the lists `{values}` and `{reservations}`, and `{rows}`,
// a list of `(counter, value, reservation, 0, reservedMs)`.

/** Statements for one engine. An empty text or list: the engine has or needs none. */
export interface Dialect {
  readonly name: string
  /** Gives 1 on this engine. The first dialect that gives 1 is used. */
  readonly detect: string
  readonly createTable: string
  /** Gives 1 or more if the table would not roll back with its transaction, or not survive a crash. */
  readonly isUnsafe: string
  /**
   * The rows `#database`, `#server`, `#catalog` and `#schema`: counter, serial_no and reservation. The id is never a dirty read: the
   * row of a process that loses the race for it is in the table for a moment.
   */
  readonly readIdentity: string
  readonly insertId: string
  /** One statement each for the rows `#server`, `#catalog` and `#schema`. */
  readonly insertPlace: readonly string[]
  /**
   * Server, catalog and schema of this connection, each `-` if the engine has none; and its transaction: an id, `none` or
   * `unknown`. A transaction that has written nothing may count as `none`.
   */
  readonly place: string
  /** Where the transaction is `unknown`: these fail inside a transaction, and do no harm. */
  readonly outside: readonly string[]
  /** For a client whose driver does not begin the transaction. */
  readonly begin: string
  /** Without autocommit, nothing commits by itself after the engine has rolled back a whole transaction. */
  readonly readAutocommit: string
  readonly autocommitOff: string
  readonly autocommitOn: string
  /** For engines without an id of the transaction: `verify` fails unless this is the transaction of `mark`. */
  readonly mark: string
  readonly verify: string
  /** Inserts the row of a used number, or no row if a key refuses it. It reads nothing that could fail other transactions. */
  readonly use: string
  /**
   * `use` and `place` in one. No row: a key has refused, or the server or driver gives none. The transaction `open` proves that
   * one has begun. An id does not: a statement with autocommit has one, too.
   */
  readonly useAndPlace: string
  /** `use` for many rows. Where it is empty, a client draws one number after another. */
  readonly useMany: string
  /** `serial_no`, `reservation` and `aborted` of all rows with these values. Only their holder may ask. */
  readonly listRows: string
  readonly deleteRows: string
  /** Counts the used row of a reservation. Only its holder may ask: it can be a dirty read. */
  readonly hasRow: string
  /**
   * `hasRow` just before the COMMIT. It gives -1 where the read could fail other transactions. A second column,
   * `place_transaction`, saves the client `place`.
   */
  readonly keepsRow: string
  /**
   * The columns of `place`, and then the epoch: one text of four words. A client tries the statement once outside a transaction,
   * because a server may refuse it.
   *
   * 1. The server and its start. While this word stays the same, only a crash can lose a COMMIT: see `recovered`.
   * 2. The server's clock in microseconds, or 0 on an engine without `recovered`.
   * 3. On an engine without ids of transactions, a count of rollbacks, else `-`. While it stays the same and a transaction is open,
   *    the connection has not rolled back a whole one.
   * 4. 1 if no savepoint can undo what the transaction has written so far, else 0.
   */
  readonly epoch: string
  /** A clause for the end of `use` and `useMany`. For each row that they insert, it gives the columns of `epoch`. */
  readonly returningEpoch: string
  /** Gives 1 if the table works with `returningEpoch`. A partitioned table does not show its system columns. */
  readonly isPlain: string
  /**
   * When the server has last recovered from a crash without a new start, by the clock of `epoch`. It reads statistics, which can
   * be slow. So a client asks only after it has missed a row.
   */
  readonly recovered: string
  /** `aborted` and the place of a reservation's committed row. It fails or finds nothing while that row is not committed. */
  readonly readRow: string
  /** The reservation that has committed a number. Never a dirty read. */
  readonly readUsed: string
  /** Inserts a tombstone. It fails soon if the holder's transaction is open, and may fail if the row exists. */
  readonly tombstone: string
  readonly deleteRow: string
  readonly deleteCounter: string
  /** Each counter with its largest number that was reserved before `:reservedMs`. */
  readonly listCounters: string
  /** The last of the next thousand rows to prune below `:value`, or `#`. More in one DELETE could lock the whole table. */
  readonly pruneBound: string
  readonly prune: string
  /** Counts the rows of `:counter` from `:value` to `:last`. It gives no row if it does not see the mark `:mark` of `:marks`. */
  readonly countSpan: string
  /** Deletes the marks before `:mark`. `tombstone` inserts one, with zeros for its numbers. */
  readonly deleteMarks: string
  /** A text that changes when another server takes over, or `-`. */
  readonly timeline: string
  /** In place of `timeline`, for a server that refuses it, as Aurora does. It has the same form, and changes with each start. */
  readonly started: string
  /**
   * Gives 1 if the server is read-only but lets a privileged user write, else 0; then its address, and the catalog and schema of the
   * table.
   */
  readonly server: string
  /** Gives 1 if this server now gets the table's changes from another one, and passes none on. */
  readonly isReplica: string
  /**
   * Records this server in the transaction of a document. If that commits, the server is the database, whatever `isReplica` says.
   * The key has `:reservation`, so no transaction waits for another.
   */
  readonly adoptServer: string
  /** A regular expression for the error of a violated unique key. Its group has the key's values, with `keySeparator` between them. */
  readonly keyValues: string
  readonly keySeparator: string
  /**
   * The unique keys with one of the `{names}` that an error with `{count}` values may be about. A value may contain the separator,
   * so a key may have fewer columns. Each row has a SELECT that lacks only `IN (rows of values)`, and the number of columns. In
   * that SELECT, `{key}` stands for the error's values with their separators.
   */
  readonly uniqueKeys: string
  /** An expression: the largest `serial_no` by its bytes, whatever the collation. */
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

/** What differs in the statements that all engines share. */
interface Engine {
  /** Expressions for the parts of {@link Dialect.place}. */
  readonly place: readonly [server: string, catalog: string, schema: string, transaction: string]
  /** What a SELECT without a table needs. */
  readonly from?: string
  /** After the table's name, and after the statement: makes a read see only committed rows, without a wait. */
  readonly hint?: string
  readonly locking?: string
  /** The end of an INSERT that gives these columns. */
  readonly returning?: (columns: string) => string
  /** Expressions for the epoch in a SELECT, and in the `returning` of an INSERT. */
  readonly epoch?: { readonly select: string; readonly insert?: string }
  readonly largest?: string
  /** The type as which a NUMERIC is read. Many programs have their driver turn a NUMERIC into an amount of money. */
  readonly text?: string
  readonly first: (select: string) => string
}

const limited = (select: string): string => `${select} LIMIT 1000`
const fetched = (select: string): string => `${select} FETCH FIRST 1000 ROWS ONLY`

const withWait = (lock: string): string => lock.replace(/,? NOWAIT/, '')

const serverOf = (isReadOnly: string, address: string, catalog: string): string =>
  `SELECT ${isReadOnly} AS is_read_only, ${address} AS server_address, ${catalog} AS server_catalog`

/** The epoch has these words, with a space between them. */
const epochOf = (...words: readonly string[]): string => `CONCAT_WS(' ', ${words.join(', ')})`

/**
 * The high bits of a short UUID are the id of the server and the second of its start.
 *
 * @param status a SELECT of the last two words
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
  // The lock lasts until the end of the transaction, so it covers one row by its unique key, and no range.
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
    useAndPlace: returning ? `${own.use} ${returning(state)}` : '',
    useMany: '',
    listRows: `SELECT serial_no, ${read('reservation')}, ${read('aborted')} FROM tranca_numbers${hint} WHERE ${NUMBERS}`,
    deleteRows: `DELETE FROM tranca_numbers WHERE ${NUMBERS} AND reservation IN ({reservations})`,
    hasRow: HAS_ROW,
    keepsRow: HAS_ROW,
    // Only InnoDB has locking reads. For its FOR UPDATE, see `server` there.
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

/** A standby has the system identifier of its primary, so a failover is no move. */
function postgresql(name: string, condition: string, server: string): Dialect {
  const table = "FROM pg_class WHERE oid = to_regclass('tranca_numbers')"
  // A read of pg_class would miss a table that is younger than the snapshot of the transaction.
  const schema =
    "LEFT((pg_identify_object(CAST('pg_class' AS regclass), to_regclass('tranca_numbers'), 0)).schema, 64)"
  const transaction = POSTGRESQL_TRANSACTION
  const startedMs = "CAST(date_part('epoch', pg_postmaster_start_time()) * 1000 AS bigint)"
  const microseconds = (time: string) => `CAST(date_part('epoch', ${time}) * 1000000 AS bigint)`
  const times = [microseconds('pg_postmaster_start_time()'), microseconds('clock_timestamp()'), "'-'"]
  // A row that is written inside a savepoint has another id than its transaction.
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
      tombstone: `${INSERT} SELECT ${typed(TOMBSTONE)} FROM ${waiting} ON CONFLICT DO NOTHING`,
      isPlain: `SELECT COUNT(*) AS found ${table} AND relkind = 'r'`,
      // When one process crashes, the server recovers and keeps its start time. But each recovery resets the statistics.
      recovered: `SELECT COALESCE(${microseconds('pg_stat_get_bgwriter_stat_reset_time()')}, 0) AS found`,
      keyValues: '[)]=[(](.*)[)]',
      uniqueKeys:
        "SELECT 'SELECT * FROM ' || CAST(CAST(indrelid AS regclass) AS text) || ' WHERE (' || " +
        "(SELECT string_agg(pg_get_indexdef(indexrelid, n, true), ', ' ORDER BY n) FROM generate_series(1, {count}) n) || ')' AS found, " +
        'CAST(indnkeyatts AS text) AS key_columns FROM pg_index JOIN pg_class c ON c.oid = indexrelid ' +
        'WHERE indisunique AND indnkeyatts = {count} AND relname IN ({names}) LIMIT 1000',
      timeline: ofPrimary('LEFT(pg_walfile_name(pg_current_wal_lsn()), 8)'),
      started: ofPrimary(`UPPER(RIGHT(to_hex(${startedMs}), 8))`),
      // A standby refuses each write by itself. Only the subscriber of a logical replication takes one.
      server: serverOf('0', address, `current_database() || '/' || COALESCE(${schema}, '#')`),
      isReplica: isTrue(`EXISTS (SELECT 1 FROM ${subscribed}) AND NOT EXISTS (SELECT 1 FROM ${sending})`),
    },
  )
}

/** InnoDB's locking reads see only committed rows, at each isolation level. */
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
  // A reader of Aurora has only the second setting.
  const isReadOnly =
    "CASE WHEN CONCAT(@@read_only) IN ('0', 'OFF') AND CONCAT(@@innodb_read_only) IN ('0', 'OFF') THEN 0 ELSE 1 END"
  return dialect(
    { ...engine, place: [server, catalog, "'-'", transaction], largest, text: 'CHAR(20)', first: limited },
    {
      // A proxy that splits reads from writes sends FOR UPDATE to the server that it writes to.
      server: `${serverOf(isReadOnly, "CONCAT(@@hostname, '/', @@port)", catalog)} FROM DUAL FOR UPDATE`,
      createTable: `CREATE TABLE tranca_numbers (${COLUMNS}) ENGINE = InnoDB`,
      isUnsafe: `SELECT COUNT(*) AS found FROM information_schema.tables WHERE ${table} AND engine <> 'InnoDB'`,
      keyValues: "'(.*?)' [^']*'[^']*'",
      keySeparator: '-',
      // Without the comparison of texts, the engine would take the value '000003-1' for the integer 3.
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

/** With autocommit, only these statements begin a transaction. Without it, each rollback in the engine may have been a whole one. */
const MARIADB_ENDS =
  "'COM_BEGIN', 'COM_COMMIT', 'COM_ROLLBACK', 'COM_XA_START', IF(@@autocommit, '', 'HANDLER_ROLLBACK')"

const sumOf = (names: string): string => `SUM(IF(variable_name IN (${names}), variable_value, 0))`

/** A connection that has released as many savepoints as it has set has none that is open. */
const MARIADB_EPOCH = innodbEpoch(
  `SELECT CONCAT(${sumOf(MARIADB_ENDS)}, ' ', ${sumOf("'COM_SAVEPOINT'")} = ${sumOf("'COM_RELEASE_SAVEPOINT'")}) ` +
    `FROM information_schema.session_status WHERE variable_name IN (${MARIADB_ENDS}, 'COM_SAVEPOINT', 'COM_RELEASE_SAVEPOINT')`,
)

const mariadb = innodb(
  {
    locking: ' LOCK IN SHARE MODE NOWAIT',
    // Before 10.5, it is a comment.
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
    // A file loses a COMMIT only together with the process that has seen it.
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

/** For engines that cannot pass over a violated key. If two transactions race, the key gives the second one an error. */
function useUnlessTaken(from: string, hint = ''): string {
  const taken = `SELECT 1 FROM tranca_numbers${hint} WHERE ${NUMBER} AND aborted IN (0, :reservation)`
  return `${INSERT} SELECT ${typed(USED)}${from} ${from === ID_ROW ? 'AND' : 'WHERE'} NOT EXISTS (${taken})`
}

/** Parameters in the list of a SELECT have no type. */
function typed(sql: string): string {
  const [counter, value] = ['VARCHAR(100)', 'VARCHAR(64)']
  const types: Record<string, string> = { counter, marks: counter, value, last: value, mark: value }
  return sql.replace(
    /(?<!CAST\():(\w+)/g,
    (_, name: string) => `CAST(:${name} AS ${types[name] ?? 'NUMERIC(19)'})`,
  )
}

/** Drivers send texts as NVARCHAR. Without a cast, SQL Server would scan the table, and wait for every open row. */
function withTypes(source: Dialect): Dialect {
  const entries = Object.entries(source).map(([key, sql]) => [
    key,
    typeof sql === 'string' ? typed(sql) : sql,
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
      // With implicit transactions it would open two levels, and COMMIT would end only one.
      begin: 'IF (2 & @@OPTIONS) = 0 BEGIN TRANSACTION',
      use: useUnlessTaken('', ' WITH (READCOMMITTEDLOCK)'),
      tombstone: `INSERT INTO tranca_numbers WITH (NOWAIT) ${NAMES} VALUES (${TOMBSTONE})`,
    },
  ),
)

/** Oracle never reads dirty, and begins a transaction by itself. Its INSERT has no time limit: the driver must set one. */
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

/** Plain SQL for any other engine. It needs READ COMMITTED or more, and notices neither a copy nor a lost transaction. */
const generic = dialect(
  { place: ["'-'", "'-'", "'-'", "'unknown'"], from: ID_ROW, first: fetched },
  { name: 'generic', detect: '', use: useUnlessTaken(ID_ROW) },
)

/** In the order in which they are tried. PostgreSQL is first, because a failed statement would end its transaction. */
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
 * A file of SQLite has no replica, so a read is never old. And a write on another connection fails each transaction that has read
 * before it. So the library reads where it would write on a server.
 */
export function isFile({ name }: Dialect): boolean {
  return name === 'sqlite'
}

/** Statements that not all clients need. Python and Java get those of `quick`. */
export interface SessionSql {
  /** The id of the connection, after a pause of `:value` seconds. */
  readonly connectionAfter: string
  /** Cheaper than `place`. */
  readonly quick?: {
    /** Gives the id of the transaction, and a name for the table that it has written. */
    readonly use: string
    /**
     * Only for a table that is {@link Dialect.isPlain}. The same as one text, `id/writer table`, because drivers are slow at columns. The writer is the low 32 bits of the id that has
     * written the row. Inside a savepoint, that is not the transaction's.
     */
    readonly useWithWriter: string
    /** `use`, with columns for the writer and the start of the server, for a client that cannot tell the connections of a pool apart. */
    readonly useWithServer: string
    readonly transactionId: string
    /** A column for a statement without parameters. `open` proves that the statement runs after a BEGIN. */
    readonly isInside: string
    /** Commits the transaction `:transaction`. In any other one, it fails with an error that quotes {@link OTHER_TRANSACTION}. */
    readonly commit: string
  }
  /** Lets one transaction at a time wait for the key `:value`. Two that wait for the same InnoDB key end in a deadlock. */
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
        // With autocommit, the two times are equal. They differ if the driver has prepared the statement, which shows as a cursor.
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
