import type { Succession } from '@tranca/license-key/internal'
import type { CommandRequest, ReadRequest, RequestOf, ResultOf } from '@tranca/protocol'
import type { ActivationRow } from './activation/activation.ts'
import type { MemoryLimit } from './capacity/namespaces.ts'
import { type Capacity, capacityOf, type Observed } from './capacity/report.ts'
import { type Sizes, sizesOf } from './capacity/sizes.ts'
import type { MayUse } from './contract.ts'
import type { Core, Loss } from './core.ts'
import type { CredentialsView } from './credential/credentials.ts'
import { type DatabaseView, troubledDatabases } from './database/reads.ts'
import type { HardlocksView } from './hardlock/duties.ts'
import type { HistoryView } from './history/history.ts'
import type { IncidentsView } from './history/incidents.ts'
import { checkIdle } from './job/run.ts'
import { shortNamespaces } from './license/blocked.ts'
import { type HourlyUse, hourlyUse } from './license/hourly-use.ts'
import type { KeyFile } from './license/key-record.ts'
import { type MetricConflict, metricConflicts } from './license/metric-reports.ts'
import { usageOf } from './license/reads.ts'
import { namespacesOfLicense } from './license/tenants.ts'
import type { UsagePart } from './license/usage-part.ts'
import { contendedLocks, type LockContention, lockContention } from './lock/contention.ts'
import type { MemberRow } from './member/tables.ts'
import { nameOf, namespaceOf } from './names.ts'
import type { AnswerTo } from './operation.ts'
import { beginPreview, type PreviewOptions, type PreviewRun } from './preview/preview.ts'
import type { LicenseChange } from './preview/types.ts'
import { reads } from './reads.ts'
import { isOfCopy, type OtherHistory } from './recovery/copies.ts'
import { closedNamespaces } from './recovery/hold.ts'
import { hasProduction } from './recovery/interruptions.ts'
import { type Position, type PositionVerdict, positionOf, verdictOnPosition } from './recovery/lineage.ts'
import type { Refusal } from './result.ts'
import type { EmergencyAlarm } from './sequence/emergencies.ts'
import { type Unfiled, unfiledGaps } from './sequence/filing.ts'
import { hexOf } from './session/open.ts'
import type { Counts, State } from './state.ts'
import { RefusedRequests } from './stops/refused-requests.ts'
import { RefusedUsers, type RefusedUsersReport } from './stops/refused-users.ts'
import { type Stop, stopsOf } from './stops/stops.ts'

/**
 * The methods of `Ledger` that query its state. They change no row. {@link query} answers the reads of clients, and the
 * member uses the other methods for its own decisions and reports.
 */
export abstract class LedgerQueries {
  readonly #core: Core
  readonly #state: State
  readonly #refused: RefusedRequests
  readonly #refusedUsers: RefusedUsers

