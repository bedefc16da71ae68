import type { LedgerEvent } from '@tranca/ledger'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Leadership, Replica } from '../replica/replica.ts'
import { LeaderDuties } from './leader-duties.ts'
import { type LiveSession, SessionKeeper } from './session-keeper.ts'

/**
 * The part of a node that expires sessions while the node leads. It tracks when each client last sent something, and
 * ends the sessions of silent clients.
 */
export class SessionDuties implements Part {
  readonly #context: NodeContext
  readonly #keeper: SessionKeeper
  readonly #expired
  readonly #isSilent: (session: number) => boolean
  #duties: LeaderDuties | undefined

  constructor(context: NodeContext, isSilent: (session: number) => boolean) {
    this.#isSilent = isSilent
    this.#context = context
    this.#keeper = new SessionKeeper(context.environment.clock)
    const { metrics, ledger } = context
    this.#expired = metrics.counter('tranca_sessions_expired_total', 'Sessions expired by this leader')
    metrics.gauge('tranca_sessions', 'Sessions in the ledger', () => ledger().counts().sessions)
  }

  /** Records that the client of a session has sent something, which keeps the session alive. */
  heard(session: number): void {
    this.#keeper.heard(session)
  }

  opened(one: LiveSession): void {
    this.#keeper.opened(one)
  }

  takesPart(replica: Replica): void {
    const { config, environment, logger } = this.#context
    this.#duties = new LeaderDuties({
      replica,
      keeper: this.#keeper,
      clock: environment.clock,
      logger,
      isSilent: this.#isSilent,
      tickMs: config.timing.heartbeatMs,
    })
  }

  serving(): void {
    this.#keeper.start(this.#context.ledger().sessions.liveSessions())
  }

  leadershipChanged(now: Leadership, before: Leadership): void {
    if (before.role === 'leader' && now.role !== 'leader') this.#keeper.stop()
  }

  tick(): void {
    this.#duties?.tick()
  }

  event(event: LedgerEvent): void {
    const { kind } = event
    if (kind !== 'session.expired' && kind !== 'session.closed' && kind !== 'session.ended') return
    this.#keeper.closed(event.session)
    if (kind === 'session.expired' && this.#context.replica()?.isServing) this.#expired.inc()
  }
}
