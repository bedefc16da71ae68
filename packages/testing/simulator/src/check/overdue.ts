import type { ResultOf } from '@tranca/protocol'
import type { Calls } from '../history/calls.ts'
import type { Checker, Complain, Step, Who } from './checker.ts'

/** For the leader to notice the end, and for a majority to store it. */
const noticeMs = 1_000

/** What ends by itself has ended: the session of a client that is gone, and the reservation of a number that nobody settled. */
export class Overdue implements Checker {
  readonly name = 'overdue'
  readonly #complain: Complain
  /** True time. */
  readonly #nowMs: () => number
  /** Before that, time may not have counted. */
  #sinceMs = 0
  /** A client that is gone may have asked for it before: a slow disk keeps that for seconds. */
  readonly #resumedMs = new Map<number, number>()

  constructor(complain: Complain, nowMs: () => number) {
    this.#complain = complain
    this.#nowMs = nowMs
  }

  /** A new leader gives everybody all of the time again. */
  serving(): void {
    this.#sinceMs = this.#nowMs()
  }

  /** No machine stands still from now on. */
  healed(): void {
    this.#sinceMs = this.#nowMs()
  }

  happened(_who: Who, { log }: Step): void {
    for (const one of log) {
      if (one.kind === 'event' && one.event.kind === 'session.resumed')
        this.#resumedMs.set(one.event.session, this.#nowMs())
    }
  }

  /** At rest: the sessions that the ledger has. */
  sessions(
    live: Iterable<{ readonly session: number; readonly ttlMs: number }>,
    { endings }: Pick<Calls, 'endings'>,
  ): void {
    const goneMs = new Map(endings.map((ending) => [ending.session.id, ending.goneMs]))
    for (const { session, ttlMs } of live) {
      const heardMs = Math.max(
        goneMs.get(session) ?? Number.POSITIVE_INFINITY,
        this.#resumedMs.get(session) ?? 0,
      )
      const lateMs = this.#lateMs(heardMs, ttlMs)
      if (lateMs > 0) this.#complain(`session ${session} is there ${lateMs} ms after its end`)
    }
  }

  /** At rest: the numbers of a sequence that the ledger has reserved. */
  numbers({ name, reserved }: ResultOf<'sequence.get'>, { calls }: Pick<Calls, 'calls'>): void {
    for (const { value, session, owner } of reserved) {
      const call = calls.findLast(
        ({ request, outcome, result, user, session: { id } }) =>
          request.op === 'sequence.reserve' &&
          request.name === name &&
          // A number that came back may have been given once more, and that answer was lost.
          (outcome === 'unknown' || (result as Partial<ResultOf<'sequence.reserve'>>)?.value === value) &&
          user === owner &&
          id === session,
      )
      if (call?.outcome !== 'done') continue
      const { expiresInMs = Number.POSITIVE_INFINITY } = call.result as ResultOf<'sequence.reserve'>
      const lateMs = this.#lateMs(call.returnMs, expiresInMs)
      if (lateMs > 0) this.#complain(`${value} of ${name} is reserved ${lateMs} ms after its end`)
    }
  }

  #lateMs(sinceMs = Number.POSITIVE_INFINITY, ttlMs: number): number {
    return Math.round(this.#nowMs() - Math.max(sinceMs, this.#sinceMs) - ttlMs - noticeMs)
  }
}
