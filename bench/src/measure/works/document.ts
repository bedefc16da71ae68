import type { Owner, Session } from '@tranca/client'
import pg from 'pg'
import { type DocumentWork, NEXTVAL, writeDocument } from '../../peers/postgres/documents.ts'
import { define, numbers } from './sequence.ts'
import type { Operate, Work, WorkClient, WorkContext } from './work.ts'

/** What the users of one session share. It gives each of them the function that posts a document. */
type Server = (owner: Owner) => Operate

/** A whole transaction in PostgreSQL, whose number commits with it. */
export function documents(work: DocumentWork): Work {
  const pools: pg.Pool[] = []
  const servers = new Map<Session, Promise<Server>>()
  let users: readonly WorkClient[] = []
  const open = (
    session: Session,
    { database, usesNextval, ownsTransaction }: WorkContext,
  ): Promise<Server> => {
    // One connection for each client, as the peer has.
    const max = users.filter((user) => user.session === session).length
    const pool = new pg.Pool({ ...database, max, idleTimeoutMillis: 0 })
    // `pool.end()` resolves before its connection is closed, and the server may stop meanwhile.
    pools.push(pool.on('error', () => undefined))
    if (usesNextval) return Promise.resolve(withNextval(pool, work))
    return ownsTransaction ? withOwnTransaction(session, pool, work) : withTranca(session, pool, work)
  }
  return {
    steps: [],
    prepare: (clients) => {
      users = clients
      return define(clients, 'document', 'gapless')
    },
    client: async ({ session, owner }, context) => {
      const server = servers.getOrInsertComputed(session, () => open(session, context))
      const post = (await server)(owner)
      return async () => {
        const sinceMs = context.meter.now()
        await post()
        context.meter.operation(sinceMs)
      }
    },
    close: async () => void (await Promise.all(pools.map((pool) => pool.end()))),
  }
}

async function withTranca(session: Session, pool: pg.Pool, work: DocumentWork): Promise<Server> {
  const table = await session.numbers(pool)
  return (owner) => {
    const invoices = numbers(owner, 'document')
    return () =>
      table.transaction(async (connection, draw) =>
        writeDocument(connection, work, { series: 'tranca', number: (await draw(invoices)).value }),
      )
  }
}

/** The calls are those of a framework's hooks: `verify` before COMMIT, and `settleLater` after it. */
async function withOwnTransaction(session: Session, pool: pg.Pool, work: DocumentWork): Promise<Server> {
  const table = await session.numbers(pool)
  return (owner) => {
    const invoices = numbers(owner, 'document')
    return async () => {
      const connection = await pool.connect()
      try {
        await connection.query('BEGIN')
        const number = await table.draw(connection, invoices)
        await writeDocument(connection, work, { series: 'tranca', number: number.value })
        await number.verify()
        await connection.query('COMMIT')
        number.settleLater({ committed: true })
      } finally {
        connection.release()
      }
    }
  }
}

function withNextval(pool: pg.Pool, work: DocumentWork): Server {
  return () => async () => {
    const connection = await pool.connect()
    try {
      await connection.query('BEGIN')
      const { rows } = await connection.query({ name: 'nextval', text: NEXTVAL, rowMode: 'array' })
      await writeDocument(connection, work, { series: 'nextval', number: String(rows[0]![0]) })
      await connection.query('COMMIT')
    } finally {
      connection.release()
    }
  }
}
