import { isIP } from 'node:net'
import type { Result } from '@tranca/ledger'
import {
  expect,
  expecting,
  fitted,
  formatActor,
  isRefusalKind,
  type Note,
  NoteQueue,
  parseActor,
} from '@tranca/messages'
import { type AdminRequest, type DutyRequest, decodeOperation, type RequestOf } from '@tranca/protocol'
import { randomHex } from '../environment/environment.ts'
import { PROBE_NAME } from '../environment/probe-endpoint.ts'
import { DONE, refuse } from '../members/outcomes.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import { dutyBytes } from '../replica/duty-bytes.ts'
import type { Forbidden } from '../security/forbidden.ts'
import { type Arrival, GATEWAY } from '../security/refused-clients.ts'
import { RefusalThrottle } from './refusal-throttle.ts'

/** The identity of the client connection that reports an event for the history (audit trail). */
export interface Reporter {
  readonly who: string
  /**
   * The name and address of the administrator whose credentials the reporting HTTP gateway uses. Undefined if no
   * administrator vouches for the client, for example when the gateway uses a member's certificate.
   */
  readonly via: string | undefined
}

type Batch = RequestOf<'history.noted'>

const NOTES_MAX = 64
const RESEND_MS = 2_000
const WAITING_MAX = 1_000

/**
 * Writes notes (events that this member has observed, such as refused connections) to the history (audit trail). The
 * member sends one batch of notes to the current leader, and resends it until the batch appears among the Raft entries
 * that the member applies.
 */
