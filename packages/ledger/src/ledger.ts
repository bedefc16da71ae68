import type { Succession } from '@tranca/license-key/internal'
import { expect } from '@tranca/messages'
import type { CommandRequest, DutyRequest, ReadRequest, RequestOf, ResultOf } from '@tranca/protocol'
import type { ActivationRow } from './activation/activation.ts'
import type { MemoryLimit } from './capacity/namespaces.ts'
import { type Capacity, capacityOf, type Observed } from './capacity/report.ts'
import { type Sizes, sizesOf } from './capacity/sizes.ts'
import { commands } from './commands.ts'
import type { MayUse } from './contract.ts'
import { Core, type Loss, type Sink } from './core.ts'
import type { CredentialsView } from './credential/credentials.ts'
import { type DatabaseView, troubledDatabases } from './database/reads.ts'
import {
  dutyOfInternal,
  type FormerClientCommand,
  formerCommands,
  type InternalCommand,
} from './deprecated.ts'
import { duties } from './duties.ts'
import type { Call, ClientCommand, Stamp } from './entry.ts'
import { UNKNOWN_BODY } from './format1.ts'
import type { Session, Waiter } from './graph.ts'
import { gives, type HardlocksView } from './hardlock/duties.ts'
import type { HistoryView } from './history/history.ts'
import type { IncidentsView } from './history/incidents.ts'
import { BLOCK_SIZE } from './id-map.ts'
import { checkState } from './invariants.ts'
import { checkIdle, runStep } from './job/run.ts'
import { heavyStepMax } from './job/step.ts'
import { isWork, noteWork } from './license/activity.ts'
import { shortNamespaces } from './license/blocked.ts'
import type { Deadline } from './license/deadline.ts'
import { type HourlyUse, hourlyUse } from './license/hourly-use.ts'
import type { KeyFile } from './license/key-record.ts'
import { type MetricConflict, metricConflicts } from './license/metric-reports.ts'
import { usageOf } from './license/reads.ts'
import { takeOver } from './license/take-over.ts'
import { namespacesOfLicense } from './license/tenants.ts'
import type { UsagePart } from './license/usage-part.ts'
import { defaultLimits, type Limits } from './limits.ts'
import { contendedLocks, type LockContention, lockContention } from './lock/contention.ts'
import type { LockDelay } from './lock/lock.ts'
import type { MemberRow } from './member/tables.ts'
import { nameOf, namespaceOf } from './names.ts'
import type { AnswerTo, AnyCommand } from './operation.ts'
import { beginPreview, type PreviewOptions, type PreviewRun } from './preview/preview.ts'
import type { LicenseChange } from './preview/types.ts'
import { reads } from './reads.ts'
import { isOfCopy, type OtherHistory } from './recovery/copies.ts'
import { closedNamespaces } from './recovery/hold.ts'
import { hasProduction, isEntryGap, noteInterruption } from './recovery/interruptions.ts'
import { type Position, type PositionVerdict, positionOf, verdictOnPosition } from './recovery/lineage.ts'
import { noteHeldDraws } from './recovery/new-counters.ts'
import { restoreRows } from './restore.ts'
import { invalid, type Refusal, type Result, refuse } from './result.ts'
import type { Change, RowEntry } from './rows.ts'
import type { EmergencyAlarm } from './sequence/emergencies.ts'
import { type Unfiled, unfiledGaps } from './sequence/filing.ts'
import type { Reservation } from './sequence/sequence.ts'
import { takeOldAnswers } from './session/kept-answers.ts'
import { renewLease } from './session/leases.ts'
import { hexOf } from './session/open.ts'
import { checkOutstanding } from './session/outstanding.ts'
import type { OwnerLease } from './session/owner-lease.ts'
import { releaseOwner } from './session/release-owner.ts'
import { type Counts, State } from './state.ts'
import { RefusedRequests } from './stops/refused-requests.ts'
import { type Stop, stopsOf } from './stops/stops.ts'
import { resultAtLevel } from './stored-result.ts'
import { rowsOf } from './tables.ts'
import type { Timed } from './timers.ts'
import { isRepeatable } from './wait/waiters.ts'

const {
  'session.open': open,
  'session.resume': resume,
  'session.begin': beginSession,
  ...ofSessions
} = commands
/** By name: an entry of a later version may hold others. */
const commandOf: ReadonlyMap<string, AnyCommand> = new Map([
  ...Object.entries(ofSessions),
  ...Object.entries(formerCommands).map(([former, name]) => [former, ofSessions[name]] as const),
])
const workCommands: ReadonlySet<string> = new Set([...commandOf.keys()].filter(isWork))

