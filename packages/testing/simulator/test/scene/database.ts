import type { Random } from '@tranca/tool'
import type { Host } from '../../src/world/host.ts'
import type { Schedule } from '../../src/world/schedule.ts'

type Value = string | number

interface Row {
  readonly values: Record<string, Value>
  /** The connection whose open transaction has inserted it. */
  writer: Connection | undefined
  /** Its writer has deleted it again. Others still wait for the end of that transaction. */
  isDeleted: boolean
}

interface Table {
  readonly keys: readonly (readonly string[])[]
  readonly rows: Set<Row>
}

interface Connection {
  readonly host: Host
  readonly life: number
  /** Undefined: each statement commits. */
  written: { readonly table: Table; readonly row: Row }[] | undefined
  /** As in PostgreSQL: after an error, only a rollback works. */
  isFailed: boolean
}

/** An error of the database, as opposed to a statement that the model does not know. */
export class SqlError extends Error {}

class MustWait extends Error {}

const RETRY_MS = 10
/** It also ends deadlocks. */
const LOCK_TIMEOUT_MS = 3_000

/**
 * A model of the ERP's database at READ COMMITTED, with as much SQL as the library's generic dialect has. An insert waits for an open
 * transaction that has the same key, and fails if that one commits. The transactions of a dead process are rolled back.
 */
export class Database {
  readonly #schedule: Schedule
  readonly #random: Random
  readonly #tables = new Map<string, Table>()
  readonly #open = new Set<Connection>()

  constructor(schedule: Schedule, random: Random) {
    this.#schedule = schedule
    this.#random = random
  }

  /** One connection of the process that runs on the host now. Outside of transactions it also stands for a pool. */
  connect(host: Host): (sql: string) => Promise<Record<string, Value>[]> {
    const connection: Connection = {
      host,
      life: host.life,
      written: undefined,
      isFailed: false,
    }
    return (sql) =>
      new Promise((resolve, reject) => {
        const endMs = this.#schedule.nowMs + LOCK_TIMEOUT_MS
        const answer = (send: () => void) =>
          host.life === connection.life && host.soon(this.#latencyMs(), send)
        const attempt = (): void => {
          this.#reap()
          if (host.life !== connection.life) return
          try {
            const rows = this.#execute(connection, sql.replace(/\s+/g, ' '))
            answer(() => resolve(rows))
          } catch (error) {
            const mustWait = error instanceof MustWait
            if (mustWait && this.#schedule.nowMs < endMs) return void this.#later(RETRY_MS, attempt)
            connection.isFailed = connection.written !== undefined
            answer(() => reject(mustWait ? new SqlError('lock timeout') : error))
          }
        }
        this.#later(this.#latencyMs(), attempt)
      })
  }

  /** What is committed. */
  rowsOf(name: string): Record<string, Value>[] {
    const rows = [...(this.#tables.get(name)?.rows ?? [])]
    return rows.filter(({ writer }) => writer === undefined).map(({ values }) => values)
  }

  #execute(connection: Connection, sql: string): Record<string, Value>[] {
    if (sql === 'ROLLBACK' || sql === 'COMMIT')
      this.#end(connection, sql === 'COMMIT' && !connection.isFailed)
    else if (connection.isFailed) throw new SqlError('the transaction is aborted')
    else if (sql === 'BEGIN') {
      connection.written = []
      this.#open.add(connection)
    } else if (sql.startsWith('SELECT'))
      return sql.split(' UNION ALL ').flatMap((one) => this.#select(connection, one))
    else if (sql.startsWith('INSERT')) this.#insert(connection, sql)
    else if (sql.startsWith('DELETE')) this.#delete(connection, sql)
    else if (sql.startsWith('CREATE')) this.#create(sql)
    else throw unknown(sql)
    return []
  }

  #create(sql: string): void {
    const [name = '', columns = ''] = parts(/^CREATE TABLE (\w+) \((.*)\)$/, sql)
    if (this.#tables.has(name)) throw new SqlError(`${name} exists`)
    const keys = columns.matchAll(
      /(?:PRIMARY KEY|UNIQUE) \(([^)]*)\)|(\w+) VARCHAR\(\d+\) NOT NULL PRIMARY KEY/g,
    )
    this.#tables.set(name, {
      keys: [...keys].map(([, many, one]) => (many ?? one!).split(', ')),
      rows: new Set(),
    })
  }

  #insert(connection: Connection, sql: string): void {
    const [, into, casts, unless] = /^(.*?) SELECT (.*?) FROM .* NOT EXISTS \((.*)\)$/.exec(sql) ?? []
    if (casts !== undefined) {
      if (this.#select(connection, unless!).length > 0) return
      return this.#insert(
        connection,
        `${into} VALUES (${casts.replace(/CAST\((\S+) AS \w+\(\d+\)\)/g, '$1')})`,
      )
    }
    const [name = '', columns = '', list = ''] = parts(/^INSERT INTO (\w+) \((.*)\) VALUES \((.*)\)$/, sql)
    const given = list.split(', ').map(valueOfLiteral)
    const values = Object.fromEntries(columns.split(', ').map((column, at) => [column, given[at]!]))
    const table = this.#table(name)
    for (const other of table.rows) {
      if (!table.keys.some((key) => key.every((column) => other.values[column] === values[column]))) continue
      if (other.writer !== undefined && other.writer !== connection) throw new MustWait()
      if (!other.isDeleted) throw new SqlError(`duplicate key in ${name}`)
    }
    const row = { values, writer: connection.written && connection, isDeleted: false }
    table.rows.add(row)
    connection.written?.push({ table, row })
  }

