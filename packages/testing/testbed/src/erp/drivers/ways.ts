import { readFileSync } from 'node:fs'
import {
  Connector,
  connect,
  type DrawnNumber,
  type DrawnNumbers,
  type Draws,
  type Numbers,
  type Sequence,
  type Session,
  type SettleOptions,
} from '@tranca/client'
import mysql from 'mysql2/promise'
import pg from 'pg'
import type { Act } from './protocol.ts'

/** How the driver in TypeScript draws its numbers. `ledger` is the unsafe way, without the table. */
export type Way = 'table' | 'emergency' | 'ledger'

export interface Drawn {
  readonly text: string
  readonly isEmergency?: boolean
}

/** What the steps of an act have inside their transaction. */
export interface Tools {
  query(sql: string): Promise<unknown>
  draw(): Promise<Drawn>
  many?(count: number): Promise<readonly Drawn[]>
  lock?(name: string): Promise<unknown>
}

/** An application that is connected to Tranca. */
export interface Erp {
  /** The results of `settle` are appended to `settled`. */
  play(act: Act, work: (tools: Tools) => Promise<void>, settled?: string[]): Promise<void>
  isLost(): boolean
  close(): Promise<void>
}

type Query = Tools['query']
interface Connection {
  query: Query
  release(): void
}
type Settled = Record<'confirm' | 'rollback', () => Promise<void>>

const env = process.env as Record<string, string>
const place = {
  addresses: env.TRANCA_ADDRESSES!,
  namespace: env.TRANCA_NAMESPACE!,
  client: env.ERP_WORKER!,
  ttlMs: Number(env.ERP_TTL_MS),
  ...(env.TRANCA_CA && {
    tls: {
      ca: readFileSync(env.TRANCA_CA),
      cert: readFileSync(env.TRANCA_CERT!),
      key: readFileSync(env.TRANCA_KEY!),
    },
  }),
}
const pools = new Map<string, pg.Pool | mysql.Pool>()
const pool = poolAt()

export const ways: Readonly<Record<Way, () => Promise<Erp>>> = {
  table: async () => withTable(env.ERP_CONNECTOR ? new Connector(place) : await connect(place)),

  emergency() {
    const afterMs = Number(env.ERP_EMERGENCY_MS)
    const files = { file: env.ERP_EMERGENCY_KEY!, ...(env.ERP_JOURNAL && { journal: env.ERP_JOURNAL }) }
    const vendorPublicKey = readFileSync(env.ERP_VENDOR_KEY!, 'utf8')
    const database = { pool, sequences: ['nf', 'cases'] }
    const emergency = { vendorPublicKey, ...files, afterMs, lookMs: 500, database }
    return withTable(
      new Connector({ ...place, ttlMs: afterMs, emergency }).on('backgroundError', console.error),
    )
  },

  /** The number returns if the process dies between COMMIT and confirm. */
  async ledger() {
    const session = await connect(place)
    const play: Erp['play'] = async (act, work) => {
      const number = await session.owner('clerk').sequence(act.sequence.name, optionsOf(act)).reserve()
      await withoutTable(act, number, (query) => work({ query, draw: async () => number }))
    }
    return { play, isLost: () => session.signal.aborted, close: () => session.close() }
  },
}

async function withTable(session: Connector | Session): Promise<Erp> {
  const numbers = (await session.numbers(pool, { onError: console.error })) as Numbers<Connection>
  const play: Erp['play'] = (act, work, settled = []) => {
    const sequence = session.owner(`u${act.id}`).sequence(act.sequence.name, optionsOf(act))
    const toolsOf = (query: Query, draw: Draws): Tools => ({
      query,
      draw: () => draw(sequence),
      many: (count) => draw.many(sequence, count),
      lock: draw.lock,
    })
    if (act.form === 'transaction')
      return numbers.transaction((own, draw) => work(toolsOf((sql) => own.query(sql), draw)))
    if (act.form !== 'borrowed') return byHand(act, numbers, sequence, work, settled)
    return withConnection(act, (query) => numbers.transaction(query, (draw) => work(toolsOf(query, draw))))
  }
  const close = async (): Promise<void> => {
    if (env.ERP_CLOSES_POOL === 'first') await pool.end()
    await session.close()
    if (env.ERP_CLOSES_POOL === 'last') await pool.end()
  }
  return { play, isLost: () => 'signal' in session && session.signal.aborted, close }
}

