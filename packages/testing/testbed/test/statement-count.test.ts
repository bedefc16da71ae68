// Needs: erp-table, frameworks, postgres14
// The statements that a database gets for one document, if the program begins the transaction itself.
import { join } from 'node:path'
import { until } from '@tranca/tool/until'
import t, { type Test } from 'tap'
import { condaFolder } from '../src/conda.ts'
import type { Engine } from '../src/erp/careless/cases.ts'
import { Site } from '../src/erp/careless/site.ts'
import { measureDocuments } from '../src/erp/document-cost.ts'
import { Driver } from '../src/erp/drivers/driver.ts'
import type { DriverName } from '../src/erp/drivers/programs.ts'
import type { Step } from '../src/erp/drivers/protocol.ts'
import { type LoggingServer, openLoggingMariaDb, openLoggingPostgres } from '../src/erp/statement-log.ts'

t.setTimeout(600_000)

/** The most statements of a document, for each form of each driver. The driver `python` has SQLAlchemy. */
type Limits = Partial<Record<DriverName, { readonly draw?: number; readonly hook?: number }>>

/** The five statements are BEGIN, the number's row, the document, `verify` and COMMIT. */
const FIVE = { draw: 5, hook: 5 }
const ON_POSTGRESQL: Limits = {
  typescript: FIVE,
  psycopg2: FIVE,
  psycopg: FIVE,
  python: { hook: 5 },
  sqlalchemy2: { hook: 5 },
  django: { hook: 5 },
  django6: { hook: 5 },
  java: FIVE,
  dotnet: FIVE,
}
/** The counts of release 0.4.0, with the same drivers. Only the TypeScript driver sends BEGIN; the others switch autocommit off. */
const ON_MARIADB: Limits = {
  typescript: { draw: 6, hook: 6 },
  python: { draw: 4, hook: 4 },
  django: { hook: 4 },
  java: { draw: 4, hook: 4 },
  dotnet: { draw: 4, hook: 4 },
}

/** With psycopg2, these three check that the row's prepared statement still exists, in the same round trip as the row. */
const PREPARED_GUARD = /^(SAVEPOINT tranca_prepared|EXECUTE tranca_\w+_probe|RELEASE tranca_prepared)$/

const STEPS: readonly Step[] = [['draw'], ['sql', "INSERT INTO invoice VALUES ('{number}')"]]

const { signal } = new AbortController()
const site = await Site.open(t.testdir(), signal, { members: 1, hardlocks: false })
t.teardown(() => site.close())
let databases = 0

t.jobs = 3
t.test('PostgreSQL', async (t) => countAll(t, 'postgresql', await openLoggingPostgres(), ON_POSTGRESQL))
t.test('PostgreSQL 14', async (t) => {
  const log = await openLoggingPostgres(await condaFolder('postgres14', signal))
  await countAll(t, 'postgresql', log, ON_POSTGRESQL)
})
t.test('MariaDB', async (t) => countAll(t, 'mariadb', await openLoggingMariaDb(), ON_MARIADB))

/** The drivers run in turn, because the log has the statements of the whole server. */
async function countAll(t: Test, engine: Engine, log: LoggingServer, limits: Limits): Promise<void> {
  t.teardown(() => log.close())
  for (const client of Object.keys(limits) as DriverName[]) {
    await t.test(client, async (t) => {
      const post = await openErp(t, client, engine, log)
      for (const [form, limit] of Object.entries(limits[client]!) as ['draw' | 'hook', number][]) {
        const { typical, readingStatistics } = await measureDocuments(log, () => post(form))
        const own = typical.filter((statement) => !PREPARED_GUARD.test(statement))
        t.ok(typical.length - own.length <= 3, `${form}: a prepared statement is checked once`)
        const counted = `${form}: ${own.length} statements, of at most ${limit}`
        t.ok(own.length <= limit, counted, { statements: typical })
        t.strictSame(readingStatistics, [], `${form}: no statement of the transaction reads the statistics`)
      }
    })
  }
}

/** Starts a driver on a new database. Its result posts one document, and waits until the number is confirmed. */
async function openErp(t: Test, client: DriverName, engine: Engine, { server }: LoggingServer) {
  const name = `erp${++databases}`
  await server.query(`CREATE DATABASE ${name}`)
  await server.query('CREATE TABLE invoice (number varchar(9) PRIMARY KEY)', name)
  const { host, port, user, password } = server.address
  const env = {
    ...site.env,
    TRANCA_NAMESPACE: name,
    ERP_WORKER: client,
    ERP_TTL_MS: '60000',
    ERP_ENGINE: engine,
    ERP_HOST: host,
    ERP_PORT: String(port),
    ERP_USER: user,
    ERP_PASSWORD: password,
    ERP_DATABASE: name,
    // A driver that waits for `settle` holds its connection, so the client needs another one.
    ERP_POOL: '2',
  }
  const driver = new Driver(await site.programOf(client), env, join(site.directory, `${name}.log`))
  t.teardown(() => driver.kill())
  t.strictSame(await driver.started, {}, 'the driver starts')
  const sequence = { name: 'nf', company: '', width: 6 }
  const isConfirmed = async () => {
    const { reserved, inDoubt } = await site.cluster.admin.request({
      op: 'sequence.get',
      namespace: name,
      name: 'nf',
      scope: { company: '', branch: '' },
    })
    return reserved.length + inDoubt === 0
  }
  let acts = 0
  return async (form: 'draw' | 'hook'): Promise<void> => {
    const { error, message } = await driver.play({ id: ++acts, form, sequence, steps: STEPS })
    if (error !== undefined) throw new Error(`${error}: ${message}`)
    await until('the number is confirmed', isConfirmed, { pollMs: 2, timeoutMs: 60_000 })
  }
}
