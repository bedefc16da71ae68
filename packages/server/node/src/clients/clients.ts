import type { CredentialsView, Ledger, LedgerEvent, Result } from '@tranca/ledger'
import type { DutyRequest } from '@tranca/protocol'
import type { Sentence } from '@tranca/tool/sentences'
import { listenAddresses } from '../config/load.ts'
import { isVirtual } from '../config/virtual-address.ts'
import { connectionsMax } from '../environment/descriptors.ts'
import type { Stream } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import type { NodeContext } from '../parts/context.ts'
import type { ListenWithRetry, Part } from '../parts/part.ts'
import type { FrameKind } from '../peers/frames.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import { receiveRelay } from '../relay/relayed-stream.ts'
import { Relays } from '../relay/relays.ts'
import type { Leadership, Replica } from '../replica/replica.ts'
import type { Security } from '../security/security.ts'
import { say } from '../texts/reports.ts'
import { ClientHub } from './client-hub.ts'
import type { ClientServices } from './client-services.ts'
import type { NearQuota } from './session-quota.ts'
import { WatchHub } from './watch-hub.ts'

type Others = Omit<
  ClientServices,
  | 'leader'
  | 'term'
  | 'isVirtual'
  | 'memberAddresses'
  | 'readsServed'
  | 'helloDenied'
  | 'defect'
  | 'ownCertificates'
  | 'ownPassword'
>

/**
 * The part of a node that serves clients. It listens for their connections, and notifies them of leader changes, member
 * changes and ledger events.
 */
export class Clients implements Part {
  readonly #context: NodeContext
  readonly #hub: ClientHub
  readonly #watches: WatchHub<LedgerEvent>
  readonly #relays: Relays
  readonly #isMutual: boolean
  /** The version of the cluster's credential list against which the open connections were last checked. */
  #checkedCredentials: { readonly credentials: CredentialsView; readonly version: number } | undefined
  #port = 0