function optionsOf({ sequence: { company, width } }: Act) {
  return {
    company,
    spec: { kind: 'gapless', digits: 'decimal', width, start: '1'.padStart(width, '0') },
  } as const
}

function poolAt(at?: Act['at']): pg.Pool | mysql.Pool {
  const { port = Number(env.ERP_PORT), database = env.ERP_DATABASE! } = at ?? {}
  const access = { host: env.ERP_HOST!, port, database, user: env.ERP_USER!, password: env.ERP_PASSWORD! }
  const [key, size] = [`${port} ${database}`, Number(env.ERP_POOL)]
  if (pools.has(key)) return pools.get(key)!
  const created =
    env.ERP_ENGINE === 'postgresql'
      ? new pg.Pool({ ...access, max: size })
          .on('error', () => undefined)
          .on('connect', (connection) => connection.on('error', console.error))
      : mysql.createPool({ ...access, connectionLimit: size })
  pools.set(key, created)
  return created
}

async function withConnection(act: Act, work: (query: Query, connection: Connection) => Promise<void>) {
  const source = poolAt(act.at)
  const connection: Connection = await (source instanceof pg.Pool ? source.connect() : source.getConnection())
  try {
    // The rows of mysql2 are the first element of its result.
    const query: Query = (sql) => connection.query(sql).then((all) => (Array.isArray(all) ? all[0] : all))
    await work(query, connection)
  } finally {
    connection.release()
  }
}

async function inTransaction(query: Query, work: () => Promise<void>, begins = true): Promise<void> {
  try {
    if (begins) await query('BEGIN')
    await work()
    await query('COMMIT')
  } catch (error) {
    await query('ROLLBACK').catch(() => undefined)
    throw error
  }
}

async function byHand(
  act: Act,
  numbers: Numbers<Connection>,
  sequence: Sequence,
  work: (tools: Tools) => Promise<void>,
  settled: string[],
): Promise<void> {
  const drawn: (DrawnNumber | DrawnNumbers)[] = []
  const keep = <T extends DrawnNumber | DrawnNumbers>(one: T): T => {
    drawn.push(one)
    return one
  }
  let end: SettleOptions = { committed: false }
  const store = async (query: Query, connection: Connection): Promise<void> => {
    const handle = act.drawsByCallback ? query : connection
    const verified = async (): Promise<void> => {
      await work({
        query,
        draw: async () => keep(await numbers.draw(handle, sequence)),
        many: async (count) => keep(await numbers.drawMany(handle, sequence, count)).numbers,
      })
      if (!act.skipsVerify) for (const number of drawn) await number.verify()
    }
    try {
      await inTransaction(query, verified, act.form !== 'autocommit')
      end = { committed: true }
    } catch (error) {
      if (act.passesError) end = { committed: false, error }
      throw error
    }
  }
  const settleAfter = async (transaction: Promise<void>): Promise<void> => {
    try {
      await transaction
    } finally {
      if (act.form === 'hook') for (const number of drawn) number.settleLater(end)
      else settled.push(...(await Promise.all(drawn.map((number) => number.settle(end)))))
    }
  }
  if (act.settlesLast) await settleAfter(withConnection(act, store))
  else await withConnection(act, (query, connection) => settleAfter(store(query, connection)))
}

async function withoutTable(act: Act, number: Settled, work: (query: Query) => Promise<void>): Promise<void> {
  try {
    await withConnection(act, (query) => inTransaction(query, () => work(query)))
  } catch (error) {
    await number.rollback()
    throw error
  }
  await number.confirm()
}
