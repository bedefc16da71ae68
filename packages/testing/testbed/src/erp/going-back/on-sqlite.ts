import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { limits } from '../../limits.ts'
import { runCommand } from '../../peers/command.ts'
import { PYTHON } from '../drivers/programs.ts'
import type { Context, Store } from './databases.ts'

/**
 * A Python script that runs SQL on a SQLite file, and prints the rows as JSON. Its arguments are the file, `execute` or
 * `executescript`, and the SQL. It runs as a separate process, so a wait for a database lock does not block the drill.
 */
const RUN_SQL_SCRIPT = `import json, sqlite3, sys
database = sqlite3.connect(sys.argv[1], timeout=60, isolation_level=None)
database.row_factory = sqlite3.Row
print(json.dumps([dict(row) for row in getattr(database, sys.argv[2])(sys.argv[3])]))`

/** Files of SQLite in WAL mode. */
export function onSqlite({ directory, signal }: Context): Store {
  const fileOf = (database: string) => join(directory, `${database}.db`)
  const call = (method: string, sql: string, database: string) =>
    runCommand([PYTHON, '-S', '-c', RUN_SQL_SCRIPT, fileOf(database), method, sql], {
      timeoutMs: limits.patienceMs,
      signal,
    })
  return {
    engine: 'sqlite',
    fileOf,
    async create(database) {
      for (const suffix of ['', '-wal', '-shm']) rmSync(fileOf(database) + suffix, { force: true })
      await call('execute', 'PRAGMA journal_mode = WAL', database)
    },
    query: async (sql, database) => JSON.parse(await call('execute', sql, database)),
    run: (script, database) => call('executescript', script, database),
  }
}
