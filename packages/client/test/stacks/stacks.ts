// An application in each framework. stacks.test.ts compiles this file beside the frameworks, which checks the types of the handles.
import * as mikroMariaDb from '@mikro-orm/mariadb'
import * as mikroPg from '@mikro-orm/postgresql'
import { PrismaMariaDb } from '@prisma/adapter-mariadb'
import { PrismaPg } from '@prisma/adapter-pg'
import { defineContract, postgres15, postgresDriver } from '@prisma/orm-postgres/contract-builder'
import prismaPostgres from '@prisma/orm-postgres/runtime'
import type { Adapter, Connector, Draw, Numbers } from '@tranca/client'
import * as mysqlCore from 'drizzle-orm/mysql-core'
import { drizzle as drizzleMysql } from 'drizzle-orm/mysql2'
import { drizzle as drizzlePg } from 'drizzle-orm/node-postgres'
import * as pgCore from 'drizzle-orm/pg-core'
import { drizzle as drizzlePostgresJs } from 'drizzle-orm/postgres-js'
import { CamelCasePlugin, Kysely, MysqlDialect, PostgresDialect, sql } from 'kysely'
import mysql from 'mysql2'
import pg from 'pg'
import postgres from 'postgres'
import { DataSource, EntitySchema } from 'typeorm'
import { mikroOrmAdapter } from './mikroOrmAdapter.ts'
import { postgresJsAdapter } from './postgresJsAdapter.ts'
import { PrismaClient as MysqlPrisma } from './prisma-mysql/client.ts'
import { PrismaClient as PgPrisma } from './prisma-postgresql/client.ts'

type Address = { host: string; port: number; user: string; password: string; database: string }
type Work<Handle> = (handle: Handle) => Promise<unknown>

/** What the application does with its framework. */
interface Calls<Handle> {
  readonly pool: object
  readonly serializable: object
  insert(handle: Handle, number: string): PromiseLike<unknown>
  bill?(handle: Handle, number: string): PromiseLike<unknown>
  raw(handle: Handle, text: string): PromiseLike<unknown>
  /** A transaction that the framework begins by itself. */
  own(work: Work<Handle>): Promise<unknown>
  nested(handle: Handle, work: Work<Handle>): Promise<unknown>
  close(): unknown
}

const stack = <Handle>(numbers: Numbers<Handle>, calls: Calls<NoInfer<Handle>>) => ({ numbers, ...calls })
const SIZE = 2

function pgPool(address: Address): pg.Pool {
  const pool = new pg.Pool({ ...address, max: SIZE })
  // Without these listeners, a connection that breaks ends the process.
  return pool.on('error', () => undefined).on('connect', (client) => client.on('error', () => undefined))
}

const mysqlPool = (address: Address) => mysql.createPool({ ...address, connectionLimit: SIZE })

async function prisma(tranca: Connector, db: PgPrisma, end = async () => {}) {
  return stack(await tranca.numbers(db), {
    pool: db,
    serializable: { isolationLevel: 'Serializable' },
    insert: (tx, number) => tx.invoice.create({ data: { number } }),
    bill: (tx, number) =>
      tx.customer.update({
        where: { id: 1 },
        data: { debt: { increment: 1 }, bills: { create: { number } } },
      }),
    raw: (tx, text) => tx.$executeRawUnsafe(text),
    own: (work) => db.$transaction(work),
    nested: (tx, work) => tx.$transaction(work),
    close: () => db.$disconnect().then(end),
  })
}

async function prisma8(tranca: Connector, address: Address) {
  const contract = defineContract(
    { requiredCapabilities: [...postgres15, ...postgresDriver] },
    ({ field, model, type }) => ({
      models: { invoice: model('invoice', { fields: { number: field.column(type.String()).id() } }) },
    }),
  )
  const pool = pgPool(address)
  const db = prismaPostgres({ contract, pg: pool })
  return stack(await tranca.numbers(db), {
    pool: db,
    serializable: { isolationLevel: 'Serializable' },
    insert: (tx, number) => tx.orm.public.invoice.create({ number }),
    raw: (tx, text) =>
      tx.execute(
        tx.raw
          .sql([text] as never)
          .affectedCount()
          .build(),
      ),
    own: (work) => db.transaction(work),
    nested: (tx, work) => tx.transaction(work),
    close: () => db.close().then(() => pool.end()),
  })
}

