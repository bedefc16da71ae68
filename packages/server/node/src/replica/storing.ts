import type { Change, Ledger } from '@tranca/ledger'
import type { ConfState, HardState, NodeId, Role, StorageAppend } from '@tranca/raft-ts'
import type { IncomingSnapshot, LedgerMeta, NodeStorage } from '@tranca/storage'
import { NodeError } from '../errors.ts'

/** The metadata that the sender of a snapshot transmits before the first chunk. */
export interface SnapshotOffer {
  readonly from: NodeId
  readonly term: number
  readonly meta: LedgerMeta
}

/** A snapshot that was received completely and can be passed to Raft. */
export interface ReceivedSnapshot extends SnapshotOffer {
  readonly incoming: IncomingSnapshot
  /** The ledger that was restored from the snapshot's rows. */
  readonly ledger: Ledger
}

export interface StoringPorts {
  /** Called when a snapshot is installed in the log and on disk. The member must replace its ledger with `ledger`. */
  installed(ledger: Ledger, meta: ReceivedSnapshot['meta']): void
  /** Reports the digest (hash) of this member's ledger at the log index `index`. */
  digest(index: number, digest: string): void
  checkpointWritten(): void
  failed(error: Error): void
}

/** Writes Raft's entries, votes and snapshots, and the ledger's checkpoints, to disk in order. */
export class Storing {
  readonly #storage: NodeStorage
  readonly #ports: StoringPorts
  #received: ReceivedSnapshot | undefined
  /** Resolves when all writes that were requested so far are durable. */
  #tail: Promise<void> = Promise.resolve()
  #isInstalling = false
  /**
   * The number of write requests that have not been passed to the log yet: a snapshot that is being installed, and the
   * requests after it.
   */
  #deferred = 0
  /** Resolves when the latest snapshot is installed. */
  #installed: Promise<void> = Promise.resolve()
  #hardState: HardState

  constructor(storage: NodeStorage, ports: StoringPorts) {
    this.#storage = storage
    this.#ports = ports
    this.#hardState = storage.log.hardState
  }

  /**
   * Allows blocking disk writes only while this member is a follower. On a leader, blocking the process would delay
   * clients.
   */
  leadershipChanged({ role }: { readonly role: Role }): void {
    this.#storage.log.mayBlock = role === 'follower'
  }

  /** The highest index of the local Raft log that is known to be committed. The value may not be on disk yet. */
  get commit(): number {
    return this.#hardState.commit
  }

  /**
   * Keeps a completely received snapshot until Raft decides whether to install it. A snapshot that was kept before is
   * discarded.
   */
  hold(snapshot: ReceivedSnapshot): void {
    const before = this.#received
    this.#received = snapshot
    before?.incoming.abort().catch((error: unknown) => this.#ports.failed(error as Error))
  }

  /** Discards a received snapshot that Raft has decided not to install. */
  release(snapshot: ReceivedSnapshot): void {
    if (this.#received !== snapshot || this.#isInstalling) return
    this.#received = undefined
    snapshot.incoming.abort().catch((error: unknown) => this.#ports.failed(error as Error))
  }

  /** Writes a storage request of Raft to disk. Resolves when this request and all earlier ones are durable. */
  store(request: StorageAppend): Promise<void> {
    const before = this.#tail
    const isDeferred = request.snapshot !== undefined || this.#deferred > 0
    if (request.snapshot) {
      this.#isInstalling = true
      this.#installed = before.then(() => this.#install(request))
    }
    this.#tail = isDeferred ? this.#appendBehind(request, before) : this.#append(request, before)
    return this.#tail
  }

  /**
   * Appends a write request to the log after the current snapshot installation has finished. Delayed requests are
   * appended in order, without waiting for the previous one to become durable. They must reach the log quickly, because
   * the ledger may already apply their entries, and a checkpoint needs the applied entries in the log.
   */
  async #appendBehind(request: StorageAppend, before: Promise<void>): Promise<void> {
    this.#deferred++
    await this.#installed
    const durable = this.#append(request, before)
    this.#deferred--
    await durable
  }

  checkpoint(changes: readonly Change[], at: { index: number; term: number; confState: ConfState }): void {
    this.#checkpoint(changes, at).catch((error: unknown) => this.#ports.failed(error as Error))
  }

  async #checkpoint(
    changes: readonly Change[],
    at: { index: number; term: number; confState: ConfState },
  ): Promise<void> {
    const prepared = await this.#storage.prepareCheckpoint(changes, at)
    this.#ports.digest(at.index, prepared.digest)
    await prepared.write()
    this.#ports.checkpointWritten()
  }

  /**
   * Appends the entries and Raft's hard state to the log, and resolves when they are durable. If there is no entry and
   * no new term or vote, writes nothing and returns `before`.
   */
  #append({ hardState, entries }: StorageAppend, before: Promise<void>): Promise<void> {
    // Skip the disk write if only the commit index has changed, because the leader sends that index again after a
    // crash. The index is still included in the next write, because an audit of the data directory can check only the
    // entries that are recorded as committed.
    const { term, vote } = this.#hardState
    const isVoteChanged = hardState && (hardState.term !== term || hardState.vote !== vote)
    if (hardState) this.#hardState = hardState
    if (entries.length === 0 && !isVoteChanged) return before
    return this.#storage.log.append({ hardState: this.#hardState, entries })
  }

  /**
   * Writes the current commit index to disk, and resolves when it is durable. Called before a graceful stop and after a
   * membership change.
   */
  async settle(): Promise<void> {
    await this.#tail
    const { log } = this.#storage
    // Write the commit index even if the log has already received it. That earlier write may still be in progress, and
    // this write finishes after it.
    const hardState = this.#hardState.commit > log.hardState.commit ? this.#hardState : log.hardState
    await log.append({ hardState, entries: [] })
  }

  async #install(request: StorageAppend): Promise<void> {
    const received = this.#received
    const wanted = request.snapshot!
    if (!received || received.meta.index !== wanted.index) {
      throw new NodeError('STORAGE_FAILED', `the snapshot at ${wanted.index} is not here`)
    }
    const hardState = request.hardState ?? this.#hardState
    const { meta } = await received.incoming.finish({ hardState })
    // Adopt the new commit index only after the snapshot is installed. Before that, the log still has old entries that
    // the snapshot replaces, and the new index would wrongly present them to other members as committed.
    this.#hardState = hardState
    this.#received = undefined
    this.#isInstalling = false
    this.#ports.installed(received.ledger, meta)
  }
}
