import { setTimeout as delay } from 'node:timers/promises'
import { Connector } from '@tranca/client'
import { products } from '@tranca/testbed/license-key'
import { tlsFromEnv } from '@tranca/testbed/tls'
import type pg from 'pg'
import { FIND_INVOICE, LOCK_WAIT_MS, SEAT_MS, scope, type Way } from './way.ts'

/** The code of docs/connect-an-erp.md. */
export async function withConnector(pool: pg.Pool): Promise<Way> {
  const files = tlsFromEnv('LOAD')
  const tranca = new Connector({
    addresses: process.env.LOAD_ADDRESSES!.split(','),
    namespace: process.env.LOAD_NAMESPACE!,
    ...(files && { tls: { caFile: files.ca, certFile: files.cert, keyFile: files.key } }),
  })
  const numbers = await tranca.numbers(pool)
  const seat = (user: string) => tranca.seat(products.users, { user, group: 'sales' }).acquire(SEAT_MS)
  const withOrder = (user: string, order: number, work: () => Promise<unknown>) =>
    tranca.withLock(`order/${order}`, work, { user, waitMs: LOCK_WAIT_MS })

  async function invoiceOnce(order: number, workMs: number): Promise<void> {
    const { rows } = await pool.query(FIND_INVOICE, [order])
    if (rows.length > 0) return
    await numbers.transaction(async (connection, draw) => {
      const { text } = await draw('invoice', scope)
      if (workMs > 0) await delay(workMs)
      const values = [text, order, scope.company, scope.branch]
      await connection.query('INSERT INTO invoice VALUES ($1, $2, $3, $4)', values)
    })
  }

  return {
    seat,
    lock: (user, order) => withOrder(user, order, async () => undefined),
    async request(user, order, workMs) {
      await seat(user)
      await withOrder(user, order, () => invoiceOnce(order, workMs))
    },
  }
}
