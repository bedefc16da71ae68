// Simulated users who edit the notes of a few orders in the example shop, and take the orders over from each other.
import type { Reply, ShopServers } from './shop-servers.ts'

interface Editor {
  readonly id: number
  readonly name: string
  readonly token: string | undefined
}

/** What an editor's page holds: the token of the edit lock, and the note that was read under that lock. */
interface Form {
  readonly order: number
  readonly token: number
  readonly count: number
}

export interface StoredNote {
  readonly order_id: number
  readonly author: string
  readonly text: string
}

/** Each editor raises a count in the note by one, so a save after the loss of an order shows as a count that is out of order. */
export class ShopEditors {
  readonly seen = { saves: 0, takeOvers: 0, lateSaves: 0 }
  readonly #servers: ShopServers
  readonly #orders: readonly number[]
  /** The user to whom each token was given, by order and token. */
  readonly #holders = new Map<string, string>()
  /** The last form of each editor, which stays open like a forgotten tab. */
  readonly #oldForms = new Map<Editor, Form>()
  #turns = 0

  constructor(servers: ShopServers, orders: readonly number[]) {
    this.#servers = servers
    this.#orders = orders
  }

  /** Opens an order at one server, and saves with a double click at both. Every second editor leaves without closing it. */
  async edit(user: Editor): Promise<void> {
    const turn = this.#turns++
    const order = this.#orders[turn % this.#orders.length]!
    let opened = await this.#post(user, 0, `/edit?order=${order}`, [200, 423])
    if (opened.status === 423 && user.name.startsWith('boss')) {
      opened = await this.#post(user, 1, `/take-over?order=${order}`, [200, 423])
      if (opened.status === 200) this.seen.takeOvers += 1
    }
    if (opened.status !== 200) return
    const [token, count] = opened.text.split(' ').map((part) => Number.parseInt(part, 10) || 0)
    const form = { order, token: token!, count: count! }
    this.#holders.set(`${order} ${token}`, user.name)
    const old = this.#oldForms.get(user)
    this.#oldForms.set(user, form)
    // A form with the same token is another tab under the same lock, which may save like the new one.
    if (old !== undefined && old.token !== form.token) await this.#save(user, 0, old)
    await Promise.all([0, 1].map((offset) => this.#save(user, offset, form)))
    if (turn % 2 === 0) await this.#post(user, 1, `/close?order=${order}`, [200])
  }

  /** Returns the notes that were saved by another user than the lock's, after a later lock, or over a note that was not read. */
  wrongNotes(notes: readonly StoredNote[]): StoredNote[] {
    const latest = new Map<number, readonly number[]>()
    return notes.filter(({ order_id, author, text }) => {
      const [count = 0, token = 0] = text.split('/').map(Number)
      const [lastCount = 0, lastToken = 0] = latest.get(order_id) ?? []
      latest.set(order_id, [count, token])
      const isRepeated = count === lastCount && token === lastToken
      const isInOrder = isRepeated || (count === lastCount + 1 && token >= lastToken)
      return !isInOrder || this.#holders.get(`${order_id} ${token}`) !== author
    })
  }

  async #save(user: Editor, offset: number, { order, token, count }: Form): Promise<void> {
    const path = `/save?order=${order}&token=${token}&note=${count + 1}/${token}`
    const { status } = await this.#post(user, offset, path, [200, 409, 423])
    if (status === 200) this.seen.saves += 1
    if (status === 409) this.seen.lateSaves += 1
  }

  async #post(user: Editor, offset: number, path: string, expected: readonly number[]): Promise<Reply> {
    const reply = await this.#servers.post(user.id + offset, path, user.token)
    if (expected.includes(reply.status)) return reply
    throw new Error(`${path}: the shop answered ${reply.status} ${reply.text}\n${this.#servers.errors}`)
  }
}
