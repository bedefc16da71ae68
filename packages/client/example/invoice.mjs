import { Connector } from '@tranca/client'
import knex from 'knex'

const db = knex({
  client: 'better-sqlite3',
  connection: { filename: '.tranca/dev/erp.db' },
  useNullAsDefault: true,
  pool: { max: 2 },
})
await db.raw('CREATE TABLE IF NOT EXISTS invoice (number text PRIMARY KEY)')

const addresses = ['127.0.0.1:5555']
const tranca = new Connector({ addresses, namespace: 'production', failFast: true, patienceMs: 5000 })
const numbers = await tranca.numbers(db)

await tranca.seat(4000, { user: 'maria', group: 'sales' }).acquire(30 * 60_000)
await tranca.withLock('order/4711', () =>
  numbers.transaction(async (tx, draw) => {
    const { text } = await draw('invoice')
    await tx('invoice').insert({ number: text })
    console.log('invoice', text)
  }),
)

await tranca.close()
await db.destroy()
