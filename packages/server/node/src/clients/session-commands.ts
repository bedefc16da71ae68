import type { LedgerEvent, Result } from '@tranca/ledger'
import { isRecorded } from '@tranca/messages'
import {
  type CommandRequest,
  featureLevel,
  levelOf,
  type OperationName,
  operations,
  type ResultOf,
} from '@tranca/protocol'
import { faultOfTarget } from '../environment/history-target.ts'
import type { ClientProposal } from '../replica/replica.ts'
import { ALL } from '../security/rights.ts'
import type { Answers } from './answers.ts'
import { CallWaits } from './call-waits.ts'
import type { Connection } from './connection.ts'
import type { CredentialChecks } from './credential-checks.ts'
import type { HubState } from './hub-state.ts'
import { whenClosed } from './job-wait.ts'
import { type NearQuota, quotaKindOf, quotaMaxOf, SessionQuota } from './session-quota.ts'

/**
 * Proposes the commands of clients to the Raft log, and binds each session to the connection that receives the
 * session's responses and events.
 */
export class SessionCommands {
  readonly #hub: HubState
  readonly #answers: Answers
  readonly #credentials: CredentialChecks
  readonly #onFull: () => void
  /**
   * The callback that drops the node's cached status, so that the next `status` response shows the effect of a command.
   */
  readonly #onStatusChange: () => void
  readonly #quota = new SessionQuota()
  readonly #callWaits = new CallWaits()

  constructor(
    hub: HubState,
    answers: Answers,
    credentials: CredentialChecks,
    on: { full(): void; statusChange(): void },
  ) {
    this.#hub = hub
    this.#answers = answers
    this.#credentials = credentials
    this.#onFull = on.full
    this.#onStatusChange = on.statusChange
  }

  forget(connection: Connection): void {
    const { bySession } = this.#hub
    this.#callWaits.forget(connection)
    if (bySession.get(connection.session) === connection) bySession.delete(connection.session)
  }

  command(connection: Connection, proposal: ClientProposal): void {
    const replica = this.#hub.replica()
    if (replica?.leadership.role !== 'leader') return this.#hub.reception.notLeader(connection, proposal.id)
    const { operation } = proposal
    const { level } = replica.ledger
    const needs = level < featureLevel ? levelOf(operation) : level
    if (needs > level) {
      connection.holdAcks(proposal.acks)
      return connection.refuse(proposal.id, 'levelTooLow', { needs, level })
    }
    // Refuse to resume the session of a client that was connected to a copy of this cluster. This cluster has no record
    // of what the copy granted to that session.
    if (operation.op === 'session.resume' && connection.isFromCopy)
      return connection.refuse(proposal.id, 'sessionUnknown', { session: operation.session })
    const opens = operation.op === 'session.open' || operation.op === 'session.begin'
    if (opens && !connection.isInstallationSure) {
      const { installation: value } = operation
      if (value !== 'production' && replica.ledger.licenses.trustsClientsInstallation) {
        return connection.refuse(proposal.id, 'invalid', {
          field: 'installation',
          value,
          expected: INSTALLATION_EXPECTED,
        })
      }
    }
    if (opens) {
      const field = quotaKindOf(operation)
      if (!this.#quota.begin(connection, field, replica.ledger.sessions.hasSessionKey(operation.key)))
        return connection.refuse(proposal.id, 'busy', { field, max: quotaMaxOf(field) })
    }
    const fault = operation.op === 'history.export' ? faultOfTarget(operation) : undefined
    if (fault !== undefined) {
      connection.holdAcks(proposal.acks)
      return connection.refuse(proposal.id, 'invalid', fault)
    }
    if (operationsWithActor.has(operation.op)) this.#proposeSessionName(connection, proposal)
    replica.propose(proposal)
    if (opens) this.#credentials.note(connection, 0, operation.key)
    else if (operation.op === 'session.resume')
      this.#credentials.note(connection, operation.session, operation.key)
    if (replica.isFull) this.#onFull()
  }

  /**
   * Proposes `session.named`, which stores the client's identity and allowed namespaces with its session. The audit
   * trail and the listings then show who gave a command, and the ledger changes only what the client's credential
   * permits.
   */
  #proposeSessionName(connection: Connection, { session, call }: ClientProposal): void {
    const replica = this.#hub.replica()!
    const { restriction, who: by } = connection
    const named = { op: 'session.named', session, by } as const
    const limited =
      restriction?.mayUse(ALL) === false ? { ...named, namespaces: restriction.namespaces } : undefined
    if (call !== undefined || connection.mustBeNamed(limited?.namespaces))
      replica.proposeDuty(limited ?? named)
  }

