import { strict as assert } from 'node:assert'
import { type EventKind, levelMin } from '@tranca/protocol'
import { Namespaces } from './capacity/namespaces.ts'
import type { Stamp } from './entry.ts'
import type { LedgerEvent } from './events.ts'
import { Jobs } from './job/jobs.ts'
import type { Limits } from './limits.ts'
import type { LockMiss } from './lock/miss.ts'
import type { Result } from './result.ts'
import { type Row, type RowKey, Rows } from './rows.ts'
import { Timers } from './timers.ts'

/**
 * The callbacks through which the ledger sends events and the answers of waiting requests, while it applies a command.
 */
export interface Sink {
  /** Receives the answer of a request that was waiting. */
  answer(session: number, id: number, result: Result): void
  event(event: LedgerEvent): void
  /**
   * Receives a report that a lock request has ended without getting its lock. The report is not an event: it has no
   * revision, and it is sent to no client.
   */
  lockMissed?(miss: LockMiss): void
}

/** The id of a member that was removed from the cluster, and the wall clock time of the removal. */
export type Removal = { readonly id: number; readonly wallMs: number }

/**
 * The description of the part of the log that a restore from a backup may have lost: the entries after `index`. Any
 * number may have been issued in these entries.
 */
export type Loss = {
  /** The log index of the last entry in the restored state. */
  readonly index: number
  readonly wallMs: number
  /** A wall-clock time that is not later than the first lost entry. It is absent below `GAP_RULES_LEVEL`. */
  readonly sinceMs?: number
  /** The name of the administrator who restored the cluster. Empty if the cluster detected the loss itself. */
  readonly by: string
  /**
   * The sorted namespaces for which an administrator has accepted that numbering continues after the restore. New
   * counters may begin in these namespaces again.
   */
  readonly accepted: readonly string[]
  /**
   * Present if the loss of log entries was not caused by a restore: the cluster itself detected that it had started
   * from old data. `proof` says how: `less` if members have less data than they once had, or `ahead` if a client or
   * member has seen a later state. `witness` names the members or the client that gave the proof.
   */
  readonly setBack?: { readonly proof: string; readonly witness: string }
  /**
   * True if an administrator has allowed numbering to continue after the restore in every namespace, including
   * namespaces that are created later.
   */
  readonly isAccepted?: boolean
  /**
   * The counters for which a request for a number was refused after a restore, because the restored data does not
   * contain them.
   */
  readonly refused?: readonly NewCounter[]
  readonly floors?: readonly Floor[]
}

export type NewCounter = { readonly sequenceKey: string; readonly scopeKey: string }

/**
 * The starting point for a counter that is missing after a restore. `value` is the last number that was found on the
 * ERP's documents, and the counter will begin after it. The record includes the definition of the counter's sequence.
 */
export type Floor = NewCounter & { readonly value: string }

/**
 * Returns true if no new counter may begin in the namespace, because a restore may have lost numbers and no
 * administrator has accepted that yet.
 */
export function blocksNewCounters(loss: Loss | undefined, namespace: string): boolean {
  return loss !== undefined && loss.isAccepted !== true && !loss.accepted.includes(namespace)
}

/**
 * The record of one Raft term. Its random `nonce` distinguishes it from a term with the same number in a copy of the
 * cluster.
 */
type Term = {
  readonly term: number
  readonly nonce: string
  /** The index of the last log entry that the ledger had applied before this Raft term began. */
  readonly after: number
}

/**
 * A period in which the cluster did not serve. Its limits are the wall clock times of the log entries before and after
 * the period.
 */
export type Interruption = {
  readonly stopMs: number
  readonly startMs: number
  /** True if a session that was opened before this interruption of the cluster was resumed after it. */
  readonly isSurvived?: boolean
}

/**
 * The record of when this cluster did not serve, and of the copies of the cluster that it has detected. Each list has
 * the oldest item first.
 */
export type Service = {
  readonly interruptions: readonly Interruption[]
  /** The latest period in which no production client reached the cluster. `toMs` is absent while the period lasts. */
  readonly cutOff?: { readonly fromMs: number; readonly toMs?: number }
  /**
   * The detected copies of this cluster. Each has the time at which the copy started, and the highest log index that a
   * client has reported from that copy.
   */
  readonly copies: readonly { readonly startMs: number; readonly index: number }[]
}

/**
 * The data that distinguishes this cluster's log history from that of a copy of the same cluster, such as one that was
 * started from old snapshots.
 */
type Lineage = {
  /** The secret key with which leaders sign marks (records of how far the cluster has come, which clients keep). */
  readonly key: string
  /** The most recent Raft terms, oldest first. */
  readonly terms: readonly Term[]
  /** The record of the cluster's interruptions and of its detected copies. */
  readonly service: Service
}

/**
 * The record of the last time that the cluster detected that it had started from old data and so had lost committed
 * entries.
 */
type SetBack = {
  /**
   * The time, in seconds, that the cluster assigned to the detected data loss (see `restoreSecond`). Fencing tokens and
   * ids jump to values based on this time, above all values that the lost log entries may have used.
   */
  readonly second: number
  /**
   * The members whose data proved that the cluster had lost committed entries, as the command `cluster.setBack` listed
   * them.
   */
  readonly members: readonly { readonly id: number; readonly start: number }[]
}

/**
 * The state that all parts of the ledger share: the time, the counters that never decrease, the list of changed rows,
 * the timers and the events. This object is stored as the row `x`.
 */
