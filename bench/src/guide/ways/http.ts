import { setTimeout as delay } from 'node:timers/promises'
import { products } from '@tranca/testbed/license-key'
import { tlsFromEnv } from '@tranca/testbed/tls'
import type pg from 'pg'
import { HttpProgram } from '../../measure/works/http-program.ts'
import { FIND_INVOICE, LOCK_WAIT_MS, SEAT_MS, scope, type Way } from './way.ts'

/** The id by which the cluster knows the database. Each namespace has only one here. */
const DATABASE = 1

const CREATE_NUMBERS = `CREATE TABLE tranca_numbers (
  counter VARCHAR(100) NOT NULL, serial_no VARCHAR(64) NOT NULL, reservation NUMERIC(19) NOT NULL,
  aborted NUMERIC(19) NOT NULL, reserved_ms NUMERIC(19) NOT NULL,
  PRIMARY KEY (counter, serial_no, reservation), UNIQUE (counter, serial_no, aborted));
  INSERT INTO tranca_numbers VALUES ('#database', '#', ${DATABASE}, 0, 0)`

interface Reserved {
  readonly value: string
  readonly id: number
  readonly reservation: string
  readonly row: { readonly counter: string; readonly reservedMs: number }
}

/** The requests of docs/http.md, and the steps of "Over HTTP" in docs/numbers-table.md. All users share one session. */
export async function overHttp(pool: pg.Pool): Promise<Way> {
  await pool.query(CREATE_NUMBERS)
  const { LOAD_GATEWAY: url, LOAD_NAMESPACE: namespace } = process.env
  const first = new HttpProgram(url!, tlsFromEnv('LOAD'))
  const connections = new Map([['user-0', first]])
  const connectionOf = (user: string) => connections.getOrInsertComputed(user, () => first.another())

  const seat = (user: string) =>
    connectionOf(user).post('/v1/seats/acquire', {
      product: products.users,
      user,
      group: 'sales',
      durationMs: SEAT_MS,
    })

  async function withOrder(user: string, order: number, work: () => Promise<void>): Promise<void> {
    const names = [`order/${order}`]
    const { token } = await connectionOf(user).post('/v1/locks', { names, waitMs: LOCK_WAIT_MS })
    await work()
    await connectionOf(user).post('/v1/locks/release', { names, token })
  }

  async function invoiceOnce(http: HttpProgram, order: number, workMs: number): Promise<void> {
    const { rows } = await pool.query(FIND_INVOICE, [order])
    if (rows.length > 0) return
    const fields = { ...scope, spec: { kind: 'gapless', width: 9 }, ttlMs: 10_000, database: DATABASE }
    const { value, id, reservation, row } = await http.post<Reserved>('/v1/sequences/invoice/reserve', fields)
    if (workMs > 0) await delay(workMs)
    const insertRow = (aborted: number) =>
      `INSERT INTO tranca_numbers VALUES ('${row.counter}', '${value}', ${id}, ${aborted}, ${row.reservedMs})`
    await pool.query(`BEGIN; ${insertRow(0)};
      INSERT INTO invoice VALUES ('${value}', ${order}, '${scope.company}', '${scope.branch}'); COMMIT`)
    await pool.query(`SET LOCAL lock_timeout = 200; ${insertRow(id)} ON CONFLICT DO NOTHING`)
    const used = await pool.query(
      `SELECT 1 FROM tranca_numbers WHERE counter = '${row.counter}' AND serial_no = '${value}' AND aborted = 0`,
    )
    if (used.rowCount !== 1) throw new Error(`${value} was committed, and has no row in tranca_numbers`)
    await http.put(`/v1/reservations/${reservation}/confirm`)
  }

  return {
    newSession: () => first.openSession({ namespace, client: 'appserver-1' }),
    seat,
    lock: (user, order) => withOrder(user, order, async () => undefined),
    async request(user, order, workMs) {
      await seat(user)
      await withOrder(user, order, () => invoiceOnce(connectionOf(user), order, workMs))
    },
  }
}