  /** @param others the functions that other parts of the node provide for serving clients */
  constructor(context: NodeContext, security: Security, peers: Pick<PeerHub, 'openStream'>, others: Others) {
    this.#context = context
    const { config, environment, ledger, logger, members, metrics, replica } = context
    const reads = metrics.counter('tranca_reads_total', 'Linearizable reads answered')
    const hellosDenied = metrics.counter('tranca_hellos_denied_total', 'Connections without good credentials')
    const defects = metrics.counter(
      'tranca_defects_total',
      'Requests or connections that a defect of this node ended',
    )
    this.#watches = new WatchHub(ledger().revision)
    const { isMutual } = security
    this.#isMutual = isMutual
    this.#relays = new Relays({ peers, clock: environment.clock, isMutual })
    this.#hub = new ClientHub({
      relays: this.#relays,
      replica,
      watches: this.#watches,
      clock: environment.clock,
      transport: security.clientTransport,
      access: security.access,
      logger,
      connectionsMax: connectionsMax(),
      services: {
        ...others,
        leader: () => members.leader(replica()),
        term: () => {
          const term = replica()?.leadership.term
          return term === undefined ? undefined : { term, incarnation: ledger().incarnation }
        },
        isVirtual: (local) => isVirtual(config.virtualAddress, local),
        memberAddresses: () => members.clientAddresses(),
        ownCertificates: () => security.ownCertificates(),
        ownPassword: (name) => ledger().query({ op: 'user.password', name }),
        readsServed: (count) => reads.inc(count),
        helloDenied: () => hellosDenied.inc(),
        defect: () => defects.inc(),
      },
    })
    metrics.gauge('tranca_connections', 'Client connections of this node', () => this.#hub.connectionCount)
    const relayed = 'Clients that reach this node and not the leader: it relays them'
    metrics.gauge('tranca_relayed_connections', relayed, () => this.#relays.count)
    const requests = () => this.#relays.requests
    metrics.total('tranca_relayed_requests_total', 'Requests of relayed clients', requests)
    metrics.gauge('tranca_watches', 'Watches served by this node', () => this.#watches.watchCount)
  }

  /** The port on which this node listens for clients, or 0 before it listens. */
  get port(): number {
    return this.#port
  }

  /** Returns the credentials that have nearly reached their limit of sessions or of lock leases at this leader. */
  nearQuotas(): NearQuota[] {
    return this.#hub.nearQuotas()
  }

  /** Logs a caught error that indicates a bug, and counts the error in the metrics. */
  defect(error: unknown, where: string): void {
    this.#hub.defect(error, where)
  }

  /**
   * Accepts a client connection that another member relays to this member. Returns the handler for the frames that
   * arrive on the relay stream.
   */
  relayed(from: number, stream: Stream): (kind: FrameKind, body: Buffer) => void {
    return receiveRelay(from, stream, this.#isMutual, (client) => this.#hub.accept(client))
  }

  /**
   * Notifies the clients that member `to` is about to become the leader. Returns the time in ms that the clients need
   * to connect to that member, or 0 if no client was notified.
   */
  announce(to: number): number {
    const member = this.#context.members.find(to)
    const notified = member ? this.#hub.announce({ node: to, address: member.client, name: member.name }) : 0
    return notified === 0
      ? 0
      : Math.min(limits.noticeMsMin + notified * limits.noticeClientMs, limits.noticeMsMax)
  }

  async listen(patiently: ListenWithRetry): Promise<void> {
    const { client } = listenAddresses(this.#context.config)
    this.#port = await patiently(client, () => this.#hub.listen(client))
  }

  takesPart({ ledger }: Replica): void {
    // Start the event buffer of the watches at the ledger's current revision. The events from the founding of a cluster
    // belong to no log entry, and not every member has seen them.
    this.#watches.reset(ledger.revision)
  }

  installed(ledger: Ledger): void {
    this.#watches.reset(ledger.revision)
  }

  leadershipChanged(now: Leadership, before: Leadership): void {
    if (before.role === 'leader' && now.role !== 'leader') this.#hub.stopServing()
    if (now.leader !== before.leader) this.#hub.leaderChanged(before.role === 'leader')
  }

  applied({ op }: DutyRequest): void {
    // The command `cluster.setBack` records that the cluster has lost committed entries, and makes the ledger's
    // revision (its event counter) jump. After a jump, reset the watches (event subscriptions) to the new revision.
    const { revision } = this.#context.ledger()
    if (op === 'cluster.setBack' && revision !== this.#watches.latest) this.#watches.reset(revision)
  }

  serving(): void {
    this.#hub.judgeMarks()
    this.#hub.leaderChanged(true)
  }

  membersChanged(): void {
    this.#hub.membersChanged()
  }

  reloaded(): void {
    this.#hub.accessChanged()
  }

  event(event: LedgerEvent): void {
    this.#hub.ledgerEvent(event)
    this.#watches.publish(event)
  }

  answered(session: number, id: number, result: Result): void {
    this.#hub.answerWaiting(session, id, result)
  }

  turnEnded(): void {
    const { credentials } = this.#context.ledger()
    const judged = this.#checkedCredentials
    if (credentials !== judged?.credentials || credentials.version !== judged.version) {
      this.#checkedCredentials = { credentials, version: credentials.version }
      this.#hub.judgeAgain()
    }
    this.#hub.flush()
  }

  /**
   * Returns a warning while this node relays clients to the leader. Relayed clients are served more slowly, and an
   * administrator should check the network between them and the leader.
   */
  warnings(): Sentence[] {
    const { count } = this.#relays
    if (count === 0) return []
    return [count === 1 ? say('relaysOne') : say('relays', { count })]
  }

  status(): object {
    return { connections: this.#hub.connectionCount }
  }

  stop(): Promise<void> {
    return this.#hub.close()
  }
}
