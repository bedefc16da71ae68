import type { Disk, DiskFile } from '../disk.ts'
import { errorCode, StorageError } from '../errors.ts'
import type { StorageLimits } from '../limits.ts'
import type { HardState, LogPoint } from '../types.ts'
import type { WalPiece } from './frame-writer.ts'
import { FrameWriter, pieceBound } from './frame-writer.ts'
import { sectorSize } from './layout.ts'
import type { LogEvidence, LogState, SegmentInfo } from './read-log.ts'
import { encodeSegmentHeader, segmentName } from './segment-header.ts'

export interface WalOptions {
  readonly disk: Disk
  readonly directory: string
  readonly owner: number
  readonly limits: StorageLimits
  readonly state: LogState
  /**
   * Durably records the active segment and the end of the log in the superblock (the metadata file). It is called
   * before the first write into each new segment.
   */
  readonly witness: (evidence: LogEvidence) => Promise<void>
}

/**
 * The writer of the write-ahead log. Each `write` call makes one durable disk write, and calls must not overlap. While
 * one segment file is in use, the next one is filled with zeros in the background.
 */
export class Wal {
  readonly #options: WalOptions
  readonly #writer = new FrameWriter()
  #file: DiskFile | undefined
  #segments: SegmentInfo[]
  #position: number
  #record: number
  #chain: number
  #last: LogPoint
  #hardState: HardState
  #next: Promise<StorageError | undefined> | undefined
  /**
   * True while the next segment file is being preallocated. Only one attempt may run at a time, because a second
   * attempt would erase the file, which may be in use by then.
   */
  #isPreparing = false
  #prepared: { segment: number; size: number } | undefined
  #closing: Promise<void>[] = []
  /**
   * The segment that the superblock (the metadata file) records as being written. During a switch to the next segment,
   * this field changes before `#segments` does.
   */
  #active: { readonly segment: number; readonly size: number }
  /** True if the next log segment could not be preallocated because the disk is full. */
  full = false
  /** True if a log write may block the event loop instead of using the thread pool; see {@link DiskFile.write}. */
  mayBlock = false

  constructor(options: WalOptions) {
    this.#options = options
    const { state } = options
    this.#segments = [...state.segments]
    this.#active = state.segments.at(-1)!
    this.#position = state.position
    this.#record = state.record
    this.#chain = state.chain
    this.#last = state.tail.lastPoint
    this.#hardState = state.hardState
  }

  get evidence(): LogEvidence {
    return {
      segment: this.#active.segment,
      segmentSize: this.#active.size,
      record: this.#record,
      lastIndex: this.#last.index,
      lastTerm: this.#last.term,
      hardTerm: this.#hardState.term,
    }
  }

  get segmentCount(): number {
    return this.#segments.length
  }

  get bytesOnDisk(): number {
    return this.#segments.reduce((sum, info) => sum + info.size, this.#prepared?.size ?? 0)
  }

  /** Opens the active log segment, and starts to preallocate the next one in the background. */
  async open(): Promise<void> {
    const active = this.#segments.at(-1)!
    this.#file = await this.#options.disk.open(this.#path(active.segment), { durable: true })
    this.#prepare()
  }

  /**
   * Returns true if `bytes` more bytes fit into the active log segment. With `useReserve`, the space that is reserved
   * for hard states at the end of the segment counts as available.
   */
  fits(bytes: number, useReserve: boolean): boolean {
    const reserve = useReserve ? 0 : this.#options.limits.reserveSize
    return this.#position + sectorSize + bytes + reserve <= this.#segments.at(-1)!.size
  }

