import { fail } from './errors.ts'
import type { Index, NodeId } from './types.ts'

/**
 * A linearizable read that waits until a quorum confirms the leader. `from` is the requesting member; it is 0 or the
 * leader's own id if the read was requested at the leader.
 */
export interface PendingRead {
  readonly from: NodeId
  readonly context: string
  /** The commit index at the time when the read arrived. The read must see the state of at least this index. */
  readonly index: Index
  /** The members that have confirmed the leader since the read arrived, including the leader itself. */
  readonly acks: Map<NodeId, boolean>
}

/**
 * The queue of reads that wait until a quorum confirms that this node is still the leader (Raft dissertation, section
 * 6.4). The reads are in order of arrival, and the confirmation of one read also confirms all earlier reads.
 */
export class ReadQueue {
  readonly #reads = new Map<string, PendingRead>()
  #order: PendingRead[] = []

  get size(): number {
    return this.#order.length
  }

  /** The reads that wait for confirmation by a quorum, in order of arrival. */
  get pending(): readonly PendingRead[] {
    return this.#order
  }

  /**
   * Adds a read to the queue. If a read with the same `context` is already waiting, the call is a retry and is ignored.
   */
  add(from: NodeId, context: string, index: Index): void {
    if (this.#reads.has(context)) return
    const read: PendingRead = { from, context, index, acks: new Map() }
    this.#reads.set(context, read)
    this.#order.push(read)
  }

  /**
   * Records that member `from` has confirmed the leader for the read `context`. Returns that read, or undefined if no
   * such read is waiting.
   */
  acknowledge(from: NodeId, context: string): PendingRead | undefined {
    const read = this.#reads.get(context)
    read?.acks.set(from, true)
    return read
  }

  /** Removes the read `confirmed` and all earlier reads from the queue, and returns them. */
  takeThrough(confirmed: PendingRead): readonly PendingRead[] {
    const at = this.#order.indexOf(confirmed)
    if (at < 0) fail(`reads: ${confirmed.context} is confirmed, but not in the queue`)
    const taken = this.#order.slice(0, at + 1)
    this.#order = this.#order.slice(at + 1)
    for (const read of taken) this.#reads.delete(read.context)
    return taken
  }

  /**
   * The context (identifier) of the newest waiting read, or '' if there is none. Heartbeats carry this context, because
   * confirming the newest read also confirms all earlier reads.
   */
  get lastContext(): string {
    return this.#order.at(-1)?.context ?? ''
  }
}