export class HistoryNotes implements Part {
  readonly messages = new Map([[FrameKind.notes, (_: number, bytes: Buffer) => this.#receiveBatch(bytes)]])
  readonly #context: NodeContext
  readonly #peers: Pick<PeerHub, 'send'>
  readonly #queue = new NoteQueue()
  readonly #throttle = new RefusalThrottle((note) => this.#queue.add(note))
  #batch: Batch | undefined
  #offeredMs = Number.NEGATIVE_INFINITY
  /**
   * The callbacks of the requests that wait until the batch in flight has been written to the history (audit trail).
   * Requests whose events are still queued wait in `#waitingForQueue` instead.
   */
  #waitingForBatch: ((result: Result) => void)[] = []
  #waitingForQueue: ((result: Result) => void)[] = []

  constructor(context: NodeContext, peers: Pick<PeerHub, 'send'>) {
    this.#context = context
    this.#peers = peers
  }

  /**
   * Handles a `history.note` request, by which a client such as the HTTP gateway reports an event for the history
   * (audit trail). The response waits until the event is stored, unless the event is a refusal.
   */
  async take(request: RequestOf<'history.note'>, reporter: Reporter): Promise<Result> {
    const { kind, name, value, reason, who, from, count, ageMs } = request
    if (from !== '' && isIP(from) === 0) {
      return refuse('invalid', { field: 'from', value: from, ...expecting(expect('ipAddress')) })
    }
    if (this.#waitingForQueue.length >= WAITING_MAX)
      return refuse('busy', { field: 'notes', max: WAITING_MAX })
    const by = from === '' ? reporter.who : formatActor({ who, program: GATEWAY, from, via: reporter.via })
    this.#add({ kind, name, by, value, reason, count, firstMs: this.#nowMs - ageMs })
    if (isRefusalKind(kind)) return DONE
    return new Promise((resolve) => {
      this.#waitingForQueue.push(resolve)
      this.#offer()
    })
  }

  /**
   * Records in the history (audit trail) that a client's `hello` (handshake) was refused for missing or invalid
   * credentials.
   */
  refused({ certified = '', client, remote }: Arrival, reason: string): void {
    // Leave two harmless refusals out of the audit trail: a browser that has not signed in yet, and a member's health
    // probe, unless that probe presented a wrong token.
    if (
      (client === GATEWAY && reason === 'noCredentials') ||
      (client === PROBE_NAME && reason !== 'badToken')
    )
      return
    const by = formatActor({ who: '', program: client, from: withoutPort(remote) })
    this.#add({ kind: 'connection.refused', name: fitted(certified, 160), by, reason })
  }

  /**
   * Records in the history (audit trail) that a request was refused because the client's role or rights do not allow
   * it.
   */
  forbade(who: string, op: string, forbidden: Forbidden): void {
    const { from, via, ...actor } = parseActor(who)
    // Describe the refused client for the audit trail, without the ports of its addresses. `from` may already be a
    // plain IP address (an HTTP gateway reports it that way), and then stays unchanged.
    const by = formatActor({
      ...actor,
      from: isIP(from) === 0 ? withoutPort(from) : from,
      via: via && withoutPort(via),
    })
    this.#add({ kind: 'request.refused', name: op, by, ...missingPermissionOf(forbidden) })
  }

  backupRead(by: string): void {
    this.#add({ kind: 'backup.read', name: this.#context.name, by })
    this.#offer()
  }

  /**
   * Runs an administrator's request, and records two kinds of successful request in the history (audit trail):
   * borrowing more license units from the central cluster, and asking the vendor for a license. The ledger cannot
   * record these itself, because its commands do not name the administrator.
   */
  async around(request: AdminRequest, by: string, run: () => Promise<Result>): Promise<Result> {
    const { op } = request
    const unitsBefore = op === 'site.lend' ? this.#lentUnits() : 0
    const result = await run()
    if (!result.ok) return result
    if (op === 'site.lend' && this.#lentUnits() > unitsBefore) {
      this.#add({ kind: 'site.lent', by, value: String(this.#lentUnits() - unitsBefore) })
    }
    if (
      op === 'activation.request' ||
      op === 'activation.emergency' ||
      (op === 'activation.refresh' && !request.dryRun)
    ) {
      this.#add({ kind: 'license.requested', by, value: op.slice('activation.'.length) })
    }
    this.#offer()
    return result
  }

  tick(): void {
    this.#throttle.tick(this.#nowMs)
    this.#offer()
  }

  leadershipChanged(): void {
    this.#offeredMs = Number.NEGATIVE_INFINITY
  }

  applied(command: DutyRequest): void {
    if (command.op !== 'history.noted' || command.batch !== this.#batch?.batch) return
    this.#batch = undefined
    for (const resolve of this.#waitingForBatch.splice(0)) resolve(DONE)
    if (this.#waitingForQueue.length > 0) this.#context.environment.clock.endOfTurn(() => this.#offer())
  }

  stop(): void {
    for (const resolve of [...this.#waitingForBatch.splice(0), ...this.#waitingForQueue.splice(0)])
      resolve(refuse('uncertain'))
  }

  get #nowMs(): number {
    return this.#context.environment.clock.nowMs()
  }

  /**
   * Counts the license units that the central cluster has lent to this site (a branch's cluster), without the returned
   * ones. A loan is renewed many times before it ends, so only a rise of this count is worth a line in the history
   * (audit trail).
   */
  #lentUnits(): number {
    const found = this.#context.ledger().query({ op: 'site.units' })
    return found.ok ? found.value.units.filter(({ returned }) => !returned).length : 0
  }

  #add(given: Pick<Note, 'kind' | 'by'> & Partial<Note>): void {
    const note = { name: '', value: '', reason: '', count: 1, firstMs: this.#nowMs, ...given }
    if (isRefusalKind(note.kind)) this.#throttle.add(note, this.#nowMs)
    else this.#queue.add(note)
  }

  #offer(): void {
    if (this.#batch === undefined && this.#queue.size === 0) return
    const { config, replica } = this.#context
    const leader = replica()?.leadership.leader ?? 0
    if (leader === 0) return
    this.#batch ??= this.#nextBatch()
    if (this.#nowMs - this.#offeredMs < RESEND_MS) return
    const isOffered =
      leader === config.id
        ? this.#propose(this.#batch)
        : this.#peers.send(leader, FrameKind.notes, [[dutyBytes(this.#batch)]])
    if (isOffered) this.#offeredMs = this.#nowMs
  }

  #nextBatch(): Batch {
    const notes = this.#queue.take(NOTES_MAX).map(({ firstMs, ...note }) => {
      return { ...note, ageMs: Math.min(Math.round(this.#nowMs - firstMs), Number.MAX_SAFE_INTEGER) }
    })
    if (this.#queue.size === 0) this.#waitingForBatch = this.#waitingForQueue.splice(0)
    this.#offeredMs = Number.NEGATIVE_INFINITY
    return { op: 'history.noted', batch: randomHex(this.#context.environment, 8), notes }
  }

  #propose(batch: Batch): boolean {
    const replica = this.#context.replica()
    return replica?.isServing === true && !replica.isFull && replica.proposeDuty(batch)
  }

  /**
   * Proposes a batch of events for the history (audit trail) that another member has forwarded to this leader.
   *
   * @throws if the bytes are not such a batch
   */
  #receiveBatch(bytes: Buffer): void {
    const { operation } = decodeOperation(bytes)
    if (operation.op !== 'history.noted')
      throw new RangeError(`${operation.op} in place of notes for the history`)
    this.#propose(operation)
  }
}

/**
 * Removes the port from a client's address. Each connection attempt comes from another port, and would otherwise get a
 * separate line in the history (audit trail).
 */
function withoutPort(remote: string): string {
  return remote.replace(/:\d+$/, '').replace(/^::ffff:/, '')
}

function missingPermissionOf(forbidden: Forbidden): Pick<Note, 'reason' | 'value'> {
  if ('needs' in forbidden) return { reason: 'role', value: forbidden.needs }
  if ('name' in forbidden) return { reason: 'name', value: fitted(forbidden.name, 160) }
  return { reason: 'namespace', value: fitted(forbidden.namespace || '*', 160) }
}
