import type { Admin } from '@tranca/client'
import { limits } from '../limits.ts'
import { type SessionRef, writeSession } from './session-ref.ts'

interface Renewal {
  readonly sentMs: number
  /** The time by which `done` has settled. */
  dueMs: number
  readonly done: Promise<unknown>
}

/**
 * Renews the sessions of one caller's waiting requests. Each renewal is a command in the Raft log, so all waiting
 * requests of a session share a recent one. Times are those of `performance.now()`.
 */
export class Renewals {
  readonly #admin: Admin
  readonly #latest = new Map<string, Renewal>()

  constructor(admin: Admin) {
    this.#admin = admin
  }

  /**
   * Makes sure that the cluster has accepted a recent renewal of the session, and returns the time at which that
   * renewal was sent. A renewal that was sent before `notBeforeMs` does not count.
   *
   * @throws TrancaError if the session has ended, or if no leader responds within `deadlineMs`
   */
  async ensure(session: SessionRef, { notBeforeMs = 0, deadlineMs = session.ttlMs } = {}): Promise<number> {
    const name = writeSession(session)
    const nowMs = performance.now()
    const sinceMs = Math.max(notBeforeMs, nowMs - Math.min(limits.renewalSharedMs, session.ttlMs / 6))
    const latest = this.#latest.get(name)
    const isUsable = latest !== undefined && latest.sentMs >= sinceMs && latest.dueMs <= nowMs + deadlineMs
    const renewal = isUsable ? latest : this.#send(name, session, nowMs, deadlineMs)
    await renewal.done
    return renewal.sentMs
  }

  #send(name: string, session: SessionRef, sentMs: number, deadlineMs: number): Renewal {
    const done = this.#admin.call(session, { op: 'session.renew' }, { deadlineMs })
    const renewal: Renewal = { sentMs, dueMs: sentMs + deadlineMs, done }
    this.#latest.set(name, renewal)
    const forget = () => {
      if (this.#latest.get(name) === renewal) this.#latest.delete(name)
    }
    done.then(() => {
      renewal.dueMs = sentMs
      setTimeout(forget, limits.renewalSharedMs).unref()
    }, forget)
    return renewal
  }
}
