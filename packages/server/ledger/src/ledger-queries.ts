import type { CommandRequest, ReadRequest } from '@tranca/protocol'
import type { MemoryLimit } from './capacity/namespaces.ts'
import { type Capacity, capacityOf, type Observed } from './capacity/report.ts'
import { type Sizes, sizesOf } from './capacity/sizes.ts'
import type { MayUse } from './contract.ts'
import type { Core } from './core.ts'
import type { CredentialsView } from './credential/credentials.ts'
import type { HardlocksView } from './hardlock/duties.ts'
import type { HistoryView } from './history/history.ts'
import type { IncidentsView } from './history/incidents.ts'
import { checkIdle } from './job/run.ts'
import { LicenseQueries } from './license/queries.ts'
import { contendedLocks, type LockContention, lockContention } from './lock/contention.ts'
import type { MemberRow } from './member/tables.ts'
import type { AnswerTo } from './operation.ts'
import { reads } from './reads.ts'
import { RecoveryQueries } from './recovery/queries.ts'
import type { Refusal } from './result.ts'
import { NumberQueries } from './sequence/queries.ts'
import { SessionQueries } from './session/queries.ts'
import type { Counts, State } from './state.ts'
import { RefusedRequests } from './stops/refused-requests.ts'
import { RefusedUsers, type RefusedUsersReport } from './stops/refused-users.ts'
import { type Stop, stopsOf } from './stops/stops.ts'

/**
 * The methods of `Ledger` that query its state. They change no row. {@link query} answers the reads of clients, and the
 * member uses the other methods for its own decisions and reports.
 */
export abstract class LedgerQueries {
  readonly sessions: SessionQueries
  readonly licenses: LicenseQueries
  readonly numbers: NumberQueries
  readonly recovery: RecoveryQueries
  readonly #core: Core
  readonly #state: State
  readonly #refused: RefusedRequests
  readonly #refusedUsers: RefusedUsers

  constructor(state: State) {
    this.sessions = new SessionQueries(state)
    this.licenses = new LicenseQueries(state)
    this.numbers = new NumberQueries(state)
    this.recovery = new RecoveryQueries(state)
    this.#core = state.core
    this.#state = state
    this.#refused = new RefusedRequests(state)
    this.#refusedUsers = new RefusedUsers(state)
  }

  /** The number of events that the ledger has emitted so far. */
  get revision(): number {
    return this.#core.revision
  }

  /** The cluster time in ms: the largest time among the log entries applied so far. */
  get timeMs(): number {
    return this.#core.timeMs
  }

  /** The leader's wall clock time in the last log entry that carried one. */
  get wallMs(): number {
    return this.#core.wallMs
  }

  /** The index of the latest Raft log entry that the ledger has applied or is applying. */
  get index(): number {
    return this.#core.index
  }

  /** The Raft term of the last `leader.start`, the command with which each new leader begins. */
  get term(): number {
    return this.#core.term
  }

  /**
   * The id of the cluster's incarnation (its life between two restores). It is '' until the first entry of the first
   * leader.
   */
  get incarnation(): string {
    return this.#core.incarnation
  }

  /** The feature level that all members support. */
  get level(): number {
    return this.#core.level
  }

  /** Answers a read from memory. If the read names no namespace, the session's namespace is used. */
  query<R extends ReadRequest>(
    request: R,
    session?: { readonly namespace: string },
    wallMs = 0,
    mayUse: MayUse = () => true,
  ): AnswerTo<R> {
    const read = reads[request.op] as (
      state: State,
      request: ReadRequest,
      namespace: string,
      wallMs: number,
      mayUse: MayUse,
    ) => AnswerTo<R>
    const namespace = ('namespace' in request && request.namespace) || (session?.namespace ?? '')
    const busy = this.#core.jobs.queue.length > 0 ? checkIdle(this.#state, namespace, request) : undefined
    return busy ?? read(this.#state, request, namespace, Math.max(wallMs, this.#core.wallMs), mayUse)
  }

  /** Returns the number of sessions, locks, counters and other objects, for the status and for metrics. */
  counts(): Counts {
    return this.#state.counts()
  }

  /** Returns a report of how much of the members' memory is used, and by which namespaces. */
  capacity(observed?: Observed): Capacity {
    return capacityOf(this.#state, observed)
  }

  /** An estimate of the memory that all rows of the ledger take. */
  get dataBytes(): number {
    return this.#core.namespaces.dataBytes
  }

  /**
   * Returns the estimated memory use for each kind of data: the total of all namespaces, and the use of each namespace
   * that has at least `minBytes`.
   */
  sizes(minBytes: number): Sizes {
    return sizesOf(this.#core.namespaces, minBytes)
  }

  get memoryLimits(): readonly MemoryLimit[] {
    return this.#core.namespaces.limits
  }

  /**
   * The size of the smallest heap among the members, as a leader last recorded it in the ledger. Undefined if none was
   * recorded.
   */
  get heapBytes(): number | undefined {
    return this.#core.namespaces.budget?.heapBytes
  }

  /**
   * Records a command that the leader has refused. Returns whether the result of {@link stops} (the list of work that
   * is blocked) or of {@link refusedUsers} may have changed.
   */
  noteRefusal(session: number, command: CommandRequest, refusal: Refusal): boolean {
    const isNewUser = this.#refusedUsers.note(session, command, refusal)
    return this.#refused.note(session, command, refusal) || isNewUser
  }

  /**
   * Counts the users of production systems who were refused a license since the cluster last granted a license to any
   * such user. The method changes no stored data.
   */
  refusedUsers(wallMs: number): RefusedUsersReport | undefined {
    return this.#refusedUsers.report(wallMs)
  }

  /** Returns the kinds of work that the cluster refuses until a person intervenes. It changes no stored data. */
  stops(wallMs: number): Stop[] {
    return stopsOf(this.#state, this.#refused.lasting(wallMs), wallMs)
  }

  /** Returns the locks whose oldest holder blocks a waiting request. */
  contendedLocks(): Iterable<LockContention> {
    return contendedLocks(this.#state)
  }

  /** Returns the oldest holder of a lock and the lock's queue, or undefined if the lock has no holder. */
  lockContention(namespace: string, name: string): LockContention | undefined {
    return lockContention(this.#state, namespace, name)
  }

  /** The list of client certificates and tokens with their revocations, against which members check their clients. */
  get credentials(): CredentialsView {
    return this.#state.credentials
  }

  get history(): HistoryView {
    return this.#state.history
  }

  get incidents(): IncidentsView {
    return this.#state.incidents
  }

  /** The stored data about hardlocks (USB or TPM keys), with which members verify each other's hardlocks. */
  get hardlocks(): HardlocksView {
    return this.#state.hardlocks
  }

  /** Returns the members of the cluster with their addresses, sorted by id. */
  members(): MemberRow[] {
    return this.#state.members.list()
  }

  /** The largest id that a member has ever had. */
  get lastMemberId(): number {
    return this.#core.memberId
  }

  /**
   * Returns when a member was removed, or undefined if the member is still in the cluster or never existed. `wallMs` is
   * 0 if the time is not stored.
   */
  removedMember(id: number): { readonly wallMs: number } | undefined {
    return this.#state.members.removed(id)
  }

  /** True if at least one user with the role `admin` can sign in with a password that the cluster stores. */
  get hasAdminUser(): boolean {
    return [...this.#state.users.table.values()].some(({ role }) => role === 'admin')
  }
}
