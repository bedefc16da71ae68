import type { AdminName, CommandName, LocalName, ReadName, ServerEvent } from '@tranca/protocol'
import {
  AbortedError,
  BadAnswerError,
  ClosedError,
  InvalidRequestError,
  OutcomeUnknownError,
  QueueFullError,
  RefusedError,
  TrancaError,
} from '../errors.ts'
import { checkOptions, WATCH } from '../known-options.ts'
import { delayMaxMs } from '../limits.ts'
import {
  type AnyOperation,
  type AnyRequest,
  checkEncodable,
  commandBytes,
  operationNamed,
  type RequestOf,
  type ResultOf,
} from '../operations.ts'
import { type ConnectOptions, type ConnectSettings, resolveConnectOptions, within } from '../options.ts'
import { checkCallOptions } from '../session/call-options.ts'
import type { CallOptions } from '../session/caller.ts'
import { ignoreOutcome, Pending, type Settle } from '../session/requests.ts'
import { traced } from '../session/tracing.ts'
import { askNode, greetNode, type Principal } from '../transport/ask.ts'
import { LeaderSearch } from '../transport/leader-search.ts'
import { hintOf, type LeaderHint, type Link, type NodeAnswer } from '../transport/link.ts'
import { refusalOfOldMember } from '../transport/old-member.ts'
import { Watch, type WatchHost, type WatchOptions, watchRequest } from './watch.ts'

export interface AdminOptions extends ConnectOptions {
  /** The time limit for each request to the leader that does not pass its own `deadlineMs`. Default: 10 s. */
  readonly deadlineMs?: number
  /** The idle time after which the connection to the leader is checked with a ping. Default: 10 s. */
  readonly keepAliveMs?: number
  /**
   * Called when a node rejects the client's credentials while no leader is connected. If `detail.isFinal` is true, the
   * credentials have been revoked.
   */
  readonly onDenied?: (refusal: RefusedError) => void
}

/** The result of asking one node for its status: either the status, or the error of the request. */
export type NodeReport =
  | { readonly address: string; readonly ok: true; readonly status: NodeStatus }
  | { readonly address: string; readonly ok: false; readonly error: TrancaError }
export type NodeStatus = ResultOf<'status'>['status']
export type NodeHealth = ResultOf<'health'>['health']

/** The names of the operations that `Admin.request` can send. None of them needs a session. */
export type AdminOperationName = Exclude<
  AdminName | ReadName | LocalName | 'session.begin',
  'hello' | 'watch.start' | 'watch.stop' | 'backup.read' | 'node.alarms' | 'node.password' | 'mark.show'
>

const MARKS_MAX = 32

const withoutSession: ReadonlySet<string> = new Set(['session.begin'])

/**
 * Identifies a detached session (a session that is not bound to a connection), and holds the options for one command in
 * that session.
 */
export interface DetachedSession {
  readonly session: number
  /** The session's key: the 16 random bytes that were passed to `session.begin` to open the session. */
  readonly key: Uint8Array
  /**
   * The idempotency key of the command: 16 random bytes. A command that is sent again with the same bytes is executed
   * only once.
   */
  readonly request?: Uint8Array | undefined
  /**
   * The lease time of the command's owner. If the owner sends no command for this long, it loses everything that it
   * holds. Default: the owner keeps its current lease time, if it has one.
   */
  readonly leaseMs?: number | undefined
  /**
   * Called before the response arrives if the cluster had already executed the command. The response is then a copy of
   * the first response.
   */
  readonly onRepeated?: () => void
}

/**
 * A client that reads and manages a cluster without a session. It handles reads, members, leadership and watches.
 *
 * After a broken connection, a read is sent again, but an administrative command is not. If the connection breaks
 * before the response to such a command, the call fails with OutcomeUnknownError. The cluster's status then shows
 * whether the command was executed.
 */
