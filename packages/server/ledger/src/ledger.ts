import { expect } from '@tranca/messages'
import type { CommandRequest, DutyRequest } from '@tranca/protocol'
import { noteRefusedBundle } from './bundle.ts'
import { commands } from './commands.ts'
import { Core, type Sink } from './core.ts'
import { duties } from './duties.ts'
import type { Call, ClientCommand, Stamp } from './entry.ts'
import type { Session } from './graph.ts'
import { grantingOperations } from './hardlock/duties.ts'
import { BLOCK_SIZE } from './id-map.ts'
import { checkState } from './invariants.ts'
import { checkIdle, runStep } from './job/run.ts'
import { heavyStepMax } from './job/step.ts'
import { LedgerQueries } from './ledger-queries.ts'
import { isWork, noteWork } from './license/activity.ts'
import type { Deadline } from './license/deadline.ts'
import { takeOver } from './license/take-over.ts'
import { defaultLimits, type Limits } from './limits.ts'
import type { LockDelay, UserLease } from './lock/lock.ts'
import { endUserLease } from './lock/user-leases.ts'
import type { AnswerTo, AnyCommand } from './operation.ts'
import { isEntryGap, noteInterruption } from './recovery/interruptions.ts'
import { noteHeldDraws } from './recovery/new-counters.ts'
import { restoreRows } from './restore.ts'
import { invalid, type Refusal, type Result, refuse } from './result.ts'
import type { Change, RowEntry } from './rows.ts'
import { giveBackNumber } from './sequence/reservations.ts'
import type { Reservation } from './sequence/sequence.ts'
import { UNKNOWN_BODY } from './session/answer.ts'
import { closeKeeperIfEmpty } from './session/keepers.ts'
import { takeOldAnswers } from './session/kept-answers.ts'
import { renewLease } from './session/leases.ts'
import { checkOutstanding } from './session/outstanding.ts'
import type { OwnerLease } from './session/owner-lease.ts'
import { releaseOwner } from './session/release-owner.ts'
import { State } from './state.ts'
import { rowsOf } from './tables.ts'
import type { Timed } from './timers.ts'
import type { CycleCheck } from './wait/hinted-cycles.ts'
import { isBusyRefusal } from './wait/waiters.ts'
import type { Waiter } from './waiter.ts'

const {
  'session.open': open,
  'session.resume': resume,
  'session.begin': beginSession,
  ...ofSessions
} = commands
/**
 * The command handlers by operation name. A lookup can fail, because a log entry from a later version may contain an
 * unknown operation.
 */
const commandOf: ReadonlyMap<string, AnyCommand> = new Map(Object.entries(ofSessions))
const workCommands: ReadonlySet<string> = new Set([...commandOf.keys()].filter(isWork))

export interface LedgerOptions {
  readonly sink: Sink
  /**
   * Overrides of the default limits. They must be the same on every member, because they decide the results of
   * commands.
   */
  readonly limits?: Partial<Limits>
  /**
   * The highest feature level that this version supports. A stored state with a higher level is refused. By default,
   * any level is accepted.
   */
  readonly levelMax?: number
}

/**
 * The replicated state machine. Every member applies the same log entries and gets the same rows, answers and events.
 * The ledger uses no clock, disk or network: each entry carries the time.
 *
 * To apply an entry, call `begin(stamp)`, and then `apply` or `applyDuty` for each of its commands, in order. The
 * methods that query the state are inherited from {@link LedgerQueries}.
 */
export class Ledger extends LedgerQueries {
  readonly #core: Core
  readonly #state: State
  #isRepeated = false

  constructor({ sink, limits }: LedgerOptions) {
    const state = new State(new Core(sink, { ...defaultLimits, ...limits }), takeOver)
    super(state)
    this.#core = state.core
    this.#state = state
  }

  /**
   * Rebuilds a ledger from its stored rows, which may be in any order. The new ledger has the same rows, queues, timers
   * and future behavior as the original.
   *
   * @throws LevelError, LedgerError
   */
  static restore(rows: Iterable<RowEntry>, options: LedgerOptions): Ledger {
    const ledger = new Ledger(options)
    restoreRows(ledger.#state, rows, options.levelMax)
    return ledger
  }

  /**
   * Begins a log entry: advances the time, fires the due timers (earliest first), and runs a due step of a background
   * job.
   */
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
    // Execute the commands that waited for a background job. Each returns a result at once, because none of these
    // commands can wait for anything else.
    if (jobWaits.bySession.size > 0)
      jobWaits.goOn(
        heavyStepMax(core.limits),
        ({ owner, id, operation }) => this.#run(owner.session, id, operation)!,
      )
  }