  /** Durably writes `pieces` to the log as one frame. Resolves with the number of bytes written. */
  async write(pieces: readonly WalPiece[]): Promise<number> {
    let bound = 2 * sectorSize
    for (let i = 0; i < pieces.length; i++) bound += pieceBound(pieces[i]!)
    if (!this.fits(bound, false)) await this.#rotate(bound, pieces)

    const active = this.#segments.at(-1)!
    const record = this.#record + 1
    const place = { record, segment: active.segment, chain: this.#chain }
    const prefix = this.#position > 0 ? undefined : this.#header(active, record)
    const frame = this.#writer.encode(pieces, this.#position, place, prefix)
    await this.#file!.write(frame.bytes, frame.position, this.mayBlock)
    this.#position = frame.end
    this.#record = record
    this.#chain = frame.chain
    for (let i = 0; i < pieces.length; i++) this.#recordWritten(pieces[i]!)
    return frame.bytes.length
  }

  /** Deletes the old segment files that are not needed for the entries after `index`. */
  async dropUntil(index: number): Promise<void> {
    let dropped = 0
    while (this.#isWritten(this.#segments[1]) && this.#segments[1]!.base.index <= index) {
      const segment = this.#segments.shift()!.segment
      // Delete the segments one by one, oldest first, so that a crash in between leaves no gap in the log.
      await this.#options.disk.remove(this.#path(segment))
      dropped++
    }
    if (dropped > 0) await this.#options.disk.syncDirectory(this.#options.directory)
    // If the disk was full, try again to preallocate the next segment. Space may have been freed before the active
    // segment has run out.
    if (this.full && !this.#isPreparing) this.#prepare()
  }

  async close(): Promise<void> {
    await this.#next
    await Promise.all(this.#closing)
    const file = this.#file
    this.#file = undefined
    await file?.close()
  }

  /**
   * Returns true if the segment has received its first write. Only then is its header on disk, with the state of the
   * log at the start of the segment.
   */
  #isWritten(info: SegmentInfo | undefined): boolean {
    return info !== undefined && (info !== this.#segments.at(-1) || this.#position > 0)
  }

  #header(active: SegmentInfo, firstRecord: number): Buffer {
    return encodeSegmentHeader({
      segment: active.segment,
      size: active.size,
      firstRecord,
      base: this.#last,
      chain: this.#chain,
      owner: this.#options.owner,
      hardState: this.#hardState,
    })
  }

  #recordWritten(piece: WalPiece): void {
    if (piece.mark !== undefined) this.#last = piece.mark
    if (piece.span !== undefined) this.#last = piece.span.last
    if (piece.hardState !== undefined) this.#hardState = piece.hardState
  }

  async #rotate(bound: number, pieces: readonly WalPiece[]): Promise<void> {
    const failure = await this.#next
    if (failure !== undefined) {
      const small = pieces.every((piece) => piece.entries.length === 0)
      if (small && this.fits(bound, true)) return
      throw failure
    }
    const next = this.#prepared!
    this.#prepared = undefined
    // Record the new segment in the superblock (the metadata file) before the first write into it. After that, the node
    // refuses to start if the segment is missing.
    this.#active = next
    await this.#options.witness(this.evidence)
    const before = this.#file
    this.#file = await this.#options.disk.open(this.#path(next.segment), { durable: true })
    if (before !== undefined) this.#closing = [before.close().catch(() => {})]
    this.#segments.push({ segment: next.segment, size: next.size, base: this.#last })
    this.#position = 0
    this.#prepare()
  }

  #prepare(): void {
    const { disk, limits } = this.#options
    const segment = this.#segments.at(-1)!.segment + 1
    this.#isPreparing = true
    this.#next = this.#fill(segment)
      .then(
        () => {
          this.#prepared = { segment, size: limits.segmentSize }
          this.full = false
          return undefined
        },
        async (error: unknown) => {
          this.full = errorCode(error) === 'DISK_FULL'
          // Delete the partly filled segment file, to give its disk space back to other uses.
          await disk.remove(this.#path(segment)).catch(() => {})
          if (error instanceof StorageError) return error
          return new StorageError('LOG_FAILED', String(error), { cause: error })
        },
      )
      .finally(() => {
        this.#isPreparing = false
      })
  }

  async #fill(segment: number): Promise<void> {
    const { disk, directory, limits } = this.#options
    const free = await disk.freeSpace(directory)
    if (free < limits.segmentSize + limits.freeSpaceMin) {
      throw new StorageError('DISK_FULL', `${directory}: only ${free} bytes are left on the disk`)
    }
    await disk.preallocate(this.#path(segment), limits.segmentSize)
  }

  #path(segment: number): string {
    return `${this.#options.directory}/${segmentName(segment)}`
  }
}