  call(connection: Connection, key: Uint8Array, proposal: ClientProposal): void {
    const replica = this.#hub.replica()
    // Refuse the call until this node serves as leader. A newly elected leader may not yet have applied all sessions.
    if (!replica?.isServing) return this.#hub.reception.notLeader(connection, proposal.id)
    const { session } = proposal
    const isOpened = replica.ledger.sessions.opensSession(session, key)
    if (isOpened === undefined) return connection.refuse(proposal.id, 'sessionUnknown', { session })
    if (!isOpened) return connection.refuse(proposal.id, 'badKey')
    // Record the session's activity before the command is proposed, so that the leader does not expire the session
    // right after the command because of earlier silence.
    this.#hub.services.sessionHeard(session)
    this.#credentials.note(connection, session)
    this.command(connection, proposal)
  }

  originOf(connection: Connection): ClientProposal['origin'] {
    return {
      answered: ({ call, id, operation, session }, result) => {
        const { op } = operation as CommandRequest
        if (result === undefined) {
          if (call === undefined) return connection.waits(id, op)
          const waitingId = this.#hub.replica()!.ledger.sessions.waitingIdOf(session, call.request)!
          return this.#callWaits.add(session, waitingId, connection, { id, operation: op })
        }
        if (call && this.#hub.replica()!.ledger.isRepeated)
          connection.event({ event: 'repeated', request: id })
        const changesStatus = result.ok
          ? operationsWithActor.has(op)
          : this.#hub.services.commandRefused?.(session, operation as CommandRequest, result)
        if (changesStatus) this.#onStatusChange()
        this.#applied(connection, operation as CommandRequest, session, result)
        // Delay the response to `session.close` until the ledger has released all that the session held. Delay a
        // refused `session.resume` too: a client whose close got no response tries to resume, and takes the refusal as
        // proof that the session is closed.
        if (op === 'session.close' || (op === 'session.resume' && !result.ok)) {
          const closed = operation.op === 'session.resume' ? operation.session : session
          whenClosed(this.#hub, connection, closed, () =>
            this.#answers.sendWithMark(connection, op, id, result),
          )
        } else this.#answers.sendWithMark(connection, op, id, result)
      },
      dropped: ({ id }) => connection.refuse(id, 'uncertain'),
    }
  }

  /** Sends the result of a command that waited in the ledger, and that the ledger has now granted, refused or ended. */
  answerWaiting(session: number, id: number, result: Result): void {
    for (const [caller, asked] of this.#callWaits.take(session, id)) {
      this.#answers.sendWithMark(caller, asked.operation, asked.id, result)
    }
    const connection = this.#hub.bySession.get(session)
    const operation = connection?.noLongerWaits(id)
    if (connection && operation !== undefined) this.#answers.sendWithMark(connection, operation, id, result)
  }

  /**
   * Notifies a session's client of a ledger event: something that the session held was taken away, or the session has
   * ended. An ended session is also unbound from its connection.
   */
  ledgerEvent(event: LedgerEvent): void {
    const { kind } = event
    if (kind === 'holding.taken') {
      const { session, value = '', name, owner, reason = '' } = event
      this.#hub.bySession.get(session)?.event({ event: 'taken', session, kind: value, name, owner, reason })
    } else if (kind === 'license.revoked') {
      const { session, owner, token = 0, reason = '', grant } = event
      this.#hub.bySession.get(session)?.event({ event: 'revoked', session, owner, token, reason, grant })
    } else if (kind === 'session.expired' || kind === 'session.closed' || kind === 'session.ended') {
      this.#quota.closed(event.session)
      const connection = this.#hub.bySession.get(event.session)
      if (!connection || (kind === 'session.ended' && this.#credentials.shutOut(connection))) return
      this.#unbind(connection)
      // Send no `sessionLost` event for a normal close. The client that closed the session gets the response to its
      // close, and no other client uses the session.
      if (kind === 'session.closed') return
      const reason = kind === 'session.ended' ? event.value || 'ended' : 'expired'
      connection.event({ event: 'sessionLost', session: event.session, reason })
    }
  }

  /**
   * Closes all connections that have a session, because this node is no longer the leader. The outcome of their pending
   * commands is unknown, and only a resume at the next leader can reveal it. Connections without a session stay open.
   */
  stopServing(): void {
    this.#quota.clear()
    // Answer the waiting `session.call` requests with `uncertain`. Their commands keep waiting in the ledger, and the
    // callers send them again to the next leader.
    for (const [connection, { id }] of this.#callWaits.takeAll()) connection.refuse(id, 'uncertain')
    for (const connection of [...this.#hub.bySession.values()]) connection.close()
  }

  /** Returns the credentials that have nearly reached their limit of sessions or of lock leases. */
  nearQuotas(): NearQuota[] {
    return this.#quota.nearLimits()
  }

  #applied(connection: Connection, request: CommandRequest, asking: number, result: Result): void {
    const { op: operation } = request
    if (operation === 'session.open' || operation === 'session.begin')
      this.#quota.end(connection, quotaKindOf(request))
    if (!result.ok) return
    if (operation === 'session.begin') {
      const { session } = result.value as ResultOf<'session.begin'>
      this.#keepAlive(session)
      this.#quota.opened(connection, session, quotaKindOf(request), this.#hub.namespaceOf(session))
    }
    if (operation === 'lock.lease') this.#keepAlive(asking)
    if (operation === 'session.open' || operation === 'session.resume') {
      const value = result.value as ResultOf<'session.open' | 'session.resume'>
      this.#hub.services.sessionOpened(value)
      this.#quota.opened(connection, value.session, 'sessions', this.#hub.namespaceOf(value.session))
      if (!connection.isClosed) this.#bind(connection, value)
    }
  }

  /**
   * Restarts the expiry timer of a session, with the lifetime that the ledger stores now. The lifetime in the request
   * is not used, because the request may be a retry, and a later request may have changed the lifetime.
   */
  #keepAlive(session: number): void {
    const live = this.#hub.replica()!.ledger.sessions.liveSession(session)
    if (live !== undefined) this.#hub.services.sessionOpened(live)
  }

  #bind(connection: Connection, one: { session: number; generation: number }): void {
    const before = this.#hub.bySession.get(one.session)
    if (before && before !== connection) {
      before.event({ event: 'sessionLost', session: one.session, reason: 'resumed' })
      before.close()
    }
    connection.bind({ ...one, namespace: this.#hub.namespaceOf(one.session) ?? '' })
    this.#hub.bySession.set(one.session, connection)
    this.#hub.services.sessionConnected?.(one.session, connection.stream)
  }

  #unbind(connection: Connection): void {
    if (this.#hub.bySession.get(connection.session) === connection)
      this.#hub.bySession.delete(connection.session)
    connection.unbind()
  }
}

/**
 * The operations for which the ledger stores the authenticated identity of the client that sent the command. The
 * program name alone would not tell an administrator who sent it.
 */
const operationsWithActor: ReadonlySet<OperationName> = new Set([
  ...Object.values(operations)
    .filter(isRecorded)
    .map(({ name }) => name),
  'license.metric',
  'site.report',
])

const INSTALLATION_EXPECTED =
  'production: the key divides its units, so the vendor (namespaces in the key) or access.installations must say who is not'
