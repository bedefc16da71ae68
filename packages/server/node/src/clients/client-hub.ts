import type { LedgerEvent, Result } from '@tranca/ledger'
import {
  type AdminRequest,
  encodeRefused,
  type LocalRequest,
  type OperationName,
  type ReadRequest,
  Writer,
} from '@tranca/protocol'
import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import { RateLimitedLog } from '../environment/rare-log.ts'
import type { Listener, Transport } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import type { LeaderHint } from '../parts/address-book.ts'
import type { ClientStream } from '../relay/relayed-stream.ts'
import type { Relays } from '../relay/relays.ts'
import type { ClientProposal, Replica } from '../replica/replica.ts'
import type { Access } from '../security/access.ts'
import type { Forbidden, Ownerships } from '../security/forbidden.ts'
import { Answers } from './answers.ts'
import type { ClientServices } from './client-services.ts'
import { Connection, type ConnectionHost } from './connection.ts'
import { CredentialChecks } from './credential-checks.ts'
import type { HubState } from './hub-state.ts'
import { LeaderNews } from './leader-news.ts'
import { NodeRequests } from './node-requests.ts'
import { Reception } from './reception.ts'
import { SessionCommands } from './session-commands.ts'
import type { NearQuota } from './session-quota.ts'
import { ShownMarks } from './shown-marks.ts'
import { Turns } from './turns.ts'
import { PartialFrames } from './unfinished.ts'
import type { WatchHub } from './watch-hub.ts'
import { WatchRequests } from './watch-requests.ts'

/** The buffer that encodes the refusal for a socket that is rejected before it gets a `Connection` object. */
const refusals = new Writer()

/**
 * Manages all client connections of a node. The hub accepts connections, decides when they are read and written, and
 * passes each request and event to the class that handles it.
 */
export class ClientHub implements ConnectionHost {
  readonly #replica: () => Replica | undefined
  readonly #services: ClientServices
  readonly #clock: Clock
  readonly #transport: Transport
  readonly access: Access
  readonly #relays: Relays
  readonly #reception: Reception
  readonly #rarely: RateLimitedLog
  readonly #connectionsMax: number
  readonly #connections = new Set<Connection>()
  readonly turns: Turns<Connection>
  readonly unfinished: PartialFrames<Connection>
  readonly #news: LeaderNews
  readonly #credentials: CredentialChecks
  readonly #marks: ShownMarks
  readonly #watches: WatchRequests
  readonly #commands: SessionCommands
  readonly #requests: NodeRequests
  #unsent: Connection[] = []
  #flushScheduled = false
  #paused = false
  #listener: Listener | undefined

