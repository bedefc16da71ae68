import { Buffer } from 'node:buffer'
import type { Context } from './directory.ts'
import { ledgerNumber } from './directory.ts'
import type { DurableLog } from './durable-log.ts'
import { isDiskFailure, StorageError } from './errors.ts'
import { LedgerStore, type PreparedCheckpoint } from './ledger-store.ts'
import { SnapshotBuilder } from './snapshot/receive.ts'
import type { OutgoingSnapshot } from './snapshot/send.ts'
import { openSnapshot } from './snapshot/send.ts'
import type { Joined, Superblock, SuperblockState } from './superblock.ts'
import type { Change, CheckpointMeta, HardState, LedgerMeta, RaftSnapshot, Row } from './types.ts'

export interface Recovered {
  /** Entries of the log that must be applied again after the checkpoint, once they are known to be committed. */
  readonly fromIndex: number
  readonly toIndex: number
  /** A last write that a crash cut off, or a repaired copy of the superblock: for the node's log. */
  readonly notes: readonly string[]
}

export interface IncomingSnapshot {
  readonly meta: LedgerMeta
  /** Chunks in the order in which they were sent. Throws SNAPSHOT_DAMAGED. */
  write(chunk: Buffer): Promise<void>
  /**
   * All data has arrived: checks the count and the hash, and reads everything back before it is used. `finish` then
   * does not repeat this and returns no rows. Throws SNAPSHOT_DAMAGED; the snapshot is dropped.
   */
  verify(): Promise<Row[]>
  /**
   * Checks the count and the hash, makes it the current ledger, and lets the log begin after it, with `hardState` if
   * given. A crash before this resolves leaves the old state or the new one. Request no append between this call and
   * its end.
   */
  finish(options?: {
    hardState?: HardState
    onRow?: (row: Row) => void
  }): Promise<{ meta: LedgerMeta; rows: Row[] }>
  abort(): Promise<void>
}

/** The open directory of one node. */
export class NodeStorage {
  readonly log: DurableLog
  /** This start has created the directory. */
  readonly isNew: boolean
  /** How often this directory was started, including this time. */
  readonly starts: number
  readonly recovered: Recovered
  /** The loaded rows of the ledger; empty if `onRow` received them. Call `releaseRows` after restoring them. */
  rows: Row[]
  readonly #context: Context
  readonly #superblock: Superblock
  #ledger: LedgerStore
  #exclusive: Promise<unknown> = Promise.resolve()
  #receiving = false
  /** The disk failed under a snapshot that was being received. */
  #failedReceiving: StorageError | undefined
  /** Discards the snapshot that is being received. */
  #discard: (() => Promise<void>) | undefined
  #closed: Promise<void> | undefined

  constructor(parts: {
    context: Context
    log: DurableLog
    ledger: LedgerStore
    superblock: Superblock
    isNew: boolean
    recovered: Recovered
    rows: Row[]
  }) {
    this.#context = parts.context
    this.log = parts.log
    this.#ledger = parts.ledger
    this.#superblock = parts.superblock
    this.isNew = parts.isNew
    this.starts = parts.superblock.state.starts
    this.recovered = parts.recovered
    this.rows = parts.rows
  }

  /** Of the last durable checkpoint. */
  get meta(): LedgerMeta {
    return this.#ledger.meta
  }

  get rejoining(): boolean {
    return this.#superblock.state.rejoining
  }

  /** Members whose logs are proved to be another history than this node's log. */
  get forks(): SuperblockState['forks'] {
    return this.#superblock.state.forks
  }

  get superblock(): SuperblockState {
    return this.#superblock.state
  }

