import type { ServerResponse } from 'node:http'
import { type Admin, wireLimits } from '@tranca/client'
import type { Exchange } from '@tranca/http'

const HEADER = 'tranca-mark'
const GIVEN_MAX = 256

/**
 * Passes the marks of the cluster to a caller and back, in the header `Tranca-Mark`. A gateway often runs on the machine of a
 * member and is set back with it, so its own memory is not enough.
 */
export class Marks {
  readonly #admin: Admin
  /** The cluster need not see these again, because the gateway shows its own last mark to each leader. */
  readonly #given = new Set<string>()

  constructor(admin: Admin) {
    this.#admin = admin
  }

  /** Like the cluster, it ignores a mark that is damaged: the request itself may be right. */
  show(exchange: Exchange): void {
    const text = exchange.header(HEADER)
    if (text === undefined || this.#given.has(text)) return
    const mark = Buffer.from(text, 'base64url')
    if (mark.length > 0 && mark.length <= wireLimits.markSizeMax) this.#admin.showMark(mark)
  }

  give(response: ServerResponse): void {
    const { mark } = this.#admin
    if (mark === undefined) return
    const text = Buffer.from(mark).toString('base64url')
    this.#given.add(text)
    if (this.#given.size > GIVEN_MAX) this.#given.delete(this.#given.values().next().value!)
    response.setHeader(HEADER, text)
  }
}
