import type { ResultOf } from '@tranca/client'
import type { Operation } from '@tranca/history-checker'
import type { Ending, SeenCall } from './seen.ts'
import { done, maybe, ownerOf } from './words.ts'

interface Taken {
  readonly session: number
  readonly user: string
  readonly pool: string
  readonly lease: string
  readonly permits: number
}

/**
 * Translates the permits of a semaphore as a pool: each grant is a lease with its token as the name. Refusals are left
 * out, and also grants without an answer: they would only use room, and the check would become less strict.
 */
export class PermitHistory {
  readonly operations: Operation[] = []
  readonly #totals = new Map<string, number>()
  readonly #taken: Taken[] = []
  /** Times in which an administrator took permits away. */
  readonly #forced: { readonly pool: string; readonly callMs: number; readonly returnMs: number }[] = []

  see(call: SeenCall): void {
    const { request, outcome } = call
    if (outcome === 'refused') return
    const { session, user } = call
    if (request.op === 'semaphore.acquire') {
      if (outcome === 'unknown') return
      const { name: pool, permits = 1, total = 0 } = request
      this.#begin(call, pool, total)
      const lease = String((call.result as ResultOf<'semaphore.acquire'>).token)
      const args = { pool, n: permits }
      this.operations.push(done(call, { op: 'pool.checkout', args, ret: { ok: true, lease } }))
      this.#taken.push({ session, user, pool, lease, permits })
      for (const forced of this.#forced) {
        if (forced.pool === pool && forced.returnMs >= call.callMs) {
          this.#mayReturn(forced.callMs, (one) => one.lease === lease)
        }
      }
    } else if (request.op === 'semaphore.release') {
      const { name, permits } = request
      // Others like it may have been taken away since: the newest is there.
      const at = this.#taken.findLastIndex(
        (one) => one.session === session && one.user === user && one.pool === name && one.permits === permits,
      )
      if (at < 0) return
      const { pool, lease } = this.#taken[at]!
      const said = { op: 'pool.checkin', args: { pool, lease } }
      if (outcome === 'unknown') {
        this.operations.push(maybe(call, call.callMs, said))
        return
      }
      this.operations.push(done(call, { ...said, ret: { ok: true } }))
      this.#taken.splice(at, 1)
    } else if (request.op === 'holding.forceRelease' && request.kind === 'semaphore') {
      const { name: pool } = request
      const returnMs = outcome === 'done' ? call.returnMs : Number.POSITIVE_INFINITY
      this.#forced.push({ pool, callMs: call.callMs, returnMs })
      this.#mayReturn(call.callMs, (one) => one.pool === pool)
    } else if (request.op === 'owner.release') {
      this.#mayReturn(call.callMs, (one) => one.session === session && one.user === user)
    }
  }

  /** After all calls. */
  ended({ session, atMs }: Ending): void {
    this.#mayReturn(atMs, (one) => one.session === session)
  }

  /** The number of permits before the first call. */
  #begin(call: SeenCall, pool: string, cap: number): void {
    if (this.#totals.has(pool)) return
    this.#totals.set(pool, cap)
    const first = { ...call, user: ownerOf(0, 'before'), callMs: -2, returnMs: -1 }
    this.operations.push(done(first, { op: 'pool.resize', args: { pool, cap }, ret: { ok: true } }))
  }

  #mayReturn(sinceMs: number, isMeant: (one: Taken) => boolean): void {
    for (const one of this.#taken) {
      if (!isMeant(one)) continue
      const { pool, lease } = one
      this.operations.push(maybe(one, sinceMs, { op: 'pool.checkin', args: { pool, lease } }))
    }
  }
}