  get status(): 'open' | 'full' | 'failed' | 'closed' {
    if (this.#closed !== undefined) return 'closed'
    return this.failure === undefined ? this.log.status : 'failed'
  }

  /** The failure of the log, the ledger, a snapshot or the superblock, after which the node must stop. */
  get failure(): StorageError | undefined {
    return (
      this.log.failure ??
      this.#ledger.failure ??
      this.#failedReceiving ??
      (this.#closed !== undefined ? undefined : this.#superblock.failure)
    )
  }

  releaseRows(): void {
    this.rows = []
  }

  /**
   * Takes changed rows. The digest at `meta.index` is known at once, for the comparison with other members. `write`
   * makes it the durable checkpoint and cuts the log before it. Checkpoints are written in the order in which they were
   * prepared; one that is never written is included in the next.
   */
  async prepareCheckpoint(changes: readonly Change[], meta: CheckpointMeta): Promise<PreparedCheckpoint> {
    const ledger = this.#ledger
    const point = this.log.point(meta.index)
    if (point === undefined) {
      throw new StorageError('LIMIT', `a checkpoint at ${meta.index}, where the log has no entry`)
    }
    const prepared = await ledger.prepare(changes, { ...meta, sum: point.sum })
    return {
      meta: prepared.meta,
      digest: prepared.digest,
      write: () => this.#alone(() => this.#writeCheckpoint(ledger, prepared)),
    }
  }

  async checkpoint(changes: readonly Change[], meta: CheckpointMeta): Promise<LedgerMeta> {
    const prepared = await this.prepareCheckpoint(changes, meta)
    await prepared.write()
    return prepared.meta
  }

  openSnapshot(): Promise<OutgoingSnapshot> {
    return openSnapshot(this.#ledger, this.#context.limits)
  }

  /**
   * One at a time; throws SNAPSHOT_IN_PROGRESS. After a failure of the disk, this one and all later ones write nothing any
   * more.
   */
  async receiveSnapshot(meta: LedgerMeta): Promise<IncomingSnapshot> {
    if (this.#closed !== undefined) throw new StorageError('CLOSED', 'the directory is closed')
    if (this.#receiving)
      throw new StorageError('SNAPSHOT_IN_PROGRESS', 'a snapshot is being received already')
    this.#receiving = true
    const { directory, stores, limits } = this.#context
    const folder = `ledger-${ledgerNumber(this.#superblock.state.ledger.folder) + 1}`
    let over = false
    const end = () => {
      over = true
      this.#receiving = false
      this.#discard = undefined
    }
    const builder = await this.#unlessFailed(() =>
      SnapshotBuilder.begin(stores, `${directory}/${folder}`, limits, meta),
    ).catch((error: unknown) => {
      end()
      throw error
    })
    /** Read back and ready to become the current ledger. */
    let next: LedgerStore | undefined
    const discard = async () => {
      await next?.close().catch(() => {})
      await builder.abort()
    }
    this.#discard = discard
    const check = () => {
      // Whoever closes the directory drops the snapshot: nothing may refer to it from then on.
      if (over || this.#closed !== undefined)
        throw new StorageError('CLOSED', 'the snapshot is finished or aborted')
    }
    const complete = async (onRow: (row: Row) => void) => {
      try {
        next ??= await this.#unlessFailed(() => builder.complete(onRow))
        return next
      } catch (error) {
        await discard().catch(() => {})
        throw error
      }
    }
    return {
      meta,
      write: async (chunk) => {
        check()
        await this.#unlessFailed(() => builder.write(chunk))
      },
      verify: async () => {
        check()
        const rows: Row[] = []
        await complete((row) => rows.push(row)).catch((error: unknown) => {
          end()
          throw error
        })
        return rows
      },
      finish: async (options = {}) => {
        check()
        try {
          const rows: Row[] = []
          const onRow = options.onRow ?? ((row: Row) => rows.push(row))
          await this.#alone(async () => {
            const store = await complete(onRow)
            await this.#context.disk.syncDirectory(directory)
            await this.#switchTo(store, folder, options.hardState)
          })
          return { meta, rows }
        } finally {
          end()
        }
      },
      abort: async () => {
        if (over) return
        over = true
        try {
          await discard()
        } finally {
          end()
        }
      },
    }
  }

  async setForks(forks: SuperblockState['forks']): Promise<void> {
    await this.#superblock.update({ forks: forks.map(({ id, index }) => ({ id, index })) })
  }

  /** Keeps what this node has learned about other incarnations of its cluster. */
  async rememberIncarnations(facts: Pick<SuperblockState, 'supersededBy' | 'oldServedMs'>): Promise<void> {
    await this.#superblock.update(facts)
  }

  /** From this start on, numbered `at`, the node takes part without a vote. */
  async beginToJoin(joined: Joined): Promise<void> {
    await this.#superblock.update({ rejoining: true, joined, starts: joined.at })
  }

  /** The node has caught up and may vote again. `starts`: the number of this start. */
  async endToJoin(starts: number): Promise<void> {
    await this.#superblock.update({ rejoining: false, starts })
  }

  /** @deprecated Use {@link beginToJoin} and {@link endToJoin}. */
  async setRejoining(rejoining: boolean, { startsAtLeast = 0 } = {}): Promise<void> {
    const starts = Math.max(this.#superblock.state.starts, startsAtLeast)
    await (rejoining ? this.beginToJoin({ at: starts, as: 'less' }) : this.endToJoin(starts))
  }

  /** @deprecated The ledger has what members remember of each other. */
  get peers(): NonNullable<SuperblockState['peers']> {
    return this.#superblock.state.peers ?? {}
  }

  /** @deprecated See {@link peers}. Rejects with LIMIT if the superblock is full. */
  async rememberPeer(id: string, { starts, lastIndex }: NodeStorage['peers'][string]): Promise<void> {
    await this.#superblock.update({ peers: { ...this.peers, [id]: { starts, lastIndex } } })
  }

  /** @deprecated See {@link peers}. */
  async forgetPeer(id: string): Promise<void> {
    const { [id]: _gone, ...peers } = this.peers
    await this.#superblock.update({ peers })
  }

  /** The directories that found the cluster together with this one; set before the founding. */
  async rememberFounding(founding: SuperblockState['founding']): Promise<void> {
    await this.#superblock.update({ founding })
  }

  /**
   * Begins a new or restored cluster: its first rows become the ledger, and the log begins after `meta.index`. Only for
   * an empty directory. A crash leaves the directory empty or founded.
   */
  async found(changes: readonly Change[], meta: CheckpointMeta, hardState?: HardState): Promise<LedgerMeta> {
    if (this.#ledger.meta.index !== 0 || this.log.lastIndex() !== 0) {
      throw new StorageError(
        'LIMIT',
        `the directory is at index ${this.log.lastIndex()}: it cannot be founded again`,
      )
    }
    const { directory, disk, stores, limits } = this.#context
    const folder = `ledger-${ledgerNumber(this.#superblock.state.ledger.folder) + 1}`
    const empty = { index: 0, term: 0, sum: 0, confState: meta.confState }
    const next = await LedgerStore.create(stores, `${directory}/${folder}`, limits, empty)
    await (await next.prepare(changes, { ...meta, sum: 0 })).write()
    await disk.syncDirectory(directory)
    await this.#alone(() => this.#switchTo(next, folder, hardState))
    return this.#ledger.meta
  }

  /** Finishes the requested work, records a clean stop, and releases the lock. Never throws after a failure. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    await this.#exclusive.catch(() => {})
    await this.#discard?.().catch(() => {})
    await this.log.close()
    if (this.log.failure === undefined) {
      await this.#superblock.update({ log: this.log.evidence, clean: true }).catch(() => {})
    }
    await this.#superblock.close().catch(() => {})
    // This comes last, because it holds the lock.
    await this.#ledger.close().catch(() => {})
  }

  async #writeCheckpoint(ledger: LedgerStore, prepared: PreparedCheckpoint): Promise<void> {
    // A snapshot installed meanwhile is newer than anything prepared before it.
    if (ledger !== this.#ledger) return
    // The ledger on disk must never be ahead of the log.
    await this.log.whenDurable(prepared.meta.index)
    await prepared.write()
    const { meta } = ledger
    this.log.setSnapshot(snapshotOf(meta))
    await this.#superblock.update({ checkpoint: meta.index, log: this.log.evidence })
    await this.log.compact(meta.index)
  }

  async #switchTo(next: LedgerStore, folder: string, hardState: HardState | undefined): Promise<void> {
    const { stores } = this.#context
    const { index, term, sum } = next.meta
    await this.#superblock.update({
      ledger: { folder, baseIndex: index, baseTerm: term, baseSum: sum },
      checkpoint: index,
      log: this.log.evidence,
    })
    const before = this.#ledger
    this.#ledger = next
    await this.log.append({
      snapshot: { index, term, sum },
      ...(hardState === undefined ? {} : { hardState }),
    })
    this.log.setSnapshot(snapshotOf(next.meta))
    // The next start removes the rest.
    await before
      .close()
      .then(() => stores.remove(before.path))
      .catch(() => {})
    await this.log.compact(index)
  }

  /** The disk may have lost what a failed call should have written, and would report success the next time. */
  async #unlessFailed<T>(write: () => Promise<T>): Promise<T> {
    if (this.failure !== undefined) throw this.failure
    try {
      return await write()
    } catch (error) {
      if (isDiskFailure(error)) this.#failedReceiving ??= error
      throw error
    }
  }

  #alone<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#exclusive.then(work)
    this.#exclusive = done.catch(() => {})
    return done
  }
}

/** A checkpoint in the form of raft-ts; the rows are sent separately. */
export function snapshotOf(meta: LedgerMeta): RaftSnapshot {
  return { index: meta.index, term: meta.term, confState: meta.confState, data: Buffer.alloc(0) }
}