export interface LedgerOptions {
  readonly sink: Sink
  /** Must be the same on every member: they decide results. */
  readonly limits?: Partial<Limits>
  /** The highest feature level that this version knows. A state above it is not read. Default: any. */
  readonly levelMax?: number
}

/**
 * The replicated state machine. Every member applies the same entries and comes to the same rows,
 * answers and events. It knows no clock, disk or network: time comes with each entry.
 *
 * An entry is `begin(stamp)`, then its commands through `apply` or `applyDuty`, in order.
 */
export class Ledger {
  readonly #core: Core
  readonly #state: State
  readonly #refused: RefusedRequests
  #isRepeated = false

  constructor({ sink, limits }: LedgerOptions) {
    this.#core = new Core(sink, { ...defaultLimits, ...limits })
    this.#state = new State(this.#core, takeOver)
    this.#refused = new RefusedRequests(this.#state)
  }

  /**
   * An equal ledger: the same rows, queues, timers and future behavior. Rows come in any order.
   *
   * @throws LevelError, LedgerError
   */
  static restore(rows: Iterable<RowEntry>, options: LedgerOptions): Ledger {
    const ledger = new Ledger(options)
    restoreRows(ledger.#state, rows, options.levelMax)
    return ledger
  }

  /** Number of events so far. */
  get revision(): number {
    return this.#core.revision
  }

  /** Cluster time: the largest seen. */
  get timeMs(): number {
    return this.#core.timeMs
  }

  /** The leader's wall clock at the last entry; 0 where the entry had none. */
  get wallMs(): number {
    return this.#core.wallMs
  }

  /** Index of the last entry begun. */
  get index(): number {
    return this.#core.index
  }

  /** Term of the last `leader.start`. */
  get term(): number {
    return this.#core.term
  }

  /** Which life of the cluster this is; '' until its first leader's first entry. */
  get incarnation(): string {
    return this.#core.incarnation
  }

  /** The feature level that all members have. */
  get level(): number {
    return this.#core.level
  }

  /** What the restore that began this incarnation may have lost. */
  get loss(): Loss | undefined {
    return this.#core.loss
  }

  /** The secret with which leaders sign marks. Undefined below feature level 6. */
  get markKey(): string | undefined {
    return this.#core.lineage?.key
  }

  /** How far this ledger has come. Undefined below feature level 6. */
  get position(): Position | undefined {
    return positionOf(this.#core)
  }

  /** Whether the history of this ledger has passed a position. */
  verdictOn(position: Position): PositionVerdict {
    return verdictOnPosition(this.#core, position)
  }

  /** When this history did not serve, the oldest first. Empty below feature level 7. */
  get interruptions(): OtherHistory['interruptions'] {
    return this.#core.lineage?.service?.interruptions ?? []
  }

  /** Whether a mark that is not part of this history comes from a copy that ran beside it. */
  isOfCopy(mark: OtherHistory, nowMs: number): boolean {
    return isOfCopy(this.#core, mark, nowMs)
  }

  get hasProductionSessions(): boolean {
    return hasProduction(this.#state.sessions.table.values())
  }

  isProductionSession(session: number): boolean {
    return this.#state.sessions.table.get(session)?.installation === 'production'
  }

  /** The cluster was set back, and counters still wait for an administrator. Without any counter, one must accept the loss. */
  get unresolvedSetBack(): ResultOf<'status'>['status']['setBack'] {
    const { loss } = this.#core
    if (loss?.setBack === undefined) return undefined
    const { counters, held } = this.#state.sequences
    const isResolved = held === 0 && (counters.size > 0 || loss.accepted.length > 0)
    return isResolved ? undefined : { atMs: Math.max(0, Math.floor(loss.wallMs)), ...loss.setBack }
  }

  /** Begins an entry: time advances, and what is due happens, earliest first. */
  begin(stamp: Stamp): void {
    const core = this.#core
    core.advance(stamp)
    if (isEntryGap(core.wallMsBefore, core.wallMs)) noteInterruption(core)
    for (
      let due = core.timers.popDue(core.timeMs);
      due !== undefined;
      due = core.timers.popDue(core.timeMs)
    ) {
      this.#fire(due)
      this.#state.waiters.settle()
    }
    if (core.jobs.queue.length > 0) {
      if (core.jobs.dueMs > core.timeMs) return
      runStep(this.#state)
    }
    const { jobWaits } = this.#state
    // None of these commands can wait for anything else.
    if (jobWaits.bySession.size > 0)
      jobWaits.goOn(
        heavyStepMax(core.limits),
        ({ owner, id, operation }) => this.#run(owner.session, id, operation)!,
      )
  }

  /**
   * A client's command, exactly once by (session, id). `undefined`: the request waits, its answer comes
   * through the sink. The answer is stored until the client acknowledges it; asked again, it is given again, and
   * another request under the same id is refused.
   */
  apply(given: ClientCommand | FormerClientCommand): Result | undefined {
    const command = 'body' in given ? given : ({ ...given, body: UNKNOWN_BODY } as ClientCommand)
    const { sessions, waiters } = this.#state
    if (command.session === 0) return this.#applyUnbound(command)
    if (command.call !== undefined) return this.#applyCall(command, command.call)
    const session = sessions.table.get(command.session)
    if (session === undefined) return refuse('sessionUnknown', { session: command.session })
    if (session.generation !== command.generation) {
      return refuse('staleGeneration', { generation: session.generation })
    }
    if (command.acks.length > 0) sessions.acknowledge(session, command.acks)
    const { id, body } = command
    if (id <= session.lastId) {
      const answer = session.answers.get(id)
      const known = answer ?? session.waiting.get(id)
      if (known === undefined) return refuse('staleRequest', { id, lastId: session.lastId })
      // The first answer belongs to another question: it would say what is not true, in a form that does not fit.
      const isSame = known.body === body || known.body === UNKNOWN_BODY
      return isSame ? answer?.result : refuse('idReused', { id })
    }
    if (!Number.isSafeInteger(id)) return invalid('id', id, expect('wholeNumber'))
    const outstanding = session.answers.size + session.waiting.size
    if (outstanding >= Math.min(BLOCK_SIZE, this.#core.limits.answersPerSessionMax)) {
      const full = checkOutstanding(this.#core, session, command)
      if (full !== undefined) return full
    }
    session.lastId = id
    this.#core.rows.mark(session)
    const executed = this.#execute(session, id, command)
    waiters.settle()
    const result = executed ?? waiters.takeEarly()
    if (result === undefined) session.waiting.get(id)!.body = body
    else if (session.alive) waiters.remember(session, id, body, result)
    return result
  }

  /** A command of a session without a connection: exactly once by (session, the caller's key). */
  #applyCall(command: ClientCommand, { request, leaseMs }: Call): Result | undefined {
    const { sessions, waiters } = this.#state
    const core = this.#core
    const session = sessions.table.get(command.session)
    if (session === undefined) return refuse('sessionUnknown', { session: command.session })
    if (!session.detached) return refuse('badKey')
    const { body, operation } = command
    // A new owner's lease takes memory too, and without it the owner must get nothing.
    const lacksLease =
      leaseMs > 0 &&
      'owner' in operation &&
      core.namespaces.isLimited(session.namespace, 'requests') &&
      !session.leases.has(operation.owner) &&
      session.owners.get(operation.owner) === undefined
    if ('owner' in operation && !lacksLease) {
      const waitMs = 'waitMs' in operation ? operation.waitMs : 0
      renewLease(core, session, operation.owner, { leaseMs, waitMs })
    }
    const known = request === '' ? undefined : session.requests.get(request)
    this.#isRepeated = known !== undefined
    if (known !== undefined) {
      const answer = session.answers.get(known)
      const asked = answer ?? session.waiting.get(known)!
      return asked.body === body ? answer?.result : refuse('idReused', { request })
    }
    for (const answer of takeOldAnswers(session, core.timeMs)) sessions.forget(session, answer.id)
    const full = lacksLease
      ? core.namespaces.check(session.namespace, 'requests')
      : request === ''
        ? undefined
        : checkOutstanding(core, session, command)
    if (full !== undefined) return full
    session.lastId += 1
    const id = session.lastId
    core.rows.mark(session)
    const executed = this.#execute(session, id, command)
    waiters.settle()
    const result = executed ?? waiters.takeEarly()
    if (result === undefined) {
      const waiter = session.waiting.get(id)!
      waiter.body = body
      waiter.request = request
      session.requests.set(request, id)
    } else if (session.alive && request !== '' && !isRepeatable(result)) {
      waiters.remember(session, id, body, result, request)
    }
    return result
  }

  /** The last command with a {@link Call} was known already. */
  get isRepeated(): boolean {
    return this.#isRepeated
  }

  /** Whether this key opens the session; undefined: there is none. For the leader, which lets nobody else use it. */
  opensSession(session: number, key: Uint8Array): boolean | undefined {
    const found = this.#state.sessions.table.get(session)
    return found === undefined ? undefined : found.detached && found.key === hexOf(key)
  }

  /** Whether the session was closed, and a job still gives back what it held. */
  isClosing(session: number): boolean {
    return this.#core.jobs.isClosing(session)
  }

  /** The number under which a request of {@link Call} waits. */
  waitingIdOf(session: number, request: string): number | undefined {
    const found = this.#state.sessions.table.get(session)
    const id = found?.requests.get(request)
    return id !== undefined && found!.waiting.has(id) ? id : undefined
  }

  /** A command of the leader's own. */
  applyDuty<R extends DutyRequest>(request: R): AnswerTo<R> {
    const duty = duties[request.op] as ((state: State, request: DutyRequest) => AnswerTo<R>) | undefined
    if (duty === undefined) return unknownOperation(request)
    const result = duty(this.#state, request)
    this.#state.waiters.settle()
    return result
  }

  /** @deprecated Use {@link applyDuty}. */
  applyInternal(command: InternalCommand): Result {
    return this.applyDuty(dutyOfInternal(command))
  }

  /** Cluster time of the earliest timer or step of a job; the leader proposes an entry when it has passed. */
  nextDeadlineMs(): number | undefined {
    const { jobs, timers, timeMs } = this.#core
    const timerMs = timers.nextDeadlineMs()
    if (jobs.queue.length === 0 && this.#state.jobWaits.bySession.size === 0) return timerMs
    return Math.min(Math.max(jobs.dueMs, timeMs + 1), timerMs ?? Number.POSITIVE_INFINITY)
  }

  /** Answers a read from memory. An empty namespace in the read means the session's. */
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

  /** Undefined: there is no such session. */
  namespaceOf(session: number): string | undefined {
    return this.#state.sessions.table.get(session)?.namespace
  }

  /** The namespaces of the grant, loan, named unit or site that a request names. `''` stands for all namespaces. */
  namespacesOfLicense(request: { readonly op: string }, session: number): readonly string[] {
    return namespacesOfLicense(this.#state, request, session)
  }

  /** The companies for which another namespace has reported another value of a metric. */
  metricConflicts(): MetricConflict[] {
    return metricConflicts(this.#state.licenses)
  }

  /** Whom a key, rules or the share of a site would shut out. It changes nothing. */
  preview(change: LicenseChange, options: PreviewOptions): PreviewRun | Refusal {
    return beginPreview(this.#state, change, options)
  }

  /** How much there is of what, for status and metrics. */
  counts(): Counts {
    return this.#state.counts()
  }

  /** How much of the members' memory is used, and by whom. */
  capacity(observed?: Observed): Capacity {
    return capacityOf(this.#state, observed)
  }

  /** An estimate of the memory that all rows take. */
  get dataBytes(): number {
    return this.#core.namespaces.dataBytes
  }

  /** The same for each kind: of all namespaces together, and of each one that has at least `minBytes`. */
  sizes(minBytes: number): Sizes {
    return sizesOf(this.#core.namespaces, minBytes)
  }

  get memoryLimits(): readonly MemoryLimit[] {
    return this.#core.namespaces.limits
  }

  /** The smallest heap among the members, as the ledger knows it. */
  get heapBytes(): number | undefined {
    return this.#core.namespaces.budget?.heapBytes
  }

  /** Notes a command that the leader has refused. Returns whether the result of {@link stops} may have changed. */
  noteRefusal(session: number, command: CommandRequest, refusal: Refusal): boolean {
    return this.#refused.note(session, command, refusal)
  }

  /** What is refused until somebody acts. It changes no row. */
  stops(wallMs: number): Stop[] {
    return stopsOf(this.#state, this.#refused.lasting(wallMs), wallMs)
  }

  /** The locks whose holder keeps a waiter out. */
  contendedLocks(): Iterable<LockContention> {
    return contendedLocks(this.#state)
  }

  /** The oldest holder of a lock, and its queue. Undefined: nobody holds it. */
  lockContention(namespace: string, name: string): LockContention | undefined {
    return lockContention(this.#state, namespace, name)
  }

  get hasKey(): boolean {
    return this.#state.licenses.validity.key !== undefined
  }

  /** The report with this digest, if it is one of this cluster. */
  attested(
    digest: string,
  ):
    | { readonly name: string; readonly by: string; readonly wallMs: number; readonly isRemoval?: boolean }
    | undefined {
    return this.#state.sequences.attested.get(digest)?.rowValue()
  }

  /** Reports from before this time of the wall clock cannot be confirmed. Undefined: no digest is kept. */
  get oldestAttestedMs(): number | undefined {
    return this.#state.sequences.attested.oldest?.wallMs
  }

  /** Gaps that must be declared to the tax authority, and are not yet. */
  unfiledGaps(wallMs: number): Unfiled {
    return unfiledGaps(this.#state.sequences, wallMs)
  }

  /** What an emergency has left for an administrator. */
  emergencyAlarms(): readonly EmergencyAlarm[] {
    return this.#state.emergencies.alarms()
  }

  /** Since when the oldest number is in doubt, by the wall clock; undefined: none is. */
  get oldestDoubtMs(): number | undefined {
    return this.#state.sequences.doubts.oldestMs
  }

  /** How many numbers are in doubt because they stalled their counters. */
  get numbersSetAside(): number {
    return this.#state.sequences.doubts.setAside
  }

  /** How many numbers are in doubt because their transactions ended early. */
  get numbersOfLostTransactions(): number {
    return this.#state.sequences.doubts.ofLostTransactions
  }

  /** The gapless sequences that have issued numbers, and of which no comparison with the documents is kept. */
  *neverReconciled(): Generator<{ namespace: string; name: string }> {
    const { reconciliations, table } = this.#state.sequences
    for (const { counters, key, spec } of table.values()) {
      if (spec.kind !== 'gapless' || counters.size === 0 || reconciliations.lastBelow(key)) continue
      yield { namespace: namespaceOf(key), name: nameOf(key) }
    }
  }

  /** The namespaces in use in which no counter may begin since a restore. */
  closedNamespaces(): string[] {
    return closedNamespaces(this.#state)
  }

  /** The databases of all namespaces that lack numbers, or that need an administrator for another reason. */
  troubledDatabases(wallMs: number): DatabaseView[] {
    return troubledDatabases(this.#state, wallMs)
  }

  /** Why the installed key failed its check of integrity, whatever the validity says; '' if it did not. */
  get restriction(): string {
    return this.#state.licenses.validity.restriction
  }

  /**
   * The key divides its units among installation types, and does not say which namespaces are of which type. So the word of
   * a client decides which units it gets.
   */
  get trustsClientsInstallation(): boolean {
    const { catalog, validity } = this.#state.licenses
    const isDivided = validity.key?.products.some(({ distribution }) => distribution !== undefined)
    return isDivided === true && !catalog.bindsNamespaces
  }

  /** By what members judge their clients. */
  get credentials(): CredentialsView {
    return this.#state.credentials
  }

  /** The serial number of the certificate or token that a session is known to use. */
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

  /** By what members judge each other's hardlocks. */
  get hardlocks(): HardlocksView {
    return this.#state.hardlocks
  }

  /** The identity of the cluster at the vendor's service, with its private key: only for the leader, which signs with it. */
  get identity(): ActivationRow | undefined {
    return this.#state.activation.identity
  }

  /** The changes of the vendor's key that the cluster has followed. */
  get successions(): readonly Succession[] {
    return this.#state.licenses.validity.successions
  }

  /**
   * The license key in force: its number, its canonical JSON, and what day it is for it. Asked at each tick. `hardlockFile` is a
   * newer key whose list of hardlocks counts instead.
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

  /** The days of the last three months on which an emergency key was in force, or is. */
  emergencyDays(): readonly string[] {
    return this.#state.licenses.validity.emergencyDays()
  }

  /** As `license.usage`, for one part of the use. */
  usageOf(read: RequestOf<'license.usage'>, part: UsagePart): ResultOf<'license.usage'> {
    return usageOf(this.#state.licenses, { ...read, part })
  }

  /** The counted use of each product, hour by hour, for the vendor's analysis: 24 hours from `fromMs` on. */
  hourlyUse(fromMs: number): ReadonlyMap<number, HourlyUse> {
    return hourlyUse(this.#state.licenses, fromMs)
  }

  /** The members' address book, by id. */
  members(): MemberRow[] {
    return this.#state.members.list()
  }

  /** Largest id that a member ever had. */
  get lastMemberId(): number {
    return this.#core.memberId
  }

  /** When a member was removed; undefined: it is there, or never was. */
  removedMember(id: number): { readonly wallMs: number } | undefined {
    return this.#state.members.removed(id)
  }

  /** What a new leader needs to keep sessions alive. */
  *liveSessions(): Generator<LiveSession> {
    for (const id of this.#state.sessions.table.keys()) yield this.liveSession(id)!
  }

  /** The same for one session; undefined if it has ended. */
  liveSession(id: number): LiveSession | undefined {
    const session = this.#state.sessions.table.get(id)
    if (session === undefined) return undefined
    const { generation, ttlMs, detached, livesUntilMs } = session
    const minLifeMs = livesUntilMs - this.#core.timeMs
    return { session: id, generation, ttlMs, detached, ...(minLifeMs > 0 && { minLifeMs }) }
  }

  /** Somebody with role `admin` can sign in with a password that the cluster keeps. */
  get hasAdminUser(): boolean {
    return [...this.#state.users.table.values()].some(({ role }) => role === 'admin')
  }

  /** How many rows have changed since the last {@link takeChanges}: its cost. */
  get changedRows(): number {
    return this.#core.rows.changed
  }

  /** Rows changed since the last take, one change for each key. */
  takeChanges(): Change[] {
    return this.#core.rows.take()
  }

  /** All rows, in no meaningful order: for tests, audits and comparisons. */
  *rows(): Generator<RowEntry> {
    for (const row of rowsOf(this.#state)) yield { key: row.rowKey(), value: row.rowValue() }
  }

  /** Throws an AssertionError with a plain sentence if the state contradicts itself. Visits everything. */
  checkInvariants(): void {
    checkState(this.#state)
  }

  #fire(due: Timed): void {
    const { waiters, locks, sequences } = this.#state
    if (due.timer === 'wait') waiters.timeout(due as Waiter)
    else if (due.timer === 'delay') locks.delayOver(due as LockDelay)
    else if (due.timer === 'license') (due as Deadline).fire()
    else if (due.timer === 'lease') this.#leaseOver(due as OwnerLease)
    else sequences.giveBack(due as Reservation, 'expired')
  }

  #leaseOver(lease: OwnerLease): void {
    releaseOwner(this.#state, this.#state.sessions.table.get(lease.session)!, lease.owner)
  }

  #applyUnbound({ operation }: ClientCommand): Result {
    if (operation.op === 'session.open') return open(this.#state, operation)
    if (operation.op === 'session.begin') return beginSession(this.#state, operation)
    if (operation.op === 'session.resume') return resume(this.#state, operation)
    return refuse('sessionUnknown', { session: 0 })
  }

  #execute(session: Session, id: number, command: ClientCommand): Result | undefined {
    const { jobWaits } = this.#state
    const { operation } = command
    if (session.waiting.size > 0 && jobWaits.isBehind(session, operation))
      return jobWaits.start(session, id, command)
    const result = this.#run(session, id, operation)
    if (result === undefined || result.ok) return result
    return jobWaits.isTooEarly(session, result)
      ? jobWaits.start(session, id, command)
      : resultAtLevel(result, this.#core.level)
  }

  #run(session: Session, id: number, operation: CommandRequest): Result | undefined {
    const command = commandOf.get(operation.op)
    if (command === undefined) return unknownOperation(operation)
    if (this.#state.hardlocks.isOver && gives.has(operation.op)) return refuse('noHardlock')
    const busy =
      this.#core.jobs.queue.length > 0 ? checkIdle(this.#state, session.namespace, operation) : undefined
    if (busy !== undefined) return busy
    if (session.grantCount > 0 && 'owner' in operation && workCommands.has(operation.op))
      noteWork(this.#core, session, operation.owner)
    let found = command.look(this.#state, session, operation)
    if (
      !found.ok &&
      found.cause === 'sequenceHeld' &&
      noteHeldDraws(this.#state.sequences, session, operation)
    )
      found = command.look(this.#state, session, operation)
    return found.ok ? command.take(this.#state, session, operation, found, id) : found
  }
}

/** An operation that this version does not know, or that makes a session, must not stop it, nor change anything. */
function unknownOperation({ op }: { readonly op: string }): Refusal {
  if (Object.hasOwn(commands, op)) return invalid('session', op, expect('ownSession'))
  return invalid('op', op, expect('knownOperation'))
}

interface LiveSession {
  session: number
  generation: number
  ttlMs: number
  detached: boolean
  minLifeMs?: number
}
