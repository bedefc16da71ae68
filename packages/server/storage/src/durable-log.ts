import type { Storage } from '@tranca/raft-ts'
import type { EntryTail } from './entry-tail.ts'
import { errorCode, StorageError } from './errors.ts'
import type { StorageLimits } from './limits.ts'
import type { ConfState, Entry, HardState, LogPoint, RaftSnapshot } from './types.ts'
import type { WalPiece } from './wal/frame-writer.ts'
import { entryBound, pieceBound } from './wal/frame-writer.ts'
import { indexMax } from './wal/layout.ts'
import type { LogEvidence } from './wal/read-log.ts'
import type { WalOptions } from './wal/wal.ts'
import { Wal } from './wal/wal.ts'

export interface Append {
  readonly hardState?: HardState | undefined
  readonly entries?: readonly Entry[] | undefined
  /** The position of a snapshot that was installed. If set, the log is emptied and continues after this position. */
  readonly snapshot?: LogPoint | undefined
}

/**
 * The state of the durable log. `full` means that the disk has no space for the next log segment. Entries will then
 * soon be refused, and only hard states will fit, unless disk space is freed before the next checkpoint.
 */
export type LogStatus = 'open' | 'full' | 'failed' | 'closed'

export interface RaftLogOptions extends WalOptions {
  readonly limits: StorageLimits
}

export interface LogEnd {
  readonly index: number
  readonly term: number
}

interface PendingAppend {
  readonly pieces: WalPiece[]
  readonly done: () => void
  readonly failed: (error: StorageError) => void
  readonly bytes: number
  /**
   * The index up to which the log is durable once this append is written. The value is lowered if a later append
   * replaces some of these entries.
   */
  stable: number
}

/**
 * The Raft log of a member. It has two parts: a copy in memory, which raft-ts reads synchronously, and a write-ahead
 * log on disk.
 *
 * `append` changes the copy in memory immediately, and resolves when the data is on disk. Appends resolve in order.
 * Appends made in the same turn of the event loop, or while the disk is busy, share one write.
 */
export class DurableLog implements Storage {
  readonly #wal: Wal
  readonly #tail: EntryTail
  readonly #limits: StorageLimits
  #hardState: HardState
  #confState: ConfState
  #snapshot: RaftSnapshot | undefined
  #status: 'open' | 'failed' | 'closed' = 'open'
  #failure: StorageError | undefined
  #queue: PendingAppend[] = []
  #queueBytes = 0
  #writing: PendingAppend[] = []
  #flushing: Promise<void> | undefined
  #durableIndex: number
  #durableEnd: LogEnd
  #waiters: { index: number; done: () => void; failed: (error: StorageError) => void }[] = []
  #dropping: Promise<void> = Promise.resolve()
  /**
   * Returns the index after which members that are catching up from a snapshot still need the log, or infinity if there
   * are no such members. Compaction keeps the entries after this index, up to `heldBytesMax`.
   */
  neededAfter: () => number = () => Number.POSITIVE_INFINITY
  /** The numbers of durable writes, of entries written and of bytes written since the log was opened. */
  readonly counters = { writes: 0, entries: 0, bytes: 0 }

  constructor(options: RaftLogOptions, confState: ConfState) {
    this.#wal = new Wal(options)
    this.#tail = options.state.tail
    this.#limits = options.limits
    this.#hardState = options.state.hardState
    this.#confState = confState
    this.#durableIndex = this.#tail.last.index
    this.#durableEnd = { index: this.#durableIndex, term: this.#tail.last.term }
  }

  open(): Promise<void> {
    return this.#wal.open()
  }

