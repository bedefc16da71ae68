import { until } from '@tranca/tool/until'
import { MariaDb } from '../mariadb.ts'
import { Postgres } from '../postgres.ts'

export interface Statement {
  /** The server's id of the connection. */
  readonly connection: string
  readonly sql: string
}

/** A database server that logs each statement. */
export interface LoggingServer {
  readonly server: Postgres | MariaDb
  /** The statements of all connections since the last call, in order. */
  takeStatements(): Promise<Statement[]>
  close(): Promise<void>
}

const MARKER = 'end of the statements'
/** One entry of PostgreSQL's log. The lines after its first one begin with a tab. */
const ENTRY = /^(\d+) LOG: {2}(?:statement|execute [^:]*): (.*(?:\n\t.*)*)/gm

/** @param programs the folder that has `initdb`; default: that of the system's package */
export async function openLoggingPostgres(programs?: string): Promise<LoggingServer> {
  let log = ''
  const server = await Postgres.open({
    programs,
    settings: { log_statement: 'all', log_line_prefix: '%p ' },
    onLog(text) {
      log += text
    },
  })
  const pool = server.pool({ max: 1 })
  return {
    server,
    async takeStatements() {
      // The log comes through a pipe. When the marker has arrived, so have all earlier statements.
      await pool.query(`SELECT '${MARKER}'`)
      await until("the marker in the server's log", () => log.includes(MARKER), { pollMs: 1 })
      const [before, after] = log.split(MARKER) as [string, string]
      log = after
      const entries = [...before.matchAll(ENTRY)].slice(0, -1)
      return entries.flatMap(([, connection, text]) => statementsIn(connection!, text!))
    },
    close: () => pool.end().finally(() => server.close()),
  }
}

export async function openLoggingMariaDb(): Promise<LoggingServer> {
  const server = await MariaDb.open({ 'general-log': 'on', 'log-output': 'TABLE' })
  const pool = server.pool({ connectionLimit: 1 })
  const read =
    'SELECT thread_id, CONVERT(argument USING utf8mb4) AS text FROM mysql.general_log ' +
    "WHERE command_type IN ('Query', 'Execute') AND thread_id <> CONNECTION_ID() LIMIT ?, 1000000"
  let taken = 0
  return {
    server,
    async takeStatements() {
      const rows = (await pool.query(read, [taken]))[0] as { thread_id: number; text: string }[]
      taken += rows.length
      return rows.flatMap(({ thread_id, text }) => statementsIn(String(thread_id), text))
    },
    close: () => pool.end().finally(() => server.close()),
  }
}

/** One message may have several statements, with semicolons between them. */
function statementsIn(connection: string, text: string): Statement[] {
  const parts = text.match(/(?:'[^']*'|[^;])+/g) ?? []
  return parts.map((part) => ({ connection, sql: part.trim() })).filter(({ sql }) => sql !== '')
}
