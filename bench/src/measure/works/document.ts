import pg from 'pg'
import { type DocumentWork, writeDocument } from '../../peers/postgres/documents.ts'
import { define, numbers } from './sequence.ts'
import type { Work } from './work.ts'

/** A whole transaction in PostgreSQL, whose number commits with it: `numbers.transaction`. */
export function documents(work: DocumentWork): Work {
  const connections: pg.Client[] = []
  let pool: pg.Pool | undefined
  return {
    steps: [],
    prepare: (clients) => define(clients, 'document', 'gapless'),
    client: async ({ session, owner }, { meter, database }) => {
      const connection = new pg.Client(database)
      connections.push(connection)
      await connection.connect()
      // For the numbers of lost processes: there are none here.
      pool ??= new pg.Pool({ ...database, max: 2 })
      const table = await session.numbers({ query: (sql) => pool!.query(sql) })
      const invoices = numbers(owner, 'document')
      return async () => {
        const sinceMs = meter.now()
        await table.transaction(
          (sql) => connection.query(sql),
          async (draw) =>
            writeDocument(connection, work, { series: 'tranca', number: (await draw(invoices)).value }),
        )
        meter.operation(sinceMs)
      }
    },
    close: async () => void (await Promise.all([pool, ...connections].map((each) => each?.end()))),
  }
}