  #delete(connection: Connection, sql: string): void {
    const [name = '', where] = parts(/^DELETE FROM (\w+) WHERE (.*)$/, sql)
    for (const row of this.#find(connection, name, where)) {
      if (connection.written === undefined) this.#table(name).rows.delete(row)
      else if (row.writer === connection) row.isDeleted = true
      else throw unknown(sql)
    }
  }

  #select(connection: Connection, sql: string): Record<string, Value>[] {
    const [, inner, outer] = /^SELECT \((SELECT .*)\) AS found (FROM .*)$/.exec(sql) ?? []
    if (inner !== undefined)
      return this.#select(connection, `SELECT 1 ${outer}`).flatMap(() => this.#select(connection, inner))
    const [distinct, columns = '', name = '', where] = parts(
      /^SELECT (DISTINCT )?(.*) FROM (\w+)(?: WHERE (.*))?$/,
      sql,
    )
    const found = this.#find(connection, name, where).map(({ values }) => values)
    if (columns.startsWith('COUNT(*)')) return [{ found: found.length }]
    const [, column, none] = /^COALESCE\(MAX\((\w+)\), '(.*)'\)/.exec(columns) ?? []
    if (column !== undefined)
      return [
        {
          largest:
            found
              .map((values) => values[column]!)
              .sort()
              .at(-1) ?? none!,
        },
      ]
    const rows = found.map((values) =>
      Object.fromEntries(
        columns.split(', ').map((one) => [one, /^'(.*)' AS/.exec(one)?.[1] ?? values[one] ?? 1]),
      ),
    )
    return distinct ? [...new Map(rows.map((row) => [JSON.stringify(row), row])).values()] : rows
  }

  #find(connection: Connection, name: string, where: string | undefined): Row[] {
    const conditions = where?.replace(/(\w+) BETWEEN (\S+) AND (\S+)/, '$1 >= $2 AND $1 <= $3').split(' AND ')
    const tests = (conditions ?? []).map((condition) => {
      const [column = '', operator, list = ''] = parts(/^(\w+) (=|<=?|>=|IN) \(?(.*?)\)?$/, condition)
      const wanted = list.split(', ').map(valueOfLiteral)
      return ({ values }: Row) => {
        const value = values[column]!
        if (operator === '<') return value < wanted[0]!
        if (operator === '<=') return value <= wanted[0]!
        return operator === '>=' ? value >= wanted[0]! : wanted.includes(value)
      }
    })
    return [...this.#table(name).rows].filter((row) => {
      return (row.writer ?? connection) === connection && !row.isDeleted && tests.every((test) => test(row))
    })
  }

  #undo(connection: Connection): void {
    for (const { table, row } of connection.written?.splice(0) ?? []) table.rows.delete(row)
    connection.isFailed = false
  }

  #end(connection: Connection, isCommitted: boolean): void {
    if (!isCommitted) this.#undo(connection)
    for (const { table, row } of connection.written ?? []) {
      row.writer = undefined
      if (row.isDeleted) table.rows.delete(row)
    }
    connection.written = undefined
    this.#open.delete(connection)
  }

  #reap(): void {
    for (const connection of this.#open)
      if (connection.host.life !== connection.life) this.#end(connection, false)
  }

  #table(name: string): Table {
    const table = this.#tables.get(name)
    if (table === undefined) throw new SqlError(`there is no table ${name}`)
    return table
  }

  #later(ms: number, run: () => void): void {
    this.#schedule.at(this.#schedule.nowMs + ms, run)
  }

  #latencyMs(): number {
    return this.#random.between(0.1, 3)
  }
}

function parts(pattern: RegExp, sql: string): (string | undefined)[] {
  const found = pattern.exec(sql)
  if (found === null) throw unknown(sql)
  return found.slice(1)
}

function valueOfLiteral(literal: string): Value {
  return literal.startsWith("'") ? literal.slice(1, -1) : Number(literal)
}

function unknown(sql: string): Error {
  return new Error(`the model does not know this SQL: ${sql}`)
}