export class Core implements Row {
  readonly limits: Limits
  readonly sink: Sink
  readonly rows = new Rows()
  readonly timers = new Timers()
  readonly namespaces = new Namespaces()
  readonly jobs = new Jobs(this.rows)
  timeMs = 0
  wallMs = 0
  index = 0
  /** The log index of the entry before the one that is being applied. */
  indexBefore = 0
  /** The ledger's wall clock time before the log entry that is being applied. */
  wallMsBefore = 0
  /** The Raft term of the log entry that is being applied. */
  stampTerm = 0
  /** The Raft term of the last `leader.start`, the command with which each new leader begins. */
  term = 0
  revision = 0
  /** The last fencing token that was issued. The whole ledger has one counter for tokens. */
  token = 0
  /**
   * The most recently removed members. They are kept so that a removed member can be notified of when it was removed.
   */
  removed: readonly Removal[] = []
  /**
   * The last ordinal that was issued. Holdings, waiting requests and timers each get the next ordinal as their `order`,
   * so that all members process them in the same order.
   */
  order = 0
  /** The id of the most recently opened session. */
  session = 0
  /** The largest id that a member has ever had. Member ids are never reused. */
  memberId = 0
  /**
   * The id of the cluster's incarnation (its life between two restores): a number that grows with each restore, and a
   * random part. Members of another incarnation do not belong to this cluster. The id is '' until the first entry of
   * the first leader.
   */
  incarnation = ''
  /** The feature level that all members support. It never decreases. */
  level = levelMin
  loss: Loss | undefined
  lineage: Lineage | undefined
  setBack: SetBack | undefined
  #sharedToken = 0
  dirtyAt = -1
  stored = false
  gone = false

  constructor(sink: Sink, limits: Limits) {
    this.sink = sink
    this.limits = limits
  }

  advance(stamp: Stamp): void {
    assert(
      stamp.index > this.index,
      `entry ${stamp.index} applied after entry ${this.index}: each is applied once`,
    )
    this.indexBefore = this.index
    this.wallMsBefore = this.wallMs
    this.index = stamp.index
    this.stampTerm = stamp.term
    if (stamp.timeMs > this.timeMs) this.timeMs = stamp.timeMs
    // A log entry that changes the cluster's membership carries no wall clock time (0). The ledger then keeps the
    // previous time.
    if (stamp.wallMs > 0) this.wallMs = stamp.wallMs
    this.rows.mark(this)
  }

  nextToken(): number {
    if (this.#sharedToken > 0) return this.#sharedToken
    this.token += 1
    return this.token
  }

  /**
   * Runs the callback `step` with one new fencing token. Every grant in the callback that needs a new token gets this
   * one.
   */
  withOneToken<T>(step: (token: number) => T): T {
    this.#sharedToken = this.nextToken()
    try {
      return step(this.#sharedToken)
    } finally {
      this.#sharedToken = 0
    }
  }

  nextOrder(): number {
    this.order += 1
    return this.order
  }

  // Emits an event that has only the basic fields. Each combination of fields has its own `emit` method, so that each
  // method creates objects of one shape, which V8 optimizes.

  emit(kind: EventKind, namespace: string, name: string, session: number, owner: string): void {
    this.revision += 1
    this.sink.event({ revision: this.revision, kind, namespace, name, session, owner })
  }

  emitToken(
    kind: EventKind,
    namespace: string,
    name: string,
    session: number,
    owner: string,
    token: number,
  ): void {
    this.revision += 1
    this.sink.event({ revision: this.revision, kind, namespace, name, session, owner, token })
  }

  emitValue(
    kind: EventKind,
    namespace: string,
    name: string,
    session: number,
    owner: string,
    value: string,
  ): void {
    this.revision += 1
    this.sink.event({ revision: this.revision, kind, namespace, name, session, owner, value })
  }

  emitReason(
    kind: EventKind,
    namespace: string,
    name: string,
    session: number,
    owner: string,
    value: string,
    reason: string,
  ): void {
    this.revision += 1
    this.sink.event({ revision: this.revision, kind, namespace, name, session, owner, value, reason })
  }

  /** Emits a license event. `units` is the number of units by which the use has grown or shrunk. */
  emitLicense(
    kind: EventKind,
    namespace: string,
    name: string,
    session: number,
    owner: string,
    token: number,
    units: number,
    reason: string,
    grant?: number,
  ): void {
    this.revision += 1
    const value = String(units)
    const event = { revision: this.revision, kind, namespace, name, session, owner, token, value, reason }
    this.sink.event(grant === undefined ? event : { ...event, grant })
  }

  rowKey(): RowKey<'x'> {
    return 'x'
  }

  rowValue() {
    return {
      timeMs: this.timeMs,
      wallMs: this.wallMs,
      index: this.index,
      term: this.term,
      revision: this.revision,
      token: this.token,
      order: this.order,
      session: this.session,
      memberId: this.memberId,
      removed: this.removed,
      incarnation: this.incarnation,
      level: this.level,
      ...(this.loss && { loss: this.loss }),
      ...(this.lineage && { lineage: this.lineage }),
      ...(this.setBack && { setBack: this.setBack }),
      ...(this.namespaces.budget && { budget: this.namespaces.budget }),
      ...(this.namespaces.limits.length > 0 && { memoryLimits: this.namespaces.limits }),
    }
  }
}
