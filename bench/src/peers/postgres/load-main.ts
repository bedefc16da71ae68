// The clients of PostgreSQL: `load-main.js ADDRESS WORK CLIENTS`. Each has a connection and prepared statements.
import pg from 'pg'
import { type LoadClient, serveRuns } from '../load-runs.ts'
import { type DocumentWork, NEXTVAL, writeDocument } from './documents.ts'

type Operate = (connection: pg.Client, index: number) => Promise<unknown>

/** @throws Error if the statement had no row: a lock was not free, or not held */
async function run(
  connection: pg.Client,
  name: string,
  text: string,
  ...values: unknown[]
): Promise<unknown> {
  const { rows } = await connection.query({ name, text, values, rowMode: 'array' })
  const value: unknown = rows[0]?.[0]
  if (value === undefined || value === false) throw new Error(`${name}: no effect`)
  return value
}

const draw = (connection: pg.Client): Promise<unknown> =>
  run(connection, 'draw', "UPDATE counter SET value = value + 1 WHERE name = 'invoice' RETURNING value")

const nextval = (connection: pg.Client): Promise<unknown> => run(connection, 'nextval', NEXTVAL)

function posting(work: DocumentWork): Operate {
  const series = process.env.LOAD_SERIES ?? 'counter'
  const next = series === 'nextval' ? nextval : draw
  return async (connection) => {
    await connection.query('BEGIN')
    await writeDocument(connection, work, { series, number: String(await next(connection)) })
    await connection.query('COMMIT')
  }
}

const operations: Readonly<Record<string, Operate>> = {
  async lock(connection, index) {
    const lock = [`lock-${index}`, `owner-${index}`]
    await run(
      connection,
      'acquire',
      'INSERT INTO locks VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING 1',
      ...lock,
    )
    await run(connection, 'release', 'DELETE FROM locks WHERE name = $1 AND owner = $2 RETURNING 1', ...lock)
  },
  async advisory(connection, index) {
    await run(connection, 'acquire', 'SELECT pg_try_advisory_lock($1)', index)
    await run(connection, 'release', 'SELECT pg_advisory_unlock($1)', index)
  },
  gapless: draw,
  document: posting('document'),
  'document-20ms': posting('document-20ms'),
}

async function open(operate: Operate, index: number): Promise<LoadClient> {
  const connection = new pg.Client(JSON.parse(process.env.LOAD_DATABASE!) as pg.ClientConfig)
  await connection.connect()
  return {
    async work(onDone) {
      for (let isWanted = true; isWanted;) {
        const sinceMs = performance.now()
        await operate(connection, index)
        isWanted = onDone(performance.now() - sinceMs)
      }
    },
  }
}

const [, work, count] = process.argv.slice(2)
const operate = operations[work!]
if (operate === undefined) throw new Error(`${work} is no work`)
await serveRuns(await Promise.all(Array.from({ length: Number(count) }, (_, index) => open(operate, index))))
