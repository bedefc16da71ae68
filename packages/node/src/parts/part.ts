import type { Ledger, LedgerEvent, Result } from '@tranca/ledger'
import type { LockMiss } from '@tranca/ledger/internal'
import type { DutyRequest } from '@tranca/protocol'
import type { Sentence } from '@tranca/tool/sentences'
import type { Config } from '../config/schema.ts'
import type { FindingRound } from '../environment/evaluator.ts'
import type { Leadership, Replica } from '../replica/replica.ts'
import type { Restriction } from '../security/rights.ts'

/** Opens a listener; an address that is not there yet is waited for, where the caller has patience. */
export type Patiently = <T>(address: string, open: () => Promise<T>) => Promise<T>

/**
 * A part of a running member: sessions, clients, licenses, backups. It says by its hooks what it takes part in; the node
 * calls those of all parts, in the order of its list (`node.ts`), and knows nothing else of them.
 *
 * Hooks are called synchronously, in the turn in which the thing happened, and must not throw. What can fail later ends
 * in `context.fail` (the node stops) or in the log. A part makes its own metrics when it is constructed
 * (`context.metrics`).
 *
 * @example
 * // A lamp that is lit where clients are served, and never at two members: it goes out by itself after `lifeMs`, and is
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
 *   // The first entry of this term is committed.
 *   serving() { this.#renew() }
 *
 *   tick() { this.#renew() }
 *
 *   #renew() {
 *     const replica = this.#context.replica()
 *     if (!replica?.isServing) return
 *     const askedMs = this.#context.environment.clock.nowMs()
 *     // One round to the other members, shared with the clients' reads. The life counts from the question on.
 *     replica.read((isLeader) => isLeader && this.#light(askedMs + lifeMs))
 *   }
 *
 *   leadershipChanged({ role }: Leadership) { if (role !== 'leader') this.#putOut() }
 *   stop() { this.#putOut() }
 *
 *   // Without a bulb this member does not stand for election, and health says why.
 *   mayStand() { return hasBulb() }
 *   complaints() { return hasBulb() ? [] : [say('noBulb')] }
 *   status() { return { lamp: this.#isLit ? 'lit' : 'out' } }
 * }
 */
export interface Part {
  // What happens to the node

  /** Before the node meets anybody: opens what it listens on. A failure ends the start. */
  listen?(patiently: Patiently): Promise<void>
  /** All parts listen. */
  start?(): void
  /** It is clear how this node takes part in its cluster: its replica runs. */
  takesPart?(replica: Replica): void
  /** Once in a heartbeat, while the replica runs. */
  tick?(): void
  /** After each tick of Raft's clock, which is several times in a heartbeat. Ticks may come in a burst. */
  raftTick?(): void
  /** The configuration was read again; of this one, only `access` and `log` are in force. */
  reloaded?(config: Config): void
  /** The configuration was read again, and cannot be used. */
  reloadRefused?(error: Error): void
  /** The node stops, for whatever reason; parts stop one after the other. */
  stop?(): void | Promise<void>

  // What happens in the cluster, as far as this node knows

  /** Role, term or leader is another than before. Whoever leads only may begin with `serving`. */
  leadershipChanged?(now: Leadership, before: Leadership): void
  /** This node leads, and a quorum has confirmed it: the first entry of its term is committed and applied. */
  serving?(): void
  /** The ledger has done something, at every member alike. */
  event?(event: LedgerEvent): void
  /** A client's command that had waited has its answer. */
  answered?(session: number, id: number, result: Result): void
  /** A request has ended without its lock, at every member alike. */
  lockMissed?(miss: LockMiss): void
  /** A command of a leader's duties has been applied, at every member alike. */
  applied?(command: DutyRequest, result: Result): void
  /** A snapshot has replaced the ledger. */
  installed?(ledger: Ledger, index: number): void
  /** Who belongs to the cluster, or where members are, may have changed. */
  membersChanged?(): void
  /** A member was removed, this one perhaps. Its id is never used again. */
  memberRemoved?(id: number): void
  /** This leader has evaluated the findings, or has failed to: see `mayRemain`. */
  evaluated?(round: FindingRound): void
  /** All answers of this turn of the event loop have been given. */
  turnEnded?(): void

  /**
   * What takes the messages that the parts of other members send to this one, by their kind (`FrameKind`; they leave by
   * `PeerHub.send`). Only members are heard. It throws on what no member sends: then the connection ends, and the sender
   * is distrusted for a while.
   */
  readonly messages?: ReadonlyMap<number, (from: number, bytes: Buffer) => void>

  // What the node asks of its parts

  /**
   * Whether this node may stand for election, asked when it would, also when leadership is handed to it. One part that
   * says no is enough; those after it in the list are not asked. The node still votes.
   */
  mayStand?(): boolean
  /** Why the node cannot do its work, in sentences of `texts/reports.ts`: health is not ok while there is one. */
  complaints?(): readonly Sentence[]
  /** What needs somebody, though the node does its work. */
  warnings?(restriction?: Restriction): readonly Sentence[]
  /** Its fields of `status`, and of `health`. */
  status?(): object
  health?(restriction?: Restriction): object
  /** Its fields of `node.examine`: what takes a while to find out. */
  examine?(): object | Promise<object>
}

type Hook = keyof Part

/** The parts of one node, in the order in which the node calls them. */
export class Parts {
  readonly #all: readonly Part[]
  readonly #by = new Map<Hook, readonly Part[]>()

  constructor(all: readonly Part[]) {
    this.#all = all
  }

  /** Those that have this hook. */
  with<H extends Hook>(hook: H): readonly (Part & Required<Pick<Part, H>>)[] {
    let found = this.#by.get(hook)
    if (found === undefined) {
      found = this.#all.filter((part) => part[hook] !== undefined)
      this.#by.set(hook, found)
    }
    return found as readonly (Part & Required<Pick<Part, H>>)[]
  }

  /**
   * A message of another member. Where no part takes this kind it is passed over: the other one has a part that this one
   * does not have, by its configuration or as a newer version.
   *
   * @throws what the part throws
   */
  take(kind: number, from: number, bytes: Buffer): void {
    const part = this.with('messages').find(({ messages }) => messages.has(kind))
    part?.messages.get(kind)?.(from, bytes)
  }
}
