// The note of an order, which one user at a time may edit. No table records who is editing: the edit lock does that.
import { type Connector, isTrancaError } from '@tranca/client'
import type pg from 'pg'
import { Refusal } from './shop.ts'

/** The time after which an order is free again if its user does not open it anew. */
const EDIT_MS = 10 * 60_000

/** Lets users open, take over, save and close the notes of orders. */
export class Notes {
  readonly #tranca: Connector
  readonly #pool: pg.Pool

  constructor(tranca: Connector, pool: pg.Pool) {
    this.#tranca = tranca
    this.#pool = pool
  }

  /** Takes or renews the user's edit lock. Returns the lock's token, a space, and the note. */
  async open(user: string, order: number): Promise<string> {
    const lease = this.#leaseOf(user, order)
    await lease.acquire(EDIT_MS).catch(explain)
    return `${lease.token} ${await this.#read(user, order)}`
  }

  /** Opens the note even if another user is editing it. Only a supervisor, whose name begins with `boss`, may do that. */
  async takeOver(user: string, order: number): Promise<string> {
    if (!user.startsWith('boss')) throw new Refusal(403, 'Only a supervisor may take over an order.')
    const lease = this.#leaseOf(user, order)
    await lease.takeOver(EDIT_MS).catch(explain)
    return `${lease.token} ${await this.#read(user, order)}`
  }

  /** Stores the note, unless the user has lost the order since `open` or `takeOver` returned this token. */
  async save(user: string, order: number, token: string, text: string): Promise<void> {
    const store = () =>
      this.#pool.query('INSERT INTO note (order_id, author, text) VALUES ($1, $2, $3)', [order, user, text])
    await this.#leaseOf(user, order).save(token, store).catch(explain)
  }

  async close(user: string, order: number): Promise<void> {
    await this.#leaseOf(user, order).release()
  }

  /** Returns an order's note. Call it after taking the lock, because until then another user could still change the note. */
  async #read(user: string, order: number): Promise<string> {
    const { rows } = await this.#pool.query(
      `SELECT text FROM orders LEFT JOIN note ON order_id = orders.id
       WHERE orders.id = $1 ORDER BY note.id DESC LIMIT 1`,
      [order],
    )
    if (rows.length > 0) return rows[0].text ?? '-'
    await this.close(user, order)
    throw new Refusal(404, `There is no order ${order}.`)
  }

  #leaseOf(user: string, order: number) {
    // The note has a lock of its own, so that the order's invoice does not wait for a user who is editing.
    return this.#tranca.lockLease(`note/${order}`, { application: 'shop', user })
  }
}

/** Throws the sentence for the user if the edit lock was refused, and rethrows any other error. */
function explain(error: unknown): never {
  if (isTrancaError(error, 'notHolder')) throw new Refusal(409, 'You have lost this order. Open it again.')
  if (!isTrancaError(error, 'held')) throw error
  const { user = 'Somebody', isSaving } = error.detail
  throw new Refusal(423, `${user} is ${isSaving ? 'saving' : 'editing'} this order.`)
}
