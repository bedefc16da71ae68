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
  /**
   * The index of the first log entry after the checkpoint. The entries from `fromIndex` to `toIndex` must be applied
   * again, once they are known to be committed.
   */
  readonly fromIndex: number
  readonly toIndex: number
  /**
   * Messages for the node's diagnostic log about repairs made during the start, such as dropping a write that a crash
   * interrupted, or repairing a copy of the superblock (the metadata file).
   */
  readonly notes: readonly string[]
}

export interface IncomingSnapshot {
  readonly meta: LedgerMeta
  /**
   * Stores the next chunk of the snapshot. Pass the chunks in the order in which they were sent. Throws
   * SNAPSHOT_DAMAGED for a damaged or misplaced chunk.
   */
  write(chunk: Buffer): Promise<void>
  /**
   * Checks the count and hash of the received rows, and reads all rows back from disk and returns them. Call it after
   * the last chunk. A later `finish` skips these steps and returns no rows. If the check fails, the method throws
   * SNAPSHOT_DAMAGED and discards the snapshot.
   */
  verify(): Promise<Row[]>
  /**
   * Installs the received snapshot: checks the count and hash of its rows, makes it the current ledger, and resets the
   * log to begin after it. `hardState`, if given, is written with the reset. A crash during the call leaves either the
   * old state or the new one. Do not append to the log until the promise settles.
   */
  finish(options?: {
    hardState?: HardState
    onRow?: (row: Row) => void
  }): Promise<{ meta: LedgerMeta; rows: Row[] }>
  abort(): Promise<void>
}

/** The open data directory of one node, with its Raft log, its ledger checkpoint and its metadata. */
export class NodeStorage {
  readonly log: DurableLog
  /** True if the data directory was created during this start of the node. */
  readonly isNew: boolean
  /** The number of times that a node has started with this data directory, including the current start. */
  readonly starts: number
  readonly recovered: Recovered
  /**
   * The ledger rows that were loaded from the checkpoint. The list is empty if the option `onRow` received the rows.
   * Call `releaseRows` after restoring the ledger, to free the memory.
   */
  rows: Row[]
  readonly #context: Context
  readonly #superblock: Superblock
  #ledger: LedgerStore
  #exclusive: Promise<unknown> = Promise.resolve()
  #receiving = false
  /**
   * The disk error that occurred while a received snapshot was being stored, if any. After such an error, the storage
   * counts as failed.
   */
  #failedReceiving: StorageError | undefined
  /** The function that discards the snapshot that is being received, or undefined if there is no such snapshot. */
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

  /** The metadata of the last durable checkpoint. */
  get meta(): LedgerMeta {
    return this.#ledger.meta
  }

  get rejoining(): boolean {
    return this.#superblock.state.rejoining
  }

  /**
   * The members whose logs are proven to have diverged from this node's log: they hold another history of the cluster.
   */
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

  /**
   * The error with which writing the log, the ledger, a snapshot or the metadata file has failed, if any. After such an
   * error, the node must stop.
   */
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
   * Prepares a checkpoint from the changed rows. The result has the hash of all rows at `meta.index` before anything is
   * written, for comparison with other members. The result's `write` makes the checkpoint durable and compacts the log
   * before it. Checkpoints are written in the order in which they were prepared. The changes of a checkpoint that is
   * never written are included in the next one.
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
      write: () => this.#runExclusive(() => this.#writeCheckpoint(ledger, prepared)),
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
   * Starts to receive a snapshot into a new ledger folder. Throws SNAPSHOT_IN_PROGRESS if another snapshot is being
   * received. After a disk failure, neither this snapshot nor a later one writes anything more.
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
    /**
     * The ledger store built from the snapshot. It is set once the store has been read back and is ready to become the
     * current ledger.
     */
    let next: LedgerStore | undefined
    const discard = async () => {
      await next?.close().catch(() => {})
      await builder.abort()
    }
    this.#discard = discard
    const check = () => {
      // Refuse calls after the snapshot has ended or the directory was closed. Closing the directory discards the
      // snapshot, so the snapshot must not be installed afterward.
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
          await this.#runExclusive(async () => {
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

  /**
   * Durably stores what this node has learned about other incarnations of its cluster. An incarnation is the life of
   * the cluster between two restores.
   */
  async rememberIncarnations(facts: Pick<SuperblockState, 'supersededBy' | 'oldServedMs'>): Promise<void> {
    await this.#superblock.update(facts)
  }

  /**
   * Durably records that the node takes part in the cluster without a vote. `joined.at` is the value of the node's
   * start counter from which this applies.
   */
  async beginToJoin(joined: Joined): Promise<void> {
    await this.#superblock.update({ rejoining: true, joined, starts: joined.at })
  }

  /**
   * Durably records that the node has caught up and may vote again. `starts` is the value to store in the counter of
   * the node's starts.
   */
  async endToJoin(starts: number): Promise<void> {
    await this.#superblock.update({ rejoining: false, starts })
  }

  /**
   * Durably stores the node ids and data directory ids of the members with which this node creates the cluster. Call it
   * before the cluster is created.
   */
  async rememberFounding(founding: SuperblockState['founding']): Promise<void> {
    await this.#superblock.update({ founding })
  }

  /**
   * Initializes an empty data directory for a new or restored cluster: `changes` become the ledger's first rows, and
   * the log begins after `meta.index`. Throws if the directory is not empty. A crash leaves the directory either empty
   * or fully initialized.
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
    await this.#runExclusive(() => this.#switchTo(next, folder, hardState))
    return this.#ledger.meta
  }

  /**
   * Finishes the pending writes, records a clean shutdown, and releases the lock on the data directory. An earlier
   * storage failure does not make this method throw.
   */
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
    // Close the ledger last, because its LevelDB lock protects the whole data directory.
    await this.#ledger.close().catch(() => {})
  }

  async #writeCheckpoint(ledger: LedgerStore, prepared: PreparedCheckpoint): Promise<void> {
    // Skip the checkpoint if a snapshot has replaced the ledger since the checkpoint was prepared, because the snapshot
    // is newer.
    if (ledger !== this.#ledger) return
    // Wait until the log is durable up to the checkpoint's index, because the ledger on disk must never be ahead of the
    // log.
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
    // Close and delete the old ledger. Errors are ignored, because the next start deletes any leftover ledger folder.
    await before
      .close()
      .then(() => stores.remove(before.path))
      .catch(() => {})
    await this.log.compact(index)
  }

  /**
   * Runs `write` unless the storage has already failed, and records a disk failure as final. A retry would be unsafe:
   * the disk may have lost the data of the failed call, and still report success for the next call.
   */
  async #unlessFailed<T>(write: () => Promise<T>): Promise<T> {
    if (this.failure !== undefined) throw this.failure
    try {
      return await write()
    } catch (error) {
      if (isDiskFailure(error)) this.#failedReceiving ??= error
      throw error
    }
  }

  #runExclusive<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#exclusive.then(work)
    this.#exclusive = done.catch(() => {})
    return done
  }
}

/** Converts a checkpoint's metadata into a raft-ts snapshot without data. The checkpoint's rows are sent separately. */
export function snapshotOf(meta: LedgerMeta): RaftSnapshot {
  return { index: meta.index, term: meta.term, confState: meta.confState, data: Buffer.alloc(0) }
}
