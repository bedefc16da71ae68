import { Connector } from '@tranca/client'
import knex from 'knex'

// The ERP's own database.
const db = knex({
  client: 'better-sqlite3',
  connection: { filename: '.tranca/dev/erp.db' },
  useNullAsDefault: true,
  pool: { max: 2 },
})
await db.raw('CREATE TABLE IF NOT EXISTS invoice (number text PRIMARY KEY)')

// Connect. If the cluster is down, calls fail after 30 seconds.
const addresses = ['127.0.0.1:5555']
const tranca = new Connector({ addresses, namespace: 'production' })
const numbers = await tranca.numbers(db)

// A license: Maria gets a seat of the product 4000 for 30 minutes.
const seat = tranca.seat(4000, { user: 'maria', group: 'sales' })
await seat.acquire(30 * 60_000)

// A number: it is committed together with its invoice.
const invoice = () =>
  numbers.transaction(async (tx, draw) => {
    const number = await draw('invoice')
    await tx('invoice').insert({ number: number.text })
    console.log('invoice', number.text)
  })

// A lock: every other request for this order waits, on any server, for up to 5 seconds.
await tranca.withLock('order/4711', invoice, { waitMs: 5_000 })

await tranca.close()
await db.destroy()
