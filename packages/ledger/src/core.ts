import { strict as assert } from 'node:assert'
import type { EventKind } from '@tranca/protocol'
import { Namespaces } from './capacity/namespaces.ts'
import type { Stamp } from './entry.ts'
import type { LedgerEvent } from './events.ts'
import { Jobs } from './job/jobs.ts'
import type { Limits } from './limits.ts'
import type { LockMiss } from './lock/miss.ts'
import type { Result } from './result.ts'
import { type Row, type RowKey, Rows } from './rows.ts'
import { Timers } from './timers.ts'

/** Where answers of waiting requests and events go, while a command is applied. */
export interface Sink {
  /** The answer of a request that was waiting. */
  answer(session: number, id: number, result: Result): void
  event(event: LedgerEvent): void
  /** A request has ended without its lock. This is no event: it has no revision, and no client hears of it. */
  lockMissed?(miss: LockMiss): void
}

/** Members of an older version forget the wall clock with such an entry, and all must write the same rows. */
const KEEPS_WALL_LEVEL = 3

/** A member that was removed, and when. */
export type Removal = { readonly id: number; readonly wallMs: number }

/**
 * The part of the log that a restore may have lost: entries after `index`, in which any number may have been
 * issued.
 */
export type Loss = {
  /** Where the restored state ended. */
  readonly index: number
  readonly wallMs: number
  /** Who restored it. */
  readonly by: string
  /** Namespaces of which it was accepted that numbers may go on, in order: new counters begin there again. */
  readonly accepted: readonly string[]
  /** Nobody restored it: the cluster found that it was set back. `proof` is `less` or `ahead`, as in the history. */
  readonly setBack?: { readonly proof: string; readonly witness: string }
  /** Every namespace is accepted, also one that begins later. */
  readonly isAccepted?: boolean
  /** Counters that did not exist when a program asked for them. */
  readonly refused?: readonly NewCounter[]
  readonly floors?: readonly Floor[]
}

export type NewCounter = { readonly sequenceKey: string; readonly scopeKey: string }

/** The last number on the documents of a counter whose sequence has no definition yet. */
export type Floor = NewCounter & { readonly value: string }

/** Whether no counter may begin in the namespace. */
export function isClosed(loss: Loss | undefined, namespace: string): boolean {
  return loss !== undefined && loss.isAccepted !== true && !loss.accepted.includes(namespace)
}

/** One term of this history. */
type Term = {
  readonly term: number
  readonly nonce: string
  /** The last entry that the ledger had applied before this term. */
  readonly after: number
}

/** A time in which the cluster did not serve: the wall clocks of the entries before and after it. */
export type Interruption = {
  readonly stopMs: number
  readonly startMs: number
  /** A session from before it was resumed after it. */
  readonly isSurvived?: boolean
}

/** When this history has served, and which copies of it are known. In each list, the oldest comes first. */
export type Service = {
  readonly interruptions: readonly Interruption[]
  /** The last time in which no client of production reached the cluster. Without `toMs`, it still lasts. */
  readonly cutOff?: { readonly fromMs: number; readonly toMs?: number }
  /** The latest mark that was shown of each. */
  readonly copies: readonly { readonly startMs: number; readonly index: number }[]
}

/** What tells this history from another one of the same cluster. */
type Lineage = {
  /** The secret with which leaders sign their marks. */
  readonly key: string
  /** The oldest comes first. */
  readonly terms: readonly Term[]
  /** Absent below level 7. */
  readonly service?: Service
}

/** The last time that the cluster found that it was set back. */
type SetBack = {
  /** As the second of a restore. */
  readonly second: number
  /** The members that proved it, as in the duty. */
  readonly members: readonly { readonly id: number; readonly start: number }[]
}

/**
 * The state that all parts of the ledger share: time, the counters that never go back, changed rows, timers
 * and events. It is itself the row `x`.
 */
export class Core implements Row {
  readonly limits: Limits
  readonly sink: Sink
  readonly rows = new Rows()
  readonly timers = new Timers()
  readonly namespaces: Namespaces = new Namespaces(this)
  readonly jobs = new Jobs(this.rows)
  timeMs = 0
  wallMs = 0
  index = 0
  /** The index before the entry that is being applied. */
  indexBefore = 0
  /** The wall clock before that entry. */
  wallMsBefore = 0
  /** Of the entry that is being applied. */
  stampTerm = 0
  /** The term of the last `leader.start`. */
  term = 0
  revision = 0
  /** Last fencing token given out, of the whole ledger. */
  token = 0
  /** The last members that were removed, so that they can be told when. */
  removed: readonly Removal[] = []
  /** Last order number: of holdings, waiters and timers. */
  order = 0
  /** Last session number. */
  session = 0
  /** Largest id that a member ever had: ids are not used again. */
  memberId = 0
  /**
   * Which life of the cluster this is: how often it was begun or restored, and something random. Members of
   * another incarnation are strangers. '' until the first leader's first entry.
   */
  incarnation = ''
  /** The feature level that all members have: it only grows. */
  level = 1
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
    // An entry that changes the members brings no wall clock: the last one known holds.
    if (stamp.wallMs > 0 || this.level < KEEPS_WALL_LEVEL) this.wallMs = stamp.wallMs
    this.rows.mark(this)
  }

  nextToken(): number {
    if (this.#sharedToken > 0) return this.#sharedToken
    this.token += 1
    return this.token
  }

  /** All that is granted by `step` gets one token. */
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

  // Each of them makes objects of one shape.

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

  /** `units` that changed: more or fewer in use. */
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
      ...(this.level > 1 && { level: this.level }),
      ...(this.loss && { loss: this.loss }),
      ...(this.lineage && { lineage: this.lineage }),
      ...(this.setBack && { setBack: this.setBack }),
      ...(this.namespaces.budget && { budget: this.namespaces.budget }),
      ...(this.namespaces.limits.length > 0 && { memoryLimits: this.namespaces.limits }),
    }
  }
}
