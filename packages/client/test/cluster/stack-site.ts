// Builds the applications of ../stacks beside the real frameworks, and gives each test a database and a namespace.
import { execFile } from 'node:child_process'
import { copyFileSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { Connector, type Numbers } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { FaultProxy } from '@tranca/testbed/erp/careless/fault-proxy'
import type { MariaDb } from '@tranca/testbed/mariadb'
import type { Postgres } from '@tranca/testbed/postgres'
import { until } from '@tranca/tool/until'
import t, { type Test } from 'tap'

type Work = (handle: object) => Promise<unknown>
export interface Stack {
  readonly numbers: Numbers<object>
  readonly pool: object
  readonly serializable: object
  insert(handle: object, number: string): Promise<unknown>
  /** Changes the first customer, and then stores a bill, in one call of the framework. */
  bill?(handle: object, number: string): Promise<unknown>
  raw(handle: object, text: string): Promise<unknown>
  own(work: Work): Promise<unknown>
  nested(handle: object, work: Work): Promise<unknown>
  close(): unknown
}

const installed = process.env.TRANCA_STACKS
if (!installed) throw new Error('TRANCA_STACKS: run npm run test:erp, or set it by node scripts/stacks.mjs')
export const home = fileURLToPath(new URL('../../../../../', import.meta.url))
export const folder = t.testdir({ 'package.json': '{ "type": "module" }', cluster: {} })
// Prisma would download its engine for migrations, and ask for news. To generate a client, it needs neither.
const env = { ...process.env, PRISMA_SCHEMA_ENGINE_BINARY: '/bin/false', CHECKPOINT_DISABLE: '1' }
export const run = (program: string, ...args: string[]) =>
  promisify(execFile)(process.execPath, [program, ...args], { cwd: folder, env }).catch((error) => {
    throw new Error(`${error.message}${error.stdout}`)
  })

const MODELS = `model invoice {
number String @id
}
model customer {
id Int @id
debt Int
bills bill[]
}
model bill {
number String @id
payer Int
customer customer @relation(fields: [payer], references: [id])
}
`

/** The code of each adapter that a page of the manual prints, by the name of its function. */
export function adaptersOf(page = 'docs/frameworks.md'): Record<string, string> {
  const blocks = readFileSync(join(home, page), 'utf8').matchAll(
    /```ts\n([^`]*export function (\w+Adapter)\([^`]*)```/g,
  )
  return Object.fromEntries([...blocks].map(([, code, name]) => [name, code]))
}

export async function buildApplications(...compilerFlags: string[]) {
  symlinkSync(join(installed!, 'node_modules'), join(folder, 'node_modules'))
  copyFileSync(join(home, 'packages/client/test/stacks/stacks.ts'), join(folder, 'stacks.ts'))
  for (const [name, code] of Object.entries(adaptersOf())) writeFileSync(join(folder, `${name}.ts`), code)
  for (const provider of ['postgresql', 'mysql']) {
    const generator = `generator client {\nprovider = "prisma-client"\noutput = "prisma-${provider}"\nimportFileExtension = "ts"\n}`
    const schema = `${generator}\ndatasource db {\nprovider = "${provider}"\n}\n${MODELS}`
    writeFileSync(join(folder, `${provider}.prisma`), schema)
    await run('node_modules/prisma/build/index.js', 'generate', '--schema', `${provider}.prisma`)
  }
  const flags = '--ignoreConfig --strict --skipLibCheck --module nodenext --rewriteRelativeImportExtensions'
  await run(
    join(home, 'node_modules/typescript/bin/tsc'),
    ...flags.split(' '),
    ...compilerFlags,
    '--outDir',
    'dist',
    'stacks.ts',
  )
  return import(pathToFileURL(join(folder, 'dist/stacks.js')).href)
}

export const startCluster = () =>
  startDevCluster({ directory: join(folder, 'cluster'), members: 1, ports: 'free' })
const spec = { kind: 'gapless', digits: 'decimal', width: 2, start: '01' } as const
export const fail = () => Promise.reject(new RangeError('no stock'))
let made = 0

export async function openErp(
  t: Test,
  server: Postgres | MariaDb,
  cluster: { addresses: readonly string[] },
) {
  const database = `erp${++made}`
  await server.query(`CREATE DATABASE ${database}`)
  await server.query('CREATE TABLE invoice (number varchar(9) PRIMARY KEY)', database)
  const proxy = await FaultProxy.open(server.address)
  const tranca = new Connector({ addresses: cluster.addresses, namespace: database })
  t.teardown(() => tranca.close().finally(() => proxy.close()))
  const sequence = tranca.owner('u').sequence('nf', { spec })
  const invoices = async () =>
    (await server.query<{ number: string }>('SELECT number FROM invoice ORDER BY 1', database))
      .map(({ number }) => number)
      .join()
  /** Waits until no number is open, and gives the documents and the count of returned numbers. */
  async function settled() {
    await until(
      'all numbers are settled',
      async () => {
        const { reserved, inDoubt } = await sequence.get()
        return reserved.length + inDoubt === 0
      },
      { timeoutMs: 40_000 },
    )
    return [await invoices(), (await sequence.get()).free]
  }
  return { tranca, proxy, sequence, settled, address: { ...server.address, port: proxy.port, database } }
}