  /**
   * Applies a client's command, exactly once for each pair of session and request id. The answer is stored until the
   * client acknowledges it. A retry gets the stored answer, and a different request under the same id is refused.
   *
   * @returns undefined if the request waits; its answer is then sent through the `Sink` callbacks
   */
  apply(command: ClientCommand): Result | undefined {
    const { sessions, waiters } = this.#state
    if (command.session === 0) return this.#applyWithoutSession(command)
    if (command.call !== undefined) return this.#applyCall(command, command.call)
    const session = sessions.table.get(command.session)
    if (session === undefined) return refuse('sessionUnknown', { session: command.session })
    if (session.isKeeper) return refuse('badKey')
    if (session.generation !== command.generation) {
      return refuse('staleGeneration', { generation: session.generation })
    }
    if (command.acks.length > 0) sessions.acknowledge(session, command.acks)
    const { id, body } = command
    if (id <= session.lastId) {
      const answer = session.answers.get(id)
      const known = answer ?? session.waiting.get(id)
      if (known === undefined) return refuse('staleRequest', { id, lastId: session.lastId })
      // Compare the hashes to detect a different request under a used id. That request is refused, because the stored
      // answer would be wrong for it and could have another form.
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

  /**
   * Applies a command of a session without a connection. If the command has an idempotency key, a retry is not executed
   * again while the answer is stored.
   */
  #applyCall(command: ClientCommand, { request, leaseMs }: Call): Result | undefined {
    const { sessions, waiters } = this.#state
    const core = this.#core
    const session = sessions.table.get(command.session)
    if (session === undefined) return refuse('sessionUnknown', { session: command.session })
    if (!session.detached || session.isKeeper) return refuse('badKey')
    const { body, operation } = command
    // Check whether the command asks for a lease that cannot be granted: its owner is new, and the namespace has
    // reached its memory limit. A lease takes memory, so such a command is refused.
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
    } else if (session.alive && request !== '' && !isBusyRefusal(result)) {
      waiters.remember(session, id, body, result, request)
    }
    return result
  }

  /**
   * True if the last command with a {@link Call} (a command of a session without a connection) was a retry: its
   * idempotency key was already stored.
   */
  get isRepeated(): boolean {
    return this.#isRepeated
  }

  /** Applies a duty: a command that the leader itself has proposed, such as the expiry of a session. */
  applyDuty<R extends DutyRequest>(request: R): AnswerTo<R> {
    const duty = duties[request.op] as ((state: State, request: DutyRequest) => AnswerTo<R>) | undefined
    if (duty === undefined) return unknownOperation(request)
    const result = duty(this.#state, request)
    this.#state.waiters.settle()
    return result
  }

  /**
   * Returns the cluster time at which the next timer or the next step of a background job is due. The leader proposes a
   * log entry when that time has passed.
   */
  nextDeadlineMs(): number | undefined {
    const { jobs, timers, timeMs } = this.#core
    const timerMs = timers.nextDeadlineMs()
    if (jobs.queue.length === 0 && this.#state.jobWaits.bySession.size === 0) return timerMs
    return Math.min(Math.max(jobs.dueMs, timeMs + 1), timerMs ?? Number.POSITIVE_INFINITY)
  }

  /**
   * The number of rows that have changed since the last {@link takeChanges}. It indicates the cost of the next call.
   */
  get changedRows(): number {
    return this.#core.rows.changed
  }

  /** Returns the rows that have changed since the last call, one change for each key, and clears that list. */
  takeChanges(): Change[] {
    return this.#core.rows.take()
  }

  /** Yields all rows, in no meaningful order. It is meant for tests, audits and comparisons. */
  *rows(): Generator<RowEntry> {
    for (const row of rowsOf(this.#state)) yield { key: row.rowKey(), value: row.rowValue() }
  }

  /**
   * Checks the whole state, and throws an AssertionError that names the broken rule if the state is inconsistent. It
   * visits every object.
   */
  checkInvariants(): void {
    checkState(this.#state)
  }

  #fire(due: Timed): void {
    const { waiters, locks, sequences } = this.#state
    if (due.timer === 'wait') waiters.timeout(due as Waiter)
    else if (due.timer === 'cycle') waiters.hinted.check(due as CycleCheck)
    else if (due.timer === 'delay') locks.delayOver(due as LockDelay)
    else if (due.timer === 'license') (due as Deadline).fire()
    else if (due.timer === 'lease') this.#leaseOver(due as OwnerLease)
    else if (due.timer === 'userLease') endUserLease(this.#state, (due as UserLease).hold)
    else giveBackNumber(sequences, due as Reservation, 'expired')
  }

  #leaseOver(lease: OwnerLease): void {
    const { sessions } = this.#state
    const session = sessions.table.get(lease.session)!
    releaseOwner(this.#state, session, lease.owner, 'gone')
    closeKeeperIfEmpty(sessions, session)
  }

  #applyWithoutSession({ operation }: ClientCommand): Result {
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
    return jobWaits.isTooEarly(session, result) ? jobWaits.start(session, id, command) : result
  }

  #run(session: Session, id: number, operation: CommandRequest): Result | undefined {
    const command = commandOf.get(operation.op)
    if (command === undefined) return unknownOperation(operation)
    if (this.#state.hardlocks.isOver && grantingOperations.has(operation.op)) {
      const refusal = refuse('noHardlock')
      if (operation.op === 'bundle') noteRefusedBundle(this.#state, session, operation, refusal)
      return refusal
    }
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

/**
 * Returns the refusal for an operation that this version does not support, or for one that opens a session but was sent
 * within a session. Such a command must neither stop the member nor change the state.
 */
function unknownOperation({ op }: { readonly op: string }): Refusal {
  if (Object.hasOwn(commands, op)) return invalid('session', op, expect('ownSession'))
  return invalid('op', op, expect('knownOperation'))
}
