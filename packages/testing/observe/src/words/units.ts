import type { ResultOf } from '@tranca/client'
import type { Operation } from '@tranca/history-checker'
import type { Ending, SeenCall } from './seen.ts'
import { done, maybe } from './words.ts'

interface Taken {
  readonly session: number
  readonly user: string
  readonly lease: string
}

/** Translates the licenses of one product as a pool in which each check-out takes its own units. */
export class UnitHistory {
  readonly operations: Operation[] = []
  readonly #pool: string
  readonly #taken: Taken[] = []

  constructor(pool: string) {
    this.#pool = pool
  }

  see(call: SeenCall): void {
    const { request, outcome, session, user } = call
    if (outcome === 'refused') return
    const pool = this.#pool
    if (request.op === 'license.checkout') {
      const said = { op: 'pool.checkout', args: { pool, n: request.units ?? 1 } }
      if (outcome === 'unknown') {
        this.operations.push(maybe(call, call.callMs, said))
        return
      }
      const lease = String((call.result as ResultOf<'license.checkout'>).grant)
      this.operations.push(done(call, { ...said, ret: { ok: true, lease } }))
      this.#taken.push({ session, user, lease })
    } else if (request.op === 'license.checkin') {
      const lease = String(request.grant)
      const said = { op: 'pool.checkin', args: { pool, lease } }
      if (outcome === 'unknown') {
        this.operations.push(maybe(call, call.callMs, said))
        return
      }
      this.operations.push(done(call, { ...said, ret: { ok: true } }))
      const at = this.#taken.findIndex((one) => one.session === session && one.lease === lease)
      if (at >= 0) this.#taken.splice(at, 1)
    } else if (request.op === 'owner.release') {
      this.#mayReturn(call.callMs, (one) => one.session === session && one.user === user)
    }
  }

  /** After all calls. */
  ended({ session, atMs }: Ending): void {
    this.#mayReturn(atMs, (one) => one.session === session)
  }

  #mayReturn(sinceMs: number, isMeant: (one: Taken) => boolean): void {
    for (const one of this.#taken) {
      if (!isMeant(one)) continue
      const args = { pool: this.#pool, lease: one.lease }
      this.operations.push(maybe(one, sinceMs, { op: 'pool.checkin', args }))
    }
  }
}