export class Admin {
  readonly #settings: ConnectSettings
  readonly #deadlineMs: number
  readonly #search: LeaderSearch
  readonly #outstanding = new Map<number, Pending>()
  readonly #watches = new Set<Watch>()
  /**
   * The running watches, keyed by the number that the leader assigned to each. These numbers are valid only on the
   * current connection to the leader.
   */
  readonly #watchNumbers = new Map<number, Watch>()
  readonly #host: WatchHost
  /**
   * The latest marks (signed records of the cluster's progress) that a gateway has received from its callers. A leader
   * must get these marks before the callers' requests. So the marks are sent again to each new leader, ahead of the
   * pending requests.
   */
  #marks: readonly Uint8Array[] = []
  #lastId = 0
  #link: Link | undefined
  /**
   * The connection to a node that is no longer the leader, and that node's hint about the new leader. The connection is
   * closed once the node has answered the administrative commands already sent, which no other node can answer.
   */
  #deposed: { readonly link: Link; readonly hint: LeaderHint | undefined } | undefined
  #closed: ClosedError | undefined

  constructor(options: AdminOptions) {
    this.#settings = resolveConnectOptions(options)
    this.#deadlineMs = within('deadlineMs', options.deadlineMs ?? 10_000, 0, delayMaxMs)
    const keepAliveMs = within('keepAliveMs', options.keepAliveMs ?? 10_000, 1, delayMaxMs)
    this.#host = {
      bufferMax: this.#settings.limits.watchBufferMax,
      startWatch: (watch, request) => this.#startWatch(watch, request),
      stopWatch: (watch) => this.#stopWatch(watch),
    }
    this.#search = new LeaderSearch(
      {
        onLeader: (link) => this.#onLeader(link),
        onLeaderGone: (error) => this.#onLeaderGone(error),
        onAnswer: (link, answer) => this.#onAnswer(link, answer),
        onEvent: (event) => this.#onEvent(event),
        onDenied: (refusal) => {
          if (refusal.detail.isFinal === true) this.#failAll(refusal)
          options.onDenied?.(refusal)
        },
        operationOf: (id) => this.#outstanding.get(id)?.operation,
        isWaiting: () => this.#outstanding.size > 0,
        isBound: () => this.#hasAdminCommandInFlight(),
      },
      { ...this.#settings, keepAliveMs },
    )
    this.#search.start()
  }

  /** The node id and address of the last known leader. */
  get leader(): LeaderHint | undefined {
    return this.#search.leaderHint
  }

  /**
   * Sends a request to the leader.
   *
   * @throws RefusedError, InvalidRequestError, DeadlineError, AbortedError, OutcomeUnknownError
   */
  request<N extends AdminOperationName>(
    request: RequestOf<N>,
    options: CallOptions = {},
  ): Promise<ResultOf<N>> {
    const operation = operationNamed(request.op)
    if (operation?.kind === 'command' && !withoutSession.has(request.op)) {
      return Promise.reject(new InvalidRequestError(request.op, 'it needs a session'))
    }
    return this.#ask(request as unknown as AnyRequest, operation, options)
  }

  /**
   * Sends a command in a detached session: a session that was opened with `session.begin` and is not bound to a
   * connection. After a broken connection the command is sent again. So pass an idempotency key in `to.request`, unless
   * the command may be executed twice.
   *
   * @throws RefusedError, InvalidRequestError, DeadlineError, AbortedError
   */
  call<N extends CommandName>(
    to: DetachedSession,
    command: RequestOf<N>,
    options: CallOptions = {},
  ): Promise<ResultOf<N>> {
    const { session, key, request, leaseMs } = to
    let bytes: Uint8Array
    try {
      bytes = commandBytes(command as unknown as AnyRequest)
    } catch (error) {
      return Promise.reject(error)
    }
    const call = { op: 'session.call', session, key, request, command: bytes, leaseMs } as const
    return this.#ask<ResultOf<N>>(call, operationNamed(command.op), options, to.onRepeated)
  }

  /**
   * @internal The last mark (signed record of the cluster's progress) that this process received from the cluster. The
   *   gateway uses it.
   */
  get mark(): Uint8Array | undefined {
    return this.#settings.lastMark?.bytes
  }

  /**
   * @internal Sends a mark (signed record of the cluster's progress) to the leader, ahead of all later requests. The
   *   gateway uses this to forward the marks of its callers.
   */
  showMark(mark: Uint8Array): void {
    this.#marks = [...this.#marks.slice(1 - MARKS_MAX), mark]
    this.#link?.showMark(mark)
  }

  /**
   * Sends a request to the leader as soon as one is connected, and returns the result.
   *
   * @param operation the operation whose schema is used to decode the response
   */
  #ask<T>(
    request: AnyRequest,
    operation: AnyOperation | undefined,
    options: CallOptions,
    onRepeated?: () => void,
  ): Promise<T> {
    const { signal, deadlineMs = this.#deadlineMs } = options
    const { outstandingMax } = this.#settings.limits
    const op = operation?.name ?? request.op
    if (this.#closed !== undefined) return Promise.reject(this.#closed)
    const trouble = checkCallOptions(op, options) ?? refusalOfOldMember(this.#search.leader, op)
    if (trouble !== undefined) return Promise.reject(trouble)
    if (signal?.aborted) return Promise.reject(new AbortedError(op, signal.reason))
    if (this.#outstanding.size >= outstandingMax)
      return Promise.reject(new QueueFullError(op, outstandingMax))
    return new Promise<T>((resolve, reject) => {
      const settle: Settle = { resolve: resolve as Settle['resolve'], reject }
      const pending = this.#add(request, traced(this.#settings.tracer, op, settle), operation)
      if (pending !== undefined) pending.onRepeated = onRepeated
      pending?.watch({ signal, deadlineMs }, this.#settings.clock, this.#onGiveUp, this.#describe)
    })
  }

  /** Sends a request to one node, which need not be the leader, and may be of any release. */
  ask<N extends 'status' | 'health' | 'node.examine' | 'node.certificates' | 'node.alarms' | 'node.password'>(
    address: string,
    op: N | RequestOf<N>,
    options: CallOptions = {},
  ): Promise<ResultOf<N>> {
    const { deadlineMs = this.#nodeTimeoutMs } = options
    const request = (typeof op === 'string' ? { op } : op) as RequestOf<N>
    return askNode(this.#settings, address, request, { ...options, deadlineMs })
  }

  /**
   * Returns the name and role under which the nodes have authenticated this client. All configured addresses are asked,
   * and the first answer is used.
   *
   * @throws RefusedError `denied` if the nodes do not accept the credentials
   * @throws ConnectionError, DeadlineError if no node answers
   */
  async principal(options: CallOptions = {}): Promise<Principal> {
    const { addresses } = this.#settings
    const { deadlineMs = this.#nodeTimeoutMs } = options
    const asked = addresses.map((address) => greetNode(this.#settings, address, { ...options, deadlineMs }))
    try {
      return await Promise.any(asked)
    } catch (error) {
      const { errors } = error as AggregateError
      throw errors.map((one: Error) => one.cause).find((cause) => cause instanceof RefusedError) ?? errors[0]
    }
  }

  /**
   * Downloads a backup from one node, which need not be the leader. The chunks, joined in order, are the backup file.
   * The caller must verify that file.
   */
  async *backup(address: string, options: CallOptions = {}): AsyncGenerator<Uint8Array> {
    const deadlineMs = options.deadlineMs ?? this.#deadlineMs
    let backup = ''
    for (let piece = 0; ; piece++) {
      const request = { op: 'backup.read', backup, piece } as const
      const answer = await askNode(this.#settings, address, request, { ...options, deadlineMs })
      yield answer.bytes
      if (answer.isLast) return
      backup = answer.backup
    }
  }

  /**
   * Returns the status of every known node: the nodes at the configured addresses, and all members that those nodes
   * report.
   */
  async statusOfAll(options: CallOptions = {}): Promise<NodeReport[]> {
    const reports = new Map<string, NodeReport>()
    let addresses: readonly string[] = this.#settings.addresses
    while (addresses.length > 0) {
      const found = await Promise.all(addresses.map((address) => this.#report(address, options)))
      for (const report of found) reports.set(report.address, report)
      addresses = unqueriedAddresses(reports)
    }
    return distinct([...reports.values()])
  }

  /**
   * Starts a watch of the cluster's events. The watch delivers all events from the moment when {@link Watch.started}
   * resolves, or from `fromRevision` if that option is given.
   *
   * @throws InvalidRequestError for options that the protocol does not allow
   */
  watch(options: WatchOptions): Watch {
    checkOptions('watch', options, WATCH)
    if (this.#closed !== undefined) throw this.#closed
    const trouble =
      checkCallOptions('watch.start', options) ?? refusalOfOldMember(this.#search.leader, 'watch.start')
    if (trouble !== undefined) throw trouble
    checkEncodable(watchRequest(options, options.fromRevision))
    return new Watch(this.#host, options)
  }

  async close(): Promise<void> {
    if (this.#closed !== undefined) return
    const error = new ClosedError('the admin connection was closed')
    this.#closed = error
    for (const watch of [...this.#watches]) watch.close()
    this.#search.close(true)
    const waiting = [...this.#outstanding.values()]
    this.#outstanding.clear()
    for (const pending of waiting) pending.reject(error)
  }

  /**
   * The default time limit for a request to one single node. It is short, so that a hung node does not delay a query of
   * all nodes. It grows with the general `deadlineMs`, which users raise for a busy cluster.
   */
  get #nodeTimeoutMs(): number {
    return Math.max(this.#settings.limits.dialTimeoutMs * 2, this.#deadlineMs / 5)
  }

  async #report(address: string, options: CallOptions): Promise<NodeReport> {
    try {
      const { status } = await this.ask(address, 'status', options)
      return { address, ok: true, status }
    } catch (error) {
      if (!(error instanceof TrancaError)) throw error
      return { address, ok: false, error }
    }
  }

  readonly #describe = (): string => (this.#link === undefined ? this.#search.describe() : '')

  #add(
    request: AnyRequest,
    settle: Settle,
    operation: AnyOperation | undefined = operationNamed(request.op),
  ): Pending | undefined {
    if (operation === undefined) {
      settle.reject(new InvalidRequestError(request.op, 'there is no such operation'))
      return undefined
    }
    const pending = new Pending(++this.#lastId, operation, request, settle, undefined)
    try {
      if (this.#link === undefined) checkEncodable(request)
      else this.#send(this.#link, pending)
    } catch (error) {
      pending.reject(error as Error)
      return undefined
    }
    this.#outstanding.set(pending.id, pending)
    return pending
  }

  #send(link: Link, pending: Pending): void {
    pending.sentMs = link.send(pending.id, [], pending.request)
    this.#search.touch(pending.sentMs)
  }

  readonly #onGiveUp = (pending: Pending, error: Error): void => {
    this.#outstanding.delete(pending.id)
    pending.reject(error)
    this.#maybeLeaveDeposedLeader()
  }

  /**
   * Fails all pending requests and watches with the refusal. The search for a leader continues, because the certificate
   * files may be replaced with valid ones, and the members may be upgraded.
   */
  #failAll(refusal: RefusedError): void {
    for (const pending of [...this.#outstanding.values()]) this.#onGiveUp(pending, refusal)
    for (const watch of [...this.#watches]) watch.fail(refusal)
  }

  #maybeLeaveDeposedLeader(): void {
    const deposed = this.#deposed
    if (deposed === undefined || this.#hasAdminCommandInFlight()) return
    this.#deposed = undefined
    this.#search.depose(deposed.link, deposed.hint)
  }

  /**
   * Returns true while an administrative command has been sent and has no response. The client must then stay on this
   * connection, because such a command is never sent again to another node.
   */
  #hasAdminCommandInFlight(): boolean {
    for (const { operation, sentMs } of this.#outstanding.values()) {
      if (operation.kind === 'admin' && sentMs >= 0) return true
    }
    return false
  }

  #onLeader(link: Link): void {
    const refusal = refusalOfOldMember(link, 'hello')
    if (refusal !== undefined) return this.#failAll(refusal)
    this.#link = link
    for (const mark of this.#marks) link.showMark(mark)
    const waiting = [...this.#outstanding.values()]
    // Restart the watches before the pending requests are sent. Otherwise a program that starts a watch and then reads
    // could miss a change that happens between the read and the start of the watch.
    for (const watch of this.#watches) watch.start()
    for (const pending of waiting) {
      try {
        this.#send(link, pending)
      } catch (error) {
        this.#onGiveUp(pending, error as Error)
      }
    }
  }

  #onLeaderGone(error: Error): void {
    this.#link = undefined
    this.#deposed = undefined
    this.#watchNumbers.clear()
    for (const pending of [...this.#outstanding.values()]) {
      // Pending `watch.start` and `watch.stop` requests are dropped instead of sent again. The next leader may assign
      // the number of a stopped watch to a different watch.
      const { name } = pending.operation
      if (name === 'watch.start' || name === 'watch.stop') this.#outstanding.delete(pending.id)
      else if (pending.operation.kind === 'admin' && pending.sentMs >= 0) {
        this.#onGiveUp(pending, new OutcomeUnknownError(pending.request.op, error))
      } else pending.sentMs = -1
    }
  }

  #onAnswer(link: Link, answer: NodeAnswer): void {
    const pending = this.#outstanding.get(answer.id)
    if (pending === undefined) return
    if (answer.kind === 'refused') {
      const { cause, detail } = answer
      if (cause === 'notLeader' || cause === 'noLeader' || cause === 'draining' || cause === 'uncertain') {
        this.#deposed = { link, hint: hintOf(detail.leader) }
        if (cause === 'uncertain' && pending.operation.kind === 'admin') {
          this.#onGiveUp(
            pending,
            new OutcomeUnknownError(pending.request.op, new RefusedError(pending.request.op, cause, detail)),
          )
          return
        }
        // The node is no longer the leader. Mark the request as unsent, so that it is sent to the next leader. An
        // administrative command reaches this line only if it was not executed.
        pending.sentMs = -1
        this.#maybeLeaveDeposedLeader()
        return
      }
    }
    this.#search.settle()
    this.#outstanding.delete(answer.id)
    if (answer.kind === 'ok') pending.resolve(answer.value)
    else if (answer.kind === 'refused') {
      pending.reject(new RefusedError(pending.operation.name, answer.cause, answer.detail))
    } else pending.reject(new BadAnswerError(pending.operation.name, answer.detail))
    this.#maybeLeaveDeposedLeader()
  }

  #onEvent(event: ServerEvent): void {
    if (event.event === 'repeated') this.#outstanding.get(event.request)?.onRepeated?.()
    if (event.event === 'watch') this.#watchNumbers.get(event.watch)?.onChange(event.change)
    else if (event.event === 'watchProgress') this.#watchNumbers.get(event.watch)?.onProgress(event.revision)
    else if (event.event === 'watchLost') {
      const watch = this.#watchNumbers.get(event.watch)
      this.#watchNumbers.delete(event.watch)
      watch?.onLost(event)
    }
  }

  #startWatch(watch: Watch, request: RequestOf<'watch.start'>): void {
    this.#watches.add(watch)
    if (this.#link === undefined) return
    this.#add(request, {
      resolve: (value) => {
        const { watch: number, revision } = value as ResultOf<'watch.start'>
        this.#watchNumbers.set(number, watch)
        // If the watch was closed while its start request was in flight, stop it at the leader too.
        if (!this.#watches.has(watch)) this.#stopWatch(watch)
        else watch.onStarted(revision)
      },
      reject: (error) => {
        if (error instanceof RefusedError && error.code === 'compacted') {
          watch.onLost({ reason: 'compacted', oldest: error.detail.oldest as number | undefined })
        } else if (!(error instanceof ClosedError)) watch.fail(error)
      },
    })
  }

  /**
   * Stops a watch at the leader and removes it from the set of active watches. This is also used to pause a watch: the
   * watch is added again when it restarts.
   */
  #stopWatch(watch: Watch): void {
    this.#watches.delete(watch)
    for (const [number, one] of this.#watchNumbers) {
      if (one !== watch) continue
      this.#watchNumbers.delete(number)
      if (this.#link !== undefined) this.#add({ op: 'watch.stop', watch: number }, ignoreOutcome)
    }
  }

  /** Calls {@link close} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}

function unqueriedAddresses(reports: ReadonlyMap<string, NodeReport>): string[] {
  const found = new Set<string>()
  const answered = new Set<number>()
  for (const report of reports.values()) if (report.ok) answered.add(report.status.node)
  for (const report of reports.values()) {
    if (!report.ok) continue
    for (const member of report.status.members) {
      if (member.client !== '' && !answered.has(member.id) && !reports.has(member.client))
        found.add(member.client)
    }
  }
  return [...found]
}

/**
 * Removes duplicate status reports of the same node. Duplicates occur because several addresses may lead to one node.
 */
function distinct(reports: readonly NodeReport[]): NodeReport[] {
  const seen = new Set<number>()
  return reports.filter((report) => {
    if (!report.ok) return true
    if (seen.has(report.status.node)) return false
    seen.add(report.status.node)
    return true
  })
}