  constructor(options: {
    /**
     * Returns this node's replica (its Raft state and ledger), or undefined while the starting node does not yet take
     * part in the cluster.
     */
    replica: () => Replica | undefined
    services: ClientServices
    watches: WatchHub<LedgerEvent>
    clock: Clock
    transport: Transport
    access: Access
    /** The relays that forward traffic to the leader for clients that can reach this node but not the leader. */
    relays: Relays
    logger: Logger
    /** The limit on client connections. The default is `limits.connectionsMax`. */
    connectionsMax?: number
  }) {
    this.#replica = options.replica
    this.#services = options.services
    this.#clock = options.clock
    this.#connectionsMax = options.connectionsMax ?? limits.connectionsMax
    this.turns = new Turns(options.clock)
    this.unfinished = new PartialFrames(options.clock, (connection, field) => {
      connection.refuse(0, 'busy', { field, max: limits.unfinishedSizeMax })
      connection.close()
    })
    this.#transport = options.transport
    this.access = options.access
    this.#relays = options.relays
    this.#rarely = new RateLimitedLog(options.logger, options.clock)
    this.#reception = new Reception({ ...options, rarely: this.#rarely })
    const hub: HubState = {
      ...options,
      reception: this.#reception,
      rarely: this.#rarely,
      connections: this.#connections,
      bySession: new Map(),
      namespaceOf: (session) => this.ownerships()?.sessions.namespaceOf(session),
      defect: (error, where) => this.defect(error, where),
    }
    this.#news = new LeaderNews(hub)
    this.#credentials = new CredentialChecks(hub)
    this.#marks = new ShownMarks(hub)
    this.#watches = new WatchRequests(hub, options.watches)
    const answers = new Answers(hub, this.#credentials)
    this.#commands = new SessionCommands(hub, answers, this.#credentials, {
      full: () => this.#pause(),
      statusChange: () => this.#requests.forgetStatus(),
    })
    this.#requests = new NodeRequests(hub, answers, this.#marks, this.#watches)
  }

  get connectionCount(): number {
    return this.#connections.size
  }

  async listen(address: string): Promise<number> {
    this.#listener = await this.#transport.listen(address, (stream) => this.accept(stream))
    return this.#listener.port
  }

  async close(): Promise<void> {
    this.#news.stop()
    for (const connection of this.#connections) connection.close()
    await this.#listener?.close()
  }

  answerWaiting(session: number, id: number, result: Result): void {
    this.#commands.answerWaiting(session, id, result)
  }

  nearQuotas(): NearQuota[] {
    return this.#commands.nearQuotas()
  }

  ledgerEvent(event: LedgerEvent): void {
    this.#watches.moved()
    this.#commands.ledgerEvent(event)
  }

  leaderChanged(isOwn: boolean): void {
    this.#requests.forgetStatus()
    this.#relays.leaderIs(this.#services.leader()?.node ?? 0)
    this.#news.leaderChanged(isOwn)
  }

  announce(next: LeaderHint): number {
    return this.#news.announce(next)
  }

  membersChanged(): void {
    this.#news.membersChanged()
  }

  accessChanged(): void {
    this.#credentials.accessChanged()
  }

  judgeAgain(): void {
    this.#credentials.judgeAgain()
  }

  judgeMarks(): void {
    this.#marks.judge()
  }

  stopServing(): void {
    this.#commands.stopServing()
  }

  /**
   * Sends the buffered responses at the end of a turn of the event loop. If reading from clients was paused and the
   * queue of proposals has space again, resumes reading.
   */
  flush(): void {
    this.#send()
    if (this.#paused && !this.#replica()?.isFull) {
      this.#paused = false
      this.turns.goOn()
      for (const connection of this.#connections) this.worked(connection)
    }
  }

  #send(): void {
    const unsent = this.#unsent
    this.#unsent = []
    for (const connection of unsent) connection.flush()
  }

  /** Stops reading from all clients. Called when the queue of commands that wait for the Raft log is full. */
  #pause(): void {
    if (this.#paused) return
    this.#paused = true
    this.turns.hold()
    for (const each of this.#connections) each.stream.pause()
  }

  // The following methods implement the `ConnectionHost` interface.

  originOf(connection: Connection): ClientProposal['origin'] {
    return this.#commands.originOf(connection)
  }

  command(connection: Connection, proposal: ClientProposal): void {
    this.#commands.command(connection, proposal)
  }

  call(connection: Connection, key: Uint8Array, proposal: ClientProposal): void {
    this.#commands.call(connection, key, proposal)
  }

  read(connection: Connection, id: number, request: ReadRequest): void {
    this.#requests.read(connection, id, request)
  }

  admin(connection: Connection, id: number, request: AdminRequest): void {
    this.#requests.admin(connection, id, request)
  }

  local(connection: Connection, id: number, request: LocalRequest): void {
    this.#requests.local(connection, id, request)
  }

  heard(connection: Connection): void {
    if (connection.session !== 0) this.#services.sessionHeard(connection.session)
  }

  wantsFlush(connection: Connection): void {
    this.#unsent.push(connection)
    if (this.#unsent.length >= limits.unsentConnectionsMax) this.#send()
    if (this.#flushScheduled || this.#replica()?.isInTurn) return
    this.#flushScheduled = true
    this.#clock.endOfTurn(() => {
      this.#flushScheduled = false
      this.flush()
    })
  }

  worked(connection: Connection): void {
    if (!this.#paused) connection.goOn()
  }

  defect(error: unknown, where: string): void {
    this.#services.defect()
    this.#rarely.error(`defect ${where}`, { err: error, where }, 'a defect was caught; the node continues')
  }

  closed(connection: Connection): void {
    this.turns.forget(connection)
    this.unfinished.forget(connection)
    this.#commands.forget(connection)
    this.#reception.certificates.closed(connection)
    this.#connections.delete(connection)
    this.#marks.forget(connection)
    this.#news.forget(connection)
  }

  ownerships(): Ownerships | undefined {
    return this.#replica()?.ledger
  }

  forbade({ who }: Connection, op: OperationName, forbidden: Forbidden): void {
    this.#services.history?.forbade(who, op, forbidden)
  }

  accept(stream: ClientStream): void {
    const max = this.#connectionsMax
    // A client that this node relays to the leader counts twice toward the connection limit, because it uses two file
    // descriptors.
    if (this.#connections.size + this.#relays.count >= max) {
      this.#rarely.warn('full', { remote: stream.remote, max }, 'too many connections')
      encodeRefused(refusals, 0, 'busy', { field: 'connections', max })
      stream.write(refusals.take())
      return stream.close()
    }
    const connection = new Connection(stream, this, this.#clock)
    this.#connections.add(connection)
    if (this.#paused) stream.pause()
  }
}
