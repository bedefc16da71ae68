// The actions of the shop's users. All state is in PostgreSQL and in Tranca, so any server can answer any request.
import { randomUUID } from 'node:crypto'
import { type Connector, isTrancaError, type Numbers, RefusedError } from '@tranca/client'
import type pg from 'pg'

/** The time after a user's last request at which both the sign-in and its license seat end. */
const IDLE_MS = 30 * 60_000
/** How long a request waits for a lock. Without a limit, requests would pile up behind the lock of a crashed server. */
const waitMs = Number(process.env.LOCK_WAIT_MS ?? 5_000)

/** An expected refusal of a request, with the HTTP status of the response. */
export class Refusal extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

/** Signs users in and out, and stores their orders and invoices. */
export class Shop {
  readonly #tranca: Connector
  readonly #pool: pg.Pool
  readonly #numbers: Numbers<pg.PoolClient>

  constructor(tranca: Connector, pool: pg.Pool, numbers: Numbers<pg.PoolClient>) {
    this.#tranca = tranca
    this.#pool = pool
    this.#numbers = numbers
  }

  /** Takes a license seat for the user, and returns the token for the user's later requests. */
  async signIn(user: string): Promise<string> {
    await this.#acquireSeat(user)
    const token = randomUUID()
    await this.#pool.query('DELETE FROM sign_in WHERE customer = $1 AND ends < now()', [user])
    await this.#pool.query('INSERT INTO sign_in VALUES ($1, $2, $3)', [token, user, endOfSignIn()])
    return token
  }

  /** Returns the user who has this token, and renews the user's sign-in and license seat. */
  async authenticate(token: string): Promise<string> {
    const user = await this.#renewSignIn(token)
    if (user === undefined) throw new Refusal(401, 'Please sign in.')
    const { isNew } = await this.#acquireSeat(user)
    // Check the sign-in again after taking a new seat. The user may have signed out in another browser tab just before,
    // and the seat would then stay taken for a user who has left.
    if (isNew && (await this.#renewSignIn(token)) === undefined) {
      await this.#seatOf(user).release()
      throw new Refusal(401, 'Please sign in.')
    }
    return user
  }

  /** Ends all sign-ins of the user who has this token, and frees the user's license seat. */
  async signOut(token: string): Promise<void> {
    const { rows } = await this.#pool.query(
      'DELETE FROM sign_in WHERE customer = (SELECT customer FROM sign_in WHERE token = $1) RETURNING customer',
      [token],
    )
    if (rows.length > 0) await this.#seatOf(rows[0].customer).release()
  }

  /** Stores an order for one unit of a product, and returns the order's id. */
  async order(user: string, product: number): Promise<number> {
    const { rows } = await this.#pool.query(
      'INSERT INTO orders (customer, product) SELECT $1, id FROM product WHERE id = $2 RETURNING id',
      [user, product],
    )
    if (rows.length === 0) throw new Refusal(404, `There is no product ${product}.`)
    return rows[0].id
  }

  /** Returns the number of the order's invoice. Only the first request for an order creates the invoice. */
  invoice(user: string, order: number): Promise<string> {
    const invoiceOnce = async (): Promise<string> => {
      const { rows } = await this.#pool.query(
        `SELECT orders.product, number FROM orders LEFT JOIN invoice ON order_id = id
         WHERE id = $1 AND customer = $2`,
        [order, user],
      )
      if (rows.length === 0) throw new Refusal(404, `You have no order ${order}.`)
      const { product, number } = rows[0]
      // Every request locks the order before the product, so no two requests can deadlock.
      return (
        number ?? this.#tranca.withLock(`product/${product}`, () => this.#sell(order, product), { waitMs })
      )
    }
    return this.#tranca.withLock(`order/${order}`, invoiceOnce, { user, waitMs }).catch((error) => {
      throw isTrancaError(error, 'timeout') ? new Refusal(409, 'The order is busy. Please try again.') : error
    })
  }

  /** Stores an invoice, and returns its number. The caller must hold the locks of the order and of the product. */
  #sell(order: number, product: number): Promise<string> {
    return this.#numbers.transaction(async (connection, draw) => {
      const { text } = await draw('invoice')
      await connection.query('INSERT INTO invoice VALUES ($1, $2, $3)', [text, order, product])
      const { rows } = await connection.query(
        'SELECT units < (SELECT count(*) FROM invoice WHERE product = $1) AS oversold FROM product WHERE id = $1',
        [product],
      )
      // An error rolls the transaction back, and the next invoice gets the drawn number.
      if (rows[0].oversold) throw new Refusal(409, `The product ${product} is sold out.`)
      return text
    })
  }

  /** Extends a sign-in, and returns its user. Returns undefined if the sign-in has ended. */
  async #renewSignIn(token: string): Promise<string | undefined> {
    const { rows } = await this.#pool.query(
      'UPDATE sign_in SET ends = $2 WHERE token = $1 AND ends > now() RETURNING customer',
      [token, endOfSignIn()],
    )
    return rows[0]?.customer
  }

  async #acquireSeat(user: string) {
    try {
      return await this.#seatOf(user).acquire(IDLE_MS)
    } catch (error) {
      if (!(error instanceof RefusedError) || error.detail.ticket === undefined) throw error
      throw new Refusal(403, `No license: ${error.code}. Your ticket is ${error.detail.ticket}.`)
    }
  }

  #seatOf(user: string) {
    return this.#tranca.seat(4000, { user, group: 'sales' })
  }
}

function endOfSignIn(): Date {
  return new Date(Date.now() + IDLE_MS)
}