  constructor(state: State) {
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

  /**
   * The record of the latest possible data loss: the cluster was restored from a backup, or was started from outdated
   * data files. Undefined if neither has happened.
   */
  get loss(): Loss | undefined {
    return this.#core.loss
  }

  /**
   * The secret key with which leaders sign the log positions that they give to clients. A client shows such a position
   * later, so that the cluster can detect that it has lost data. Undefined until a leader has proposed the key.
   */
  get markKey(): string | undefined {
    return this.#core.lineage?.key
  }

  /**
   * How far this ledger has come in the Raft log: the term, the index, and the incarnation (an id that changes when the
   * cluster is restored from a backup). Undefined until the cluster has a `markKey`.
   */
  get position(): Position | undefined {
    return positionOf(this.#core)
  }

  /**
   * Compares a log position that a client has seen with this ledger's log. Returns `reached` if the log includes the
   * position, or `lost` if it does not. Returns `past` if the position is too old to check, such as one from before the
   * last restore.
   */
  verdictOn(position: Position): PositionVerdict {
    return verdictOnPosition(this.#core, position)
  }

  /**
   * The most recent periods in which this cluster did not serve, oldest first. Empty until the cluster has a `markKey`.
   */
  get interruptions(): OtherHistory['interruptions'] {
    return this.#core.lineage?.service.interruptions ?? []
  }

  /**
   * Decides why a client knows a signed log position (`mark`) that this cluster's log does not contain. Returns true if
   * the position comes from a copy of the cluster that ran in parallel. False means that this cluster may have lost
   * data.
   */
  isOfCopy(mark: OtherHistory, nowMs: number): boolean {
    return isOfCopy(this.#core, mark, nowMs)
  }

  get hasProductionSessions(): boolean {
    return hasProduction(this.#state.sessions.table.values())
  }

  isProductionSession(session: number): boolean {
    return this.#state.sessions.table.get(session)?.installation === 'production'
  }

  /**
   * The details of a data loss that an administrator must still resolve, after the cluster was started from outdated
   * data files. Such a loss blocks the counters of document numbers. It is resolved when the administrator has
   * unblocked them all, or has accepted the loss if there is no counter. Undefined if no action is needed.
   */
  get unresolvedSetBack(): ResultOf<'status'>['status']['setBack'] {
    const { loss } = this.#core
    if (loss?.setBack === undefined) return undefined
    const { counters, held } = this.#state.sequences
    const isResolved = held === 0 && (counters.size > 0 || loss.accepted.length > 0)
    return isResolved ? undefined : { atMs: Math.max(0, Math.floor(loss.wallMs)), ...loss.setBack }
  }

  /**
   * Returns whether `key` lets a caller use this session. That requires a session that is tied to no connection, as for
   * HTTP callers, and whose secret key is `key`. Returns undefined if the session does not exist.
   */
  opensSession(session: number, key: Uint8Array): boolean | undefined {
    const found = this.#state.sessions.table.get(session)
    return found === undefined ? undefined : found.detached && found.key === hexOf(key)
  }

  /** Returns true if an open session has this key. */
  hasSessionKey(key: Uint8Array): boolean {
    return this.#state.sessions.byKey.has(hexOf(key))
  }

  /** Returns whether the session was closed, and a background job is still releasing what it held. */
  isClosing(session: number): boolean {
    return this.#core.jobs.isClosing(session)
  }

  /**
   * Returns the id of the waiting request that has this idempotency key (see `Call` in `entry.ts`), or undefined if no
   * such request waits.
   */
  waitingIdOf(session: number, request: string): number | undefined {
    const found = this.#state.sessions.table.get(session)
    const id = found?.requests.get(request)
    return id !== undefined && found!.waiting.has(id) ? id : undefined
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

  /** Returns the namespace of a session, or undefined if the session does not exist. */
  namespaceOf(session: number): string | undefined {
    return this.#state.sessions.table.get(session)?.namespace
  }

  /**
   * Returns the namespaces that a caller must have access to for this license request. For example, a request that
   * names a license grant needs the namespace of that grant. `''` means all namespaces.
   */
  namespacesOfLicense(request: { readonly op: string }, session: number): readonly string[] {
    return namespacesOfLicense(this.#state, request, session)
  }

  /**
   * Returns the companies for which two namespaces have reported different values of the same license metric (a
   * business figure that the license limits).
   */
  metricConflicts(): MetricConflict[] {
    return metricConflicts(this.#state.licenses)
  }

  /**
   * Begins to compute which users would lose their licenses if `change` were applied. The change is a new license key,
   * new license rules, or a new number of license units for a branch site. This method changes no state.
   */
  preview(change: LicenseChange, options: PreviewOptions): PreviewRun | Refusal {
    return beginPreview(this.#state, change, options)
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

  get hasKey(): boolean {
    return this.#state.licenses.validity.key !== undefined
  }

  /**
   * Returns the record of the signed numbering report that has this digest, or undefined if this cluster stores no such
   * digest.
   */
  attested(
    digest: string,
  ):
    | { readonly name: string; readonly by: string; readonly wallMs: number; readonly isRemoval?: boolean }
    | undefined {
    return this.#state.sequences.attested.get(digest)?.rowValue()
  }

  /**
   * The wall clock time of the oldest signed report whose digest is still stored. The origin of older reports cannot be
   * confirmed. Undefined if no digest is stored.
   */
  get oldestAttestedMs(): number | undefined {
    return this.#state.sequences.attested.oldest?.wallMs
  }

  /**
   * Returns a summary of the numbering gaps that must be declared to the tax authority and have not been declared yet.
   */
  unfiledGaps(wallMs: number): Unfiled {
    return unfiledGaps(this.#state.sequences, wallMs)
  }

  /**
   * Returns the numbering problems that an administrator must resolve after emergency mode, in which clients issue
   * numbers without the cluster.
   */
  emergencyAlarms(): readonly EmergencyAlarm[] {
    return this.#state.emergencies.alarms()
  }

  /**
   * The wall clock time since which the oldest number is in doubt (it may or may not be on a document). Undefined if no
   * number is in doubt.
   */
  get oldestDoubtMs(): number | undefined {
    return this.#state.sequences.doubts.oldestMs
  }

  /**
   * The count of document numbers that are withheld from clients, because a stored document seems to have them already.
   * If such a number were issued again, each attempt to save its document would fail, and the numbering would be stuck.
   */
  get numbersSetAside(): number {
    return this.#state.sequences.doubts.setAside
  }

  /**
   * The count of document numbers that a client has reported as in doubt (possibly on a document), because the ERP's
   * database transaction that was to save the document ended early.
   */
  get numbersOfLostTransactions(): number {
    return this.#state.sequences.doubts.ofLostTransactions
  }

  /**
   * Yields the gapless sequences that have issued numbers, but have no stored result of a comparison with the ERP's
   * documents.
   */
  *neverReconciled(): Generator<{ namespace: string; name: string }> {
    const { reconciliations, table } = this.#state.sequences
    for (const { counters, key, spec } of table.values()) {
      if (spec.kind !== 'gapless' || counters.size === 0 || reconciliations.lastBelow(key)) continue
      yield { namespace: namespaceOf(key), name: nameOf(key) }
    }
  }

  /**
   * Returns the namespaces in use that may not start new counters of document numbers. A restore from a backup blocks
   * new counters in each namespace, until an administrator accepts the possible data loss for that namespace.
   */
  closedNamespaces(): string[] {
    return closedNamespaces(this.#state)
  }

  /**
   * Returns the ERP databases, of all namespaces, that need an administrator's attention. An example is a database that
   * has no record of document numbers that were confirmed as used.
   */
  troubledDatabases(wallMs: number): DatabaseView[] {
    return troubledDatabases(this.#state, wallMs)
  }

  /**
   * The reason why the installed license key failed its integrity check, regardless of the key's validity state. It is
   * '' if the check did not fail.
   */
  get restriction(): string {
    return this.#state.licenses.validity.restriction
  }

  /**
   * True if the license key divides its units among installation types (such as production and test), but does not
   * assign namespaces to these types. The type that a client states then decides which units it gets.
   */
  get trustsClientsInstallation(): boolean {
    const { catalog, validity } = this.#state.licenses
    const isDivided = validity.key?.products.some(({ distribution }) => distribution !== undefined)
    return isDivided === true && !catalog.bindsNamespaces
  }

  /** The list of client certificates and tokens with their revocations, against which members check their clients. */
  get credentials(): CredentialsView {
    return this.#state.credentials
  }

  /** Returns the serial number of the certificate or token that is recorded for a session, if any. */
  serialOf(session: number): string | undefined {
    return this.#state.sessions.table.get(session)?.credential?.serial
  }

  get history(): HistoryView {
    return this.#state.history
  }

  shortNamespaces(wallMs: number): ReadonlySet<string> {
    return shortNamespaces(this.#state.licenses, wallMs)
  }

  get incidents(): IncidentsView {
    return this.#state.incidents
  }

  /** The stored data about hardlocks (USB or TPM keys), with which members verify each other's hardlocks. */
  get hardlocks(): HardlocksView {
    return this.#state.hardlocks
  }

  /**
   * The identity of the cluster at the vendor's service. It includes the private key with which the leader signs its
   * requests to that service.
   */
  get identity(): ActivationRow | undefined {
    return this.#state.activation.identity
  }

  /** The replacements of the vendor's signing key that the cluster has accepted. */
  get successions(): readonly Succession[] {
    return this.#state.licenses.validity.successions
  }

  /**
   * Returns the license key in force (its serial number, canonical JSON and signature), and `nowMs`, the current time
   * for checking whether the key is valid. This method runs on every timer tick.
   *
   * Each license key names the hardlocks (USB or TPM devices) that the cluster must have. The hardlocks of a newer key
   * can be required before that key comes into force. In that case, `hardlockFile` is the newer key.
   */
  licenseKey(): { serial: number; body: string; signature: string; nowMs: number; hardlockFile?: KeyFile } {
    const { validity } = this.#state.licenses
    const { body = '', signature = '' } = validity.current()?.file ?? {}
    const hardlockFile = validity.hardlockRecord()?.file
    return {
      ...(hardlockFile && { hardlockFile }),
      serial: validity.key?.serial ?? 0,
      body,
      signature,
      nowMs: validity.exists ? validity.nowMs() : 0,
    }
  }

  /** Returns the days in the last three months on which an emergency license key came into force. */
  emergencyDays(): readonly string[] {
    return this.#state.licenses.validity.emergencyDays()
  }

  /**
   * Answers a `license.usage` request. `part` selects the license use to report: the use that counts toward the
   * customer's contract, or the use by test (homologation) installations.
   */
  usageOf(read: RequestOf<'license.usage'>, part: UsagePart): ResultOf<'license.usage'> {
    return usageOf(this.#state.licenses, { ...read, part })
  }

  /**
   * Returns the hourly license use of each product for the 24 hours from `fromMs`, for the vendor's analysis. Only use
   * that counts for the contract is included.
   */
  hourlyUse(fromMs: number): ReadonlyMap<number, HourlyUse> {
    return hourlyUse(this.#state.licenses, fromMs)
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

  /** Yields the id, generation and TTL of each session that can expire. A new leader needs them to track expiries. */
  *liveSessions(): Generator<LiveSession> {
    for (const { id, isKeeper } of this.#state.sessions.table.values())
      if (!isKeeper) yield this.liveSession(id)!
  }

  /**
   * Returns the data that the leader needs to track the expiry of one session, or undefined if the session has ended.
   */
  liveSession(id: number): LiveSession | undefined {
    const session = this.#state.sessions.table.get(id)
    if (session === undefined) return undefined
    const { generation, ttlMs, detached, livesUntilMs } = session
    const minLifeMs = livesUntilMs - this.#core.timeMs
    return { session: id, generation, ttlMs, detached, ...(minLifeMs > 0 && { minLifeMs }) }
  }

  /** True if at least one user with the role `admin` can sign in with a password that the cluster stores. */
  get hasAdminUser(): boolean {
    return [...this.#state.users.table.values()].some(({ role }) => role === 'admin')
  }
}

interface LiveSession {
  session: number
  generation: number
  ttlMs: number
  detached: boolean
  minLifeMs?: number
}