async function drizzle<Result extends pgCore.PgQueryResultHKT>(
  tranca: Connector,
  db: pgCore.PgDatabase<Result>,
  close: () => unknown,
) {
  const invoice = pgCore.pgTable('invoice', { number: pgCore.varchar() })
  return stack(await tranca.numbers(db), {
    pool: db,
    serializable: { isolationLevel: 'serializable' },
    insert: (tx, number) => tx.insert(invoice).values({ number }),
    raw: (tx, text) => tx.execute(text),
    own: (work) => db.transaction(work),
    nested: (tx, work) => tx.transaction(work),
    close,
  })
}

async function drizzleOnMysql(tranca: Connector, address: Address) {
  const db = drizzleMysql({ client: mysqlPool(address) })
  const invoice = mysqlCore.mysqlTable('invoice', { number: mysqlCore.varchar({ length: 9 }) })
  return stack(await tranca.numbers(db), {
    pool: db,
    serializable: { isolationLevel: 'serializable' },
    insert: (tx, number) => tx.insert(invoice).values({ number }),
    raw: (tx, text) => tx.execute(text),
    own: (work) => db.transaction(work),
    nested: (tx, work) => tx.transaction(work),
    close: () => db.$client.end(),
  })
}

async function kysely(tranca: Connector, dialect: PostgresDialect | MysqlDialect) {
  const db = new Kysely<{ invoice: { number: string } }>({ dialect, plugins: [new CamelCasePlugin()] })
  return stack(await tranca.numbers(db), {
    pool: db,
    serializable: { isolationLevel: 'serializable' },
    insert: (trx, number) => trx.insertInto('invoice').values({ number }).execute(),
    raw: (trx, text) => sql.raw(text).execute(trx),
    own: (work) => db.transaction().execute(work),
    async nested(trx, work) {
      await sql`SAVEPOINT inner_work`.execute(trx)
      return work(trx).catch(async (error: unknown) => {
        await sql`ROLLBACK TO SAVEPOINT inner_work`.execute(trx)
        throw error
      })
    },
    close: () => db.destroy(),
  })
}

async function typeorm(
  tranca: Connector,
  type: 'postgres' | 'mariadb' | 'mysql',
  { user, ...address }: Address,
) {
  const Invoice = new EntitySchema<{ number: string }>({
    name: 'invoice',
    columns: { number: { type: 'varchar', length: 9, primary: true } },
  })
  const { host, port, password, database, ...extra } = address
  const db = new DataSource({
    type,
    host,
    port,
    password,
    database,
    extra,
    username: user,
    poolSize: SIZE,
    entities: [Invoice],
  })
  await db.initialize()
  const numbers = await tranca.numbers(db)
  // TypeORM's own comparison of the schema must keep the table that was just created.
  await db.synchronize()
  return stack(numbers, {
    pool: db,
    serializable: { isolationLevel: 'SERIALIZABLE' },
    insert: (manager, number) => manager.save(Invoice, { number }),
    raw: (manager, text) => manager.query(text),
    own: (work) => db.transaction(work),
    nested: (manager, work) => manager.transaction(work),
    close: () => db.destroy(),
  })
}

async function postgresJs(tranca: Connector, address: Address) {
  const db = postgres({ ...address, max: SIZE, onnotice: () => undefined })
  const adapter = postgresJsAdapter(db)
  return stack(await tranca.numbers(adapter), {
    pool: adapter,
    serializable: {},
    insert: (tx, number) => tx`INSERT INTO invoice VALUES (${number})`,
    raw: (tx, text) => tx.unsafe(text),
    own: (work) => db.begin(work),
    nested: (tx, work) => tx.savepoint(work),
    close: () => db.end({ timeout: 0 }),
  })
}

