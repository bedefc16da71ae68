import type { ServerResponse } from 'node:http'
import type { Admin } from '@tranca/client'
import type { Exchange } from '@tranca/http'
import { limits as wireLimits } from '@tranca/protocol'

const HEADER = 'tranca-mark'
const GIVEN_MAX = 256

/**
 * Passes marks (signed records of how far the cluster has come) from the cluster to an HTTP caller and back, in the
 * header `Tranca-Mark`. Marks let the cluster detect that it was rolled back to a snapshot. The gateway's own last mark
 * is not enough, because a gateway often runs on a member's machine and is rolled back with that machine.
 */
export class Marks {
  readonly #admin: Admin
  /**
   * The marks (signed records of the cluster's progress) that the gateway recently sent to this caller. If the caller
   * sends one back, it is not forwarded, because the gateway already sends its own latest mark to each leader.
   */
  readonly #sentMarks = new Set<string>()

  constructor(admin: Admin) {
    this.#admin = admin
  }

  /**
   * Forwards the mark (the signed record of the cluster's progress) in a request's `Tranca-Mark` header to the cluster.
   * A malformed mark is ignored, as the cluster does too, because the request itself may be valid.
   */
  show(exchange: Exchange): void {
    const text = exchange.header(HEADER)
    if (text === undefined || this.#sentMarks.has(text)) return
    const mark = Buffer.from(text, 'base64url')
    if (mark.length > 0 && mark.length <= wireLimits.markSizeMax) this.#admin.showMark(mark)
  }

  give(response: ServerResponse): void {
    const { mark } = this.#admin
    if (mark === undefined) return
    const text = Buffer.from(mark).toString('base64url')
    this.#sentMarks.add(text)
    if (this.#sentMarks.size > GIVEN_MAX) this.#sentMarks.delete(this.#sentMarks.values().next().value!)
    response.setHeader(HEADER, text)
  }
}
