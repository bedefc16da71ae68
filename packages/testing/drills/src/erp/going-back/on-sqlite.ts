import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { limits } from '../../limits.ts'
import { runCommand } from '../../peers/command.ts'
import { PYTHON } from '../drivers/programs.ts'
import type { Context, Store } from './databases.ts'

/** A Python program, so that a wait for the file's lock does not block the drill. The arguments are the file, the method and its SQL. */
const TOOL = `import json, sqlite3, sys
database = sqlite3.connect(sys.argv[1], timeout=60, isolation_level=None)
database.row_factory = sqlite3.Row
print(json.dumps([dict(row) for row in getattr(database, sys.argv[2])(sys.argv[3])]))`

/** Files of SQLite in WAL mode. */
export function onSqlite({ directory, signal }: Context): Store {
  const fileOf = (database: string) => join(directory, `${database}.db`)
  const call = (method: string, sql: string, database: string) =>
    runCommand([PYTHON, '-S', '-c', TOOL, fileOf(database), method, sql], {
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