async function mikroOrm(tranca: Connector, { MikroORM }: typeof mikroPg, { database, ...address }: Address) {
  const Invoice = new mikroPg.EntitySchema<{ number: string }>({
    name: 'invoice',
    properties: { number: { type: 'string', primary: true } },
  })
  const orm = await MikroORM.init({ ...address, dbName: database, pool: { max: SIZE }, entities: [Invoice] })
  const adapter = mikroOrmAdapter(orm.em)
  return stack(await tranca.numbers(adapter), {
    pool: adapter,
    serializable: { isolationLevel: mikroPg.IsolationLevel.SERIALIZABLE },
    insert: (em, number) => em.insert(Invoice, { number }),
    raw: (em, text) => em.execute(text),
    own: (work) => orm.em.transactional(work),
    nested: (em, work) => em.transactional(work),
    close: () => orm.close(),
  })
}

export const newDataSource = () => new DataSource({ type: 'postgres' })

/** The adapter of any other framework. Kysely stands for one. */
export async function ownAdapter(tranca: Connector, address: Address, work: (draw: Draw) => Promise<string>) {
  const db = new Kysely<{ invoice: { number: string } }>({
    dialect: new PostgresDialect({ pool: pgPool(address) }),
  })
  const adapter: Adapter<typeof db> = {
    run: (text, trx = db) => sql.raw(text).execute(trx),
    transaction: (work) => db.transaction().execute(work),
  }
  const numbers = await tranca.numbers(adapter)
  await numbers.transaction(async (trx, draw) =>
    trx
      .insertInto('invoice')
      .values({ number: await work(draw) })
      .execute(),
  )
  numbers.close()
  await db.destroy()
}

export const singleConnection = (address: Address) => drizzlePg({ client: new pg.Client(address) })

export const stacks: Record<string, Record<string, (tranca: Connector, address: Address) => unknown>> = {
  postgresql: {
    Prisma(tranca, address) {
      const pool = pgPool(address)
      return prisma(tranca, new PgPrisma({ adapter: new PrismaPg(pool) }), () => pool.end())
    },
    'Prisma 8': prisma8,
    Drizzle(tranca, address) {
      const db = drizzlePg({ client: pgPool(address) })
      return drizzle(tranca, db, () => db.$client.end())
    },
    'Drizzle with postgres.js'(tranca, address) {
      const db = drizzlePostgresJs({ client: postgres({ ...address, max: SIZE }) })
      return drizzle(tranca, db, () => db.$client.end({ timeout: 0 }))
    },
    Kysely: (tranca, address) => kysely(tranca, new PostgresDialect({ pool: pgPool(address) })),
    TypeORM: (tranca, address) => typeorm(tranca, 'postgres', address),
  },
  mariadb: {
    Prisma(tranca, address) {
      const db = new MysqlPrisma({ adapter: new PrismaMariaDb({ ...address, connectionLimit: SIZE }) })
      return prisma(tranca, db as unknown as PgPrisma)
    },
    Drizzle: drizzleOnMysql,
    Kysely: (tranca, address) => kysely(tranca, new MysqlDialect({ pool: mysqlPool(address) })),
    TypeORM: (tranca, address) => typeorm(tranca, process.env.TRANCA_MYSQLD ? 'mysql' : 'mariadb', address),
  },
}

/** The applications that use an adapter of docs/frameworks.md. The test writes the adapters' files from that page. */
export const adapted: typeof stacks = {
  postgresql: {
    "The manual's adapter for postgres.js": postgresJs,
    "The manual's adapter for MikroORM": (tranca, address) => mikroOrm(tranca, mikroPg, address),
  },
  mariadb: {
    "The manual's adapter for MikroORM": (tranca, address) =>
      mikroOrm(tranca, mikroMariaDb as unknown as typeof mikroPg, address),
  },
}
