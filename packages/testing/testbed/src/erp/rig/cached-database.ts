import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { findPrograms } from '@tranca/portal'
import type { Postgres } from '../../postgres.ts'
import { execute } from './execute.ts'

interface Wanted {
  readonly postgres: Postgres
  readonly name: string
  /** The folder for the dump. */
  readonly cache: string
  /** A dump serves as long as this text stays the same. */
  readonly contents: string
  readonly signal: AbortSignal
}

/** An ERP needs long to fill a new database, so `fill` runs only if there is no dump of its result. */
export async function createCachedDatabase(
  { postgres, name, cache, contents, signal }: Wanted,
  fill: () => Promise<unknown>,
): Promise<void> {
  const programs = findPrograms()!
  const run = (program: string, ...args: string[]) =>
    execute([join(programs, program), ...args], { env: postgres.env, signal })
  const hash = createHash('sha256').update(`${programs} ${contents}`).digest('hex')
  const dump = join(cache, `${hash.slice(0, 16)}.dump`)
  await postgres.query(`CREATE DATABASE ${name}`)
  if (existsSync(dump)) {
    await run('pg_restore', '--no-owner', '--single-transaction', '--dbname', name, dump)
    return
  }
  await fill()
  mkdirSync(cache, { recursive: true })
  const unfinished = `${dump}.${process.pid}`
  await run('pg_dump', '--format=custom', '--file', unfinished, name)
  renameSync(unfinished, dump)
}
