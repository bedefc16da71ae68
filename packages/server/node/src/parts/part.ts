import type { Ledger, LedgerEvent, Result } from '@tranca/ledger'
import type { LockMiss } from '@tranca/ledger/internal'
import type { DutyRequest } from '@tranca/protocol'
import type { Sentence } from '@tranca/tool/sentences'
import type { Config } from '../config/schema.ts'
import type { FindingRound } from '../environment/evaluator.ts'
import type { Leadership, Replica } from '../replica/replica.ts'
import type { Restriction } from '../security/rights.ts'

/**
 * A function that opens a listener by calling `open`. If the member was started with the `patience` option, the
 * function retries while the address is not available yet.
 */
export type ListenWithRetry = <T>(address: string, open: () => Promise<T>) => Promise<T>

/**
 * A part is one component of a running member, such as sessions, clients, licenses or backups. A part implements the
 * hooks for the events that it needs. The member calls each hook on all parts, in the order of the list in
 * `assembly/assemble.ts`.
 *
 * Hooks are called synchronously, in the event loop turn of the event. They must not throw, except where a hook's
 * comment allows it. Errors of asynchronous work go to `context.fail`, which stops the member, or to the log. A part
 * registers its metrics in its constructor, with `context.metrics`.
 *
 * @example
 * // A lamp that is lit at the leader, and never at two members at once. It goes out by itself after `lifeMs`, and is
 * // renewed only while a quorum confirms this leader.
 * class Lamp implements Part {
 *   readonly #context: NodeContext
 *   #isLit = false
 *
 *   constructor(context: NodeContext) {
 *     this.#context = context
 *     context.metrics.gauge('tranca_lamp_lit', '1 while the lamp is lit', () => Number(this.#isLit))
 *   }
 *
 *   // The first entry of this leader's term is committed.
 *   serving() { this.#renew() }
 *
 *   tick() { this.#renew() }
 *
 *   #renew() {
 *     const replica = this.#context.replica()
 *     if (!replica?.isServing) return
 *     const askedMs = this.#context.environment.clock.nowMs()
 *     // One ReadIndex round, shared with the clients' reads. The lamp's lifetime starts when the round is requested.
 *     replica.read((isLeader) => isLeader && this.#light(askedMs + lifeMs))
 *   }
 *
 *   leadershipChanged({ role }: Leadership) { if (role !== 'leader') this.#putOut() }
 *   stop() { this.#putOut() }
 *
 *   // Without a bulb, this member does not become a candidate, and the health report says why.
 *   mayStand() { return hasBulb() }
 *   complaints() { return hasBulb() ? [] : [say('noBulb')] }
 *   status() { return { lamp: this.#isLit ? 'lit' : 'out' } }
 * }
 */
export interface Part {
  // The hooks in this section report the lifecycle of the local member.

  /**
   * Opens the component's listeners, before the member contacts any other member. An error aborts the member's start.
   */
  listen?(patiently: ListenWithRetry): Promise<void>
  /** Called at the member's start, after all components have opened their listeners. */
  start?(): void
  /** Called when it is decided how this member takes part in its cluster, and its Raft replica has started. */
  takesPart?(replica: Replica): void
  /** Called once per heartbeat interval while the member's Raft replica runs. */
  tick?(): void
  /**
   * Called after each tick of Raft's clock, which is several times per heartbeat interval. Ticks may arrive in a burst.
   */
  raftTick?(): void
  /**
   * Called after the configuration was reloaded. Only the sections `access` and `log` of the new `config` are in
   * effect, and the backup command.
   */
  reloaded?(config: Config): void
  /** Called when a reload of the configuration has failed because the new configuration is invalid. */
  reloadRefused?(error: Error): void
  /** Called when the member stops, for any reason. The components are stopped one after the other. */
  stop?(): void | Promise<void>

  // The hooks in this section report events in the cluster, as the local member sees them.

  /**
   * Called when the Raft role, term or leader has changed. Work that only a leader may do must wait for the `serving`
   * hook.
   */
  leadershipChanged?(now: Leadership, before: Leadership): void
  /**
   * Called when this member is the leader and a quorum has confirmed it: the first entry of its term is committed and
   * applied.
   */
  serving?(): void
  /** Called for each event that the ledger emits. All members get the same events. */
  event?(event: LedgerEvent): void
  /** Called when the ledger produces the result of a client's command that was waiting, for example for a lock. */
  answered?(session: number, id: number, result: Result): void
  /** Called on every member when a lock request has ended without getting the lock, because another owner holds it. */
  lockMissed?(miss: LockMiss): void
  /** Called on every member after the ledger has applied a duty (a command that the leader itself proposed). */
  applied?(command: DutyRequest, result: Result): void
  /** Called when a snapshot, or a step in the conversion of old data, has replaced the ledger. */
  installed?(ledger: Ledger, index: number): void
  /** Called when the list of cluster members, or their addresses, may have changed. */
  membersChanged?(): void
  /** Called when a member, possibly the local one, was removed from the cluster. Its id is never used again. */
  memberRemoved?(id: number): void
  /**
   * Called on the leader after each round of health checks, with the problems that it found. Some checks may have
   * failed to run, so a problem that is not listed may still exist. Use `mayRemain` to find out.
   */
  evaluated?(round: FindingRound): void
  /** Called when all responses of the current event loop turn have been produced. */
  turnEnded?(): void

  /**
   * The handlers for messages that components of other members send to this component with `PeerHub.send`, keyed by
   * `FrameKind`. Only messages of accepted members arrive. A handler throws on an invalid message. The connection is
   * then closed, and the sender is refused for a while.
   */
  readonly messages?: ReadonlyMap<number, (from: number, bytes: Buffer) => void>

  // The hooks in this section are queries that the member sends to its parts (components).

  /**
   * Returns whether this member may become a candidate. Called before each election that the member would start, also
   * when leadership is transferred to it. The first component that returns false decides, and later components are not
   * called. The member still votes.
   */
  mayStand?(): boolean
  /**
   * Returns the problems that prevent the member from working, as messages from `texts/reports.ts`. The health check
   * fails while there is such a problem.
   */
  complaints?(): readonly Sentence[]
  /** Returns the problems that need an administrator's attention although the member still works. */
  warnings?(restriction?: Restriction): readonly Sentence[]
  /**
   * Returns the fields that this component adds to the member's `status` report. The `health` hook does the same for
   * the health report.
   */
  status?(): object
  health?(restriction?: Restriction): object
  /**
   * Returns the fields that this component adds to the `node.examine` diagnostic, which is for checks that take some
   * time.
   */
  examine?(): object | Promise<object>
}

type Hook = keyof Part

/** The parts (components) of one member, in the order in which the member calls their hooks. */
export class Parts {
  readonly #all: readonly Part[]
  readonly #by = new Map<Hook, readonly Part[]>()

  constructor(all: readonly Part[]) {
    this.#all = all
  }

  /** Returns the components that implement the given hook. */
  with<H extends Hook>(hook: H): readonly (Part & Required<Pick<Part, H>>)[] {
    const found = this.#by.getOrInsertComputed(hook, () =>
      this.#all.filter((part) => part[hook] !== undefined),
    )
    return found as readonly (Part & Required<Pick<Part, H>>)[]
  }

  /**
   * Passes a message from another member to the component that handles its kind. A message without a handler is
   * ignored, because the sender may have an additional component through its configuration or a newer version.
   *
   * @throws any error that the handler throws
   */
  take(kind: number, from: number, bytes: Buffer): void {
    const part = this.with('messages').find(({ messages }) => messages.has(kind))
    part?.messages.get(kind)?.(from, bytes)
  }
}