  initialState(): { readonly hardState: HardState; readonly confState: ConfState } {
    return { hardState: this.#hardState, confState: this.#confState }
  }

  /**
   * Returns the entries from index `lo` to `hi - 1`, limited to `sizeMax` bytes (the protobuf size, as raft-ts counts).
   * The first entry is returned even if it is larger.
   */
  entries(lo: number, hi: number, sizeMax: number): readonly Entry[] | 'compacted' | 'unavailable' {
    if (lo <= this.#tail.base.index) return 'compacted'
    if (hi > this.#tail.last.index + 1) return 'unavailable'
    if (sizeMax === Number.POSITIVE_INFINITY) return this.#tail.slice(lo, hi)
    let size = 0
    let end = lo
    while (end < hi) {
      size += protobufSize(this.#tail.at(end)!)
      if (size > sizeMax && end > lo) break
      end++
    }
    return this.#tail.slice(lo, end)
  }

  term(index: number): number | 'compacted' | 'unavailable' {
    return this.#tail.term(index) ?? (index < this.#tail.base.index ? 'compacted' : 'unavailable')
  }

  /**
   * Returns the index, term and running checksum of the log at `index`, or undefined if the log in memory does not
   * cover that index.
   */
  point(index: number): LogPoint | undefined {
    const sum = this.#tail.sum(index)
    return sum === undefined ? undefined : { index, term: this.#tail.term(index)!, sum }
  }

  firstIndex(): number {
    return this.#tail.base.index + 1
  }

  lastIndex(): number {
    return this.#tail.last.index
  }

  /**
   * Returns the last checkpoint as a Raft snapshot without data. The checkpoint's rows are sent separately, as a
   * stream.
   */
  snapshot(): RaftSnapshot | 'temporarilyUnavailable' {
    return this.#snapshot ?? 'temporarilyUnavailable'
  }

  get status(): LogStatus {
    return this.#status === 'open' && this.#wal.full ? 'full' : this.#status
  }

  get failure(): StorageError | undefined {
    return this.#failure
  }

  get hardState(): HardState {
    return this.#hardState
  }

  /**
   * Sets whether a log write may block the event loop when that is faster than using the thread pool. Blocking suits a
   * follower, which has no other work during the write, but not a leader.
   */
  set mayBlock(mayBlock: boolean) {
    this.#wal.mayBlock = mayBlock
  }

  /** The index up to which the entries that are currently in the log would survive a crash. */
  get lastDurableIndex(): number {
    return this.#durableIndex
  }

  /**
   * The index and term of the last entry that a restart after a crash would find. While the installation of a snapshot
   * is being written, the value is still the end of the old log.
   */
  get durableEnd(): LogEnd {
    return this.#durableEnd
  }

  get evidence(): LogEvidence {
    return this.#wal.evidence
  }

  get sizes() {
    return {
      entries: this.#tail.count,
      memoryBytes: this.#tail.bytes,
      segments: this.#wal.segmentCount,
      diskBytes: this.#wal.bytesOnDisk,
      queuedBytes: this.#queueBytes,
    }
  }

  /** Sets the snapshot that `snapshot()` returns, and the member configuration that `initialState()` returns. */
  setSnapshot(snapshot: RaftSnapshot): void {
    this.#snapshot = snapshot
    this.#confState = snapshot.confState
  }

  /**
   * Durably writes a hard state, entries and the position of an installed snapshot together, in order with other
   * appends. The entries replace the log from their first index on.
   *
   * A rejection with ENTRY_TOO_LARGE, QUEUE_FULL, or DISK_FULL in the status `full` has no effect on the log. If a disk
   * write fails, the call rejects with LOG_FAILED or DISK_FULL, the status becomes `failed`, and no write is retried.
   */
  append(append: Append): Promise<void> {
    const refusal = this.#refusal(append)
    if (refusal !== undefined) return Promise.reject(refusal)
    const entries = append.entries ?? []
    const before = this.#apply(append, entries)
    const pieces = this.#split(append, entries, before)
    const bytes =
      pieces.length === 1 ? pieceBound(pieces[0]!) : pieces.reduce((sum, p) => sum + pieceBound(p), 0)
    return new Promise((done, failed) => {
      this.#queue.push({ pieces, done, failed, bytes, stable: this.#tail.last.index })
      this.#queueBytes += bytes
      if (this.#flushing === undefined) {
        this.#flushing = Promise.resolve().then(() => this.#flush())
      }
    })
  }

  /** Resolves when the log is durable up to `index`. */
  whenDurable(index: number): Promise<void> {
    if (this.#durableIndex >= index) return Promise.resolve()
    if (this.#status !== 'open') return Promise.reject(this.#stopped())
    return new Promise((done, failed) => this.#waiters.push({ index, done, failed }))
  }

  /**
   * Drops log entries up to `index`, which a durable checkpoint must cover. The most recent of these entries are kept
   * for slow followers, as `keep` or the limits specify. Resolves when the segment files that hold only dropped entries
   * are deleted.
   */
  compact(index: number, keep?: { bytes?: number; entries?: number }): Promise<void> {
    if (this.#status !== 'open') return Promise.reject(this.#stopped())
    const { heldBytesMax, tailBytesMax, tailEntriesMax } = this.#limits
    const { bytes = tailBytesMax, entries = tailEntriesMax } = keep ?? {}
    const end = Math.min(index, this.#durableIndex)
    this.#tail.compact(Math.min(end, this.neededAfter()), { bytes, entries })
    const held = { bytes: Math.max(bytes, heldBytesMax), entries: Number.POSITIVE_INFINITY }
    this.#tail.compact(end, held)
    const until = this.#tail.base.index
    this.#dropping = this.#dropping
      .then(() => this.#wal.dropUntil(until))
      .catch((error: unknown) => this.#fail(error))
    return this.#dropping
  }

  /** Waits for the pending writes and closes the log. Later writes reject with CLOSED. */
  async close(): Promise<void> {
    while (this.#flushing !== undefined) await this.#flushing
    await this.#dropping
    if (this.#status === 'open') this.#status = 'closed'
    this.#rejectWaiters()
    await this.#wal.close()
  }

  #refusal(append: Append): StorageError | undefined {
    if (this.#status !== 'open') return this.#stopped()
    const entries = append.entries ?? []
    const first = entries[0]
    if (first !== undefined) {
      const last = append.snapshot?.index ?? this.#tail.last.index
      const base = append.snapshot?.index ?? this.#tail.base.index
      if (first.index > last + 1 || first.index <= base) {
        return new StorageError(
          'LOG_FAILED',
          `entry ${first.index} does not fit a log of ${base + 1}..${last}`,
        )
      }
      if (entries[entries.length - 1]!.index > indexMax) {
        return new StorageError('LIMIT', `indexes end at ${indexMax}`)
      }
    }
    let bytes = 0
    for (let i = 0; i < entries.length; i++) {
      const size = entryBound(entries[i]!.data.length)
      bytes += size
      if (size + 512 > this.#limits.frameSizeMax) {
        const text = `entry ${entries[i]!.index} has ${entries[i]!.data.length} bytes, more than a write of ${this.#limits.frameSizeMax} can take`
        return new StorageError('ENTRY_TOO_LARGE', text)
      }
    }
    if (
      this.#queue.length >= this.#limits.queueLengthMax ||
      (this.#queue.length > 0 && this.#queueBytes + bytes > this.#limits.queueBytesMax)
    ) {
      return new StorageError('QUEUE_FULL', `${this.#queueBytes} bytes wait for the disk already`)
    }
    if (this.#wal.full && entries.length > 0 && !this.#wal.fits(this.#queueBytes + bytes + 4096, false)) {
      return new StorageError('DISK_FULL', 'the disk is full: no room for further entries until a restart')
    }
    return undefined
  }

  /**
   * Applies an append to the log in memory. Returns the log position just before the first new entry, or undefined if
   * there are no entries.
   */
  #apply(append: Append, entries: readonly Entry[]): LogPoint | undefined {
    if (append.snapshot !== undefined) {
      const end = this.#durableEnd
      this.#lowerStable(Number.NEGATIVE_INFINITY)
      this.#durableEnd = end
      this.#tail.reset(append.snapshot)
    }
    if (append.hardState !== undefined) this.#hardState = append.hardState
    const first = entries[0]
    if (first === undefined) return undefined
    if (first.index <= this.#tail.last.index) this.#lowerStable(first.index - 1)
    const before = this.point(first.index - 1)
    this.#tail.append(entries)
    return before
  }

  /**
   * Lowers the durable index to `index`, also for the pending writes, because the entries after `index` are being
   * replaced. A successful write of the old entries must not make the new entries count as durable.
   */
  #lowerStable(index: number): void {
    if (this.#durableIndex > index) this.#setDurable(Math.max(index, this.#tail.base.index))
    for (const waiting of this.#writing) waiting.stable = Math.min(waiting.stable, index)
    for (const waiting of this.#queue) waiting.stable = Math.min(waiting.stable, index)
  }

  #split(append: Append, entries: readonly Entry[], before: LogPoint | undefined): WalPiece[] {
    const span = before && { before, last: this.#tail.lastPoint }
    const whole = { mark: append.snapshot, hardState: append.hardState, entries, span }
    if (pieceBound(whole) + 512 <= this.#limits.frameSizeMax) return [whole]
    const pieces: WalPiece[] = []
    let from = 0
    let bytes = 0
    for (let i = 0; i <= entries.length; i++) {
      const size = i === entries.length ? Number.POSITIVE_INFINITY : entryBound(entries[i]!.data.length)
      if (i > from && bytes + size + 512 > this.#limits.frameSizeMax) {
        pieces.push({
          mark: from === 0 ? append.snapshot : undefined,
          hardState: from === 0 ? append.hardState : undefined,
          entries: entries.slice(from, i),
          span: {
            before: this.point(entries[from]!.index - 1)!,
            last: this.point(entries[i - 1]!.index)!,
          },
        })
        from = i
        bytes = 0
      }
      bytes += size
    }
    return pieces
  }

  async #flush(): Promise<void> {
    try {
      while (this.#queue.length > 0 && this.#status === 'open') {
        const { batch, pieces } = this.#take()
        this.#writing = batch
        // Write the batch. There are several groups, and so several disk writes, only if a single append exceeds the
        // size limit of one write.
        for (const group of pieces) {
          this.counters.bytes += await this.#wal.write(group)
          this.counters.writes++
        }
        this.#writing = []
        for (const waiting of batch) {
          this.#queueBytes -= waiting.bytes
          for (const piece of waiting.pieces) this.counters.entries += piece.entries.length
        }
        const stable = batch[batch.length - 1]!.stable
        if (stable >= this.#tail.base.index) this.#setDurable(stable)
        for (const waiting of batch) waiting.done()
      }
    } catch (error) {
      this.#fail(error)
    } finally {
      this.#flushing = undefined
    }
  }

  #take(): { batch: PendingAppend[]; pieces: WalPiece[][] } {
    const first = this.#queue[0]!
    let count = 1
    if (first.pieces.length > 1) {
      this.#queue.shift()
      return { batch: [first], pieces: first.pieces.map((piece) => [piece]) }
    }
    let bytes = first.bytes
    while (count < this.#queue.length) {
      const next = this.#queue[count]!
      bytes += next.bytes
      if (next.pieces.length > 1 || bytes + 512 > this.#limits.frameSizeMax) break
      count++
    }
    const batch = this.#queue.splice(0, count)
    return { batch, pieces: [batch.map((waiting) => waiting.pieces[0]!)] }
  }

  #setDurable(index: number): void {
    this.#durableIndex = index
    this.#durableEnd = { index, term: this.#tail.term(index) ?? 0 }
    if (this.#waiters.length === 0) return
    const ready = this.#waiters.filter((waiter) => waiter.index <= index)
    this.#waiters = this.#waiters.filter((waiter) => waiter.index > index)
    for (const waiter of ready) waiter.done()
  }

  /**
   * Puts the log into the final status `failed`. All waiting calls are rejected with the error, and no write is
   * retried.
   */
  #fail(error: unknown): void {
    if (this.#status !== 'open') return
    this.#status = 'failed'
    const code = errorCode(error) === 'DISK_FULL' ? 'DISK_FULL' : 'LOG_FAILED'
    const text = error instanceof Error ? error.message : String(error)
    this.#failure = new StorageError(code, `the log cannot be written: ${text}`, { cause: error })
    const waiting = [...this.#writing, ...this.#queue]
    this.#writing = []
    this.#queue = []
    this.#queueBytes = 0
    for (const one of waiting) one.failed(this.#failure)
    this.#rejectWaiters()
  }

  #rejectWaiters(): void {
    const waiters = this.#waiters
    this.#waiters = []
    for (const waiter of waiters) waiter.failed(this.#stopped())
  }

  #stopped(): StorageError {
    return this.#failure ?? new StorageError('CLOSED', 'the log is closed')
  }
}

function protobufSize(entry: Entry): number {
  const bytes = entry.data.length
  const header = 4 + varintSize(entry.term) + varintSize(entry.index)
  return bytes === 0 ? header : header + 1 + varintSize(bytes) + bytes
}

function varintSize(value: number): number {
  let size = 1
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) size++
  return size
}
