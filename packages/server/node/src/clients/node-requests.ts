import type { Result } from '@tranca/ledger'
import type {
  AdminRequest,
  LocalRequest,
  OperationName,
  ReadRequest,
  RequestOf,
  ResultOf,
} from '@tranca/protocol'
import { limits } from '../limits.ts'
import { adminActionOf } from './admin-action.ts'
import type { Answers } from './answers.ts'
import type { Connection } from './connection.ts'
import type { HubState } from './hub-state.ts'
import { readWaitMs } from './job-wait.ts'
import { readFor } from './reads.ts'
import type { ShownMarks } from './shown-marks.ts'
import { withStuckHolders } from './stuck-holders.ts'
import type { WatchRequests } from './watch-requests.ts'
import { withWhereabouts } from './where-from.ts'

/**
 * Handles the client requests that are not ledger commands: reads, administrative requests, and requests about this
 * node itself.
 */
export class NodeRequests {
  readonly #hub: HubState
  readonly #answers: Answers
  readonly #marks: ShownMarks
  readonly #watches: WatchRequests
  #status: { readonly atMs: number; readonly value: object } | undefined

  constructor(hub: HubState, answers: Answers, marks: ShownMarks, watches: WatchRequests) {
    this.#hub = hub
    this.#answers = answers
    this.#marks = marks
    this.#watches = watches
  }

  forgetStatus(): void {
    this.#status = undefined
  }

  /**
   * Answers a read from the ledger, after confirming that this node is still the leader.
   *
   * @param busySinceMs on a retry, the time at which this read first found its namespace busy with a long job
   */
  read(connection: Connection, id: number, request: ReadRequest, busySinceMs?: number): void {
    const replica = this.#hub.replica()
    if (replica?.leadership.role !== 'leader') return this.#hub.reception.notLeader(connection, id)
    if (replica.readsAreFull) return connection.refuse(id, 'busy', { field: 'reads', max: limits.readsMax })
    connection.readBegan()
    replica.read((current) => {
      connection.readEnded()
      if (connection.isClosed) return
      if (!current) return this.#hub.reception.notLeader(connection, id)
      let result: Result
      try {
        result = readFor(connection, request, {
          ledger: replica.ledger,
          access: this.#hub.access,
          wallMs: this.#hub.clock.wallMs(),
        })
      } catch (error) {
        this.#hub.defect(error, `read ${request.op}`)
        return connection.refuse(id, 'internal')
      }
      if (!result.ok && result.cause === 'namespaceBusy') {
        const nowMs = this.#hub.clock.nowMs()
        const sinceMs = busySinceMs ?? nowMs
        if (nowMs - sinceMs < readWaitMs(connection, request))
          return this.#readAgain(connection, id, request, sinceMs)
      }
      const located = withWhereabouts(request, result, (session) => this.#hub.bySession.get(session))
      this.#answers.send(connection, request.op, id, located)
      this.#hub.services.readsServed(1)
    })
  }

  /**
   * Retries a read after a short delay, because its namespace is busy. During the delay the read counts toward the
   * connection's limit of pending reads.
   */
  #readAgain(connection: Connection, id: number, request: ReadRequest, busySinceMs: number): void {
    connection.readBegan()
    this.#hub.clock.after(limits.jobLookMs, () => {
      connection.readEnded()
      if (!connection.isClosed) this.read(connection, id, request, busySinceMs)
    })
  }

  admin(connection: Connection, id: number, request: AdminRequest): void {
    connection.adminBegan()
    const done = () => {
      // Drop the cached status, because an administrator who has made a change expects to see it at once.
      this.#status = undefined
      if (connection.adminEnded()) this.#hub.reception.tellLeader(connection)
    }
    const asked = this.#hub.services.admin(request, connection.who, connection.isAdmin)
    this.#answerWhenSettled(connection, id, request.op, asked, done)
    const what = adminActionOf(request)
    if (what === undefined) return
    const by = connection.who
    // Log the administrative request when it has finished. A rejected promise is ignored in this handler, because the
    // code that sends the response reports the error.
    asked.then(
      (result) =>
        this.#hub.logger.info(
          { by, ...what, ...(!result.ok && { refused: result.cause }) },
          'an administrator asked',
        ),
      () => {},
    )
  }

  local(connection: Connection, id: number, request: LocalRequest): void {
    switch (request.op) {
      case 'hello':
        return this.#hub.reception.hello(connection, id, request)
      case 'status': {
        const { restriction } = connection
        const rights = {
          isLimited: restriction !== undefined,
          namespaces: restriction?.namespaces ?? ['*'],
          ...(restriction?.hasNames && { hasNames: true }),
        }
        return connection.answer('status', id, { status: { ...this.#statusNow(), rights } })
      }
      case 'health':
        return connection.answer('health', id, { health: this.#hub.services.health(connection.restriction) })
      case 'node.examine':
        return this.#answerWhenSettled(connection, id, request.op, this.#examine(connection))
      case 'node.certificates': {
        const clients = this.#hub.reception.certificates.list()
        const certificates = { ...this.#hub.services.ownCertificates(), clients }
        return connection.answer(request.op, id, { certificates })
      }
      case 'node.alarms':
        return connection.answer(request.op, id, this.#hub.services.alarms(request))
      case 'node.password':
        return this.#answers.send(connection, request.op, id, this.#hub.services.ownPassword(request.name))
      case 'backup.read':
        this.#answerWhenSettled(connection, id, request.op, this.#readBackup(connection, request))
        return
      case 'history.note': {
        const noted = this.#hub.services.history?.take(request, connection)
        if (noted === undefined) return connection.refuse(id, 'internal')
        return this.#answerWhenSettled(connection, id, request.op, noted)
      }
      case 'mark.show':
        return this.#marks.show(connection, id, request)
      case 'watch.start':
        return this.#watches.start(connection, id, request)
      case 'watch.stop':
        return this.#watches.stop(connection, id, request)
    }
  }

  #answerWhenSettled(
    connection: Connection,
    id: number,
    op: OperationName,
    asked: Promise<Result>,
    done: () => void = () => undefined,
  ): void {
    asked.then(
      (result) => {
        this.#answers.send(connection, op, id, result)
        done()
      },
      (error: unknown) => {
        this.#hub.defect(error, `administrator's ${op}`)
        connection.refuse(id, 'internal')
        done()
      },
    )
  }

  async #examine(connection: Connection): Promise<Result> {
    const result = await this.#hub.services.examine()
    if (!result.ok) return result
    return {
      ok: true,
      value: withStuckHolders(connection.visible(result.value as ResultOf<'node.examine'>, 'node.examine')),
    }
  }

  async #readBackup({ who }: Connection, request: RequestOf<'backup.read'>): Promise<Result> {
    const result = await this.#hub.services.backup(request)
    if (result.ok && request.backup === '') this.#hub.services.history?.backupRead(who)
    return result
  }

  /**
   * Returns the node's status from a short-lived cache, because many clients may ask for the status at the same time.
   */
  #statusNow(): object {
    const nowMs = this.#hub.clock.nowMs()
    if (this.#status === undefined || nowMs - this.#status.atMs >= limits.statusAgeMs)
      this.#status = { atMs: nowMs, value: this.#hub.services.status() }
    return this.#status.value
  }
}
