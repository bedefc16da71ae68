import type { Disk } from '../disk.ts'
import { EntryTail } from '../entry-tail.ts'
import { StorageRefusal } from '../errors.ts'
import type { Format } from '../format.ts'
import type { HardState, LogPoint } from '../types.ts'
import { readFrame } from './frame-reader.ts'
import { firstFrameOffset, isZero, sectorSize, walVersion } from './layout.ts'
import type { SegmentHeader } from './segment-header.ts'
import { decodeSegmentHeader, segmentName, segmentOf } from './segment-header.ts'

/**
 * The record of how far the log had reached when the superblock (the metadata file) was last written. It is a lower
 * bound, stored outside of the log so that a truncated log can be detected.
 */
export interface LogEvidence {
  /** The number of the log segment that was being written. Segments with higher numbers were only preallocated. */
  readonly segment: number
  readonly segmentSize: number
  /** The number of log frames (one per write) that were durable, counted across all segments. */
  readonly record: number
  readonly lastIndex: number
  readonly lastTerm: number
  readonly hardTerm: number
}

export interface SegmentInfo {
  readonly segment: number
  readonly size: number
  /** The position of the log's last entry at the time when this segment was started. */
  readonly base: LogPoint
}

export interface LogState {
  readonly tail: EntryTail
  readonly hardState: HardState
  readonly segments: readonly SegmentInfo[]
  /** The number of the last valid frame (one write) in the log. `chain` is the CRC of that frame's body. */
  readonly record: number
  readonly chain: number
  /**
   * The offset in the last segment at which the next frame is written, or 0 if the segment's header is not written yet.
   */
  readonly position: number
  /**
   * True if the last segment has non-zero bytes after its last valid frame, left by a write that a crash interrupted.
   */
  readonly dirty: boolean
  /** The numbers of the segment files after the active one, which were preallocated but never used. */
  readonly leftovers: readonly number[]
  /** The description of the incomplete last write, if a crash interrupted one. */
  readonly torn?: string
}

export interface ReadLogOptions {
  readonly disk: Disk
  readonly directory: string
  /**
   * The expected owner (see `ownerOf`) in each segment header. A caller that only inspects the log and lacks the
   * cluster and node ids omits it, and the owner is then not checked.
   */
  readonly owner?: number
  readonly evidence: LogEvidence
  /**
   * The format version of the data directory; the default is the current format. In format 1, every running checksum is
   * read as 0.
   */
  readonly format?: Format
}

/**
 * Reads the whole write-ahead log and checks that no acknowledged write is missing. Throws LOG_DAMAGED if bytes differ
 * from those that were written. Throws LOG_SHORT if the log ends before the position that the superblock (the metadata
 * file) has recorded.
 */
export async function readLog(options: ReadLogOptions): Promise<LogState> {
  const { disk, directory, evidence } = options
  const known = (await disk.list(directory)).map(segmentOf).filter((segment) => segment !== undefined)
  const live = known.filter((segment) => segment <= evidence.segment)
  const leftovers = known.filter((segment) => segment > evidence.segment)
  if (live.at(-1) !== evidence.segment) {
    throw new StorageRefusal('LOG_SHORT', `segment ${evidence.segment} was in use and is missing`, {
      file: `${directory}/${segmentName(evidence.segment)}`,
    })
  }
  for (const segment of leftovers) await mustBeUnused(disk, directory, segment, evidence)
  const reader = new LogReader(options)
  for (const [i, segment] of live.entries()) {
    if (segment !== live[0]! + i) {
      throw new StorageRefusal(
        'LOG_DAMAGED',
        `segment ${live[0]! + i} is missing before segment ${segment}`,
        {
          file: `${directory}/${segmentName(live[0]! + i)}`,
        },
      )
    }
    await reader.segment(segment)
  }
  reader.checkEvidence()
  return { ...reader.state(), leftovers }
}

/**
 * Throws LOG_DAMAGED if `segment`, which follows the segment recorded as active, has been written. The superblock (the
 * metadata file) records each segment before the first write into it. So a written later segment means that the
 * superblock is an old copy. Without this check, the end of the log would be lost silently.
 */
async function mustBeUnused(
  disk: Disk,
  directory: string,
  segment: number,
  evidence: LogEvidence,
): Promise<void> {
  const file = `${directory}/${segmentName(segment)}`
  if (isZero(await disk.read(file, { position: 0, length: sectorSize }))) return
  throw new StorageRefusal(
    'LOG_DAMAGED',
    `segment ${segment} was written, but the superblock knows of segments up to ${evidence.segment} only: it is an older copy`,
    { file, offset: 0 },
  )
}

class LogReader {
  readonly #options: ReadLogOptions
  readonly #tail: EntryTail
  readonly #segments: SegmentInfo[] = []
  #hardState: HardState = { term: 0, vote: 0, commit: 0 }
  #record = 0
  #chain = 0
  #position = 0
  #dirty = false
  #torn: string | undefined

  constructor(options: ReadLogOptions) {
    this.#options = options
    this.#tail = options.format === 1 ? new EntryTail(undefined, () => 0) : new EntryTail()
  }

  state(): Omit<LogState, 'leftovers'> {
    return {
      tail: this.#tail,
      hardState: this.#hardState,
      segments: this.#segments,
      record: this.#record,
      chain: this.#chain,
      position: this.#position,
      dirty: this.#dirty,
      ...(this.#torn === undefined ? {} : { torn: this.#torn }),
    }
  }

  checkEvidence(): void {
    const { evidence, directory } = this.#options
    if (this.#record < evidence.record || this.#hardState.term < evidence.hardTerm) {
      throw new StorageRefusal(
        'LOG_SHORT',
        `the log ends with record ${this.#record} in term ${this.#hardState.term}, but had reached record ` +
          `${evidence.record} in term ${evidence.hardTerm} (entry ${evidence.lastIndex})`,
        {
          file: `${directory}/${segmentName(evidence.segment)}`,
          offset: this.#position,
          index: this.#record,
        },
      )
    }
  }

  async segment(segment: number): Promise<void> {
    const { disk, directory, evidence } = this.#options
    const active = segment === evidence.segment
    const file = `${directory}/${segmentName(segment)}`
    const bytes = await disk.read(file)
    const found = decodeSegmentHeader(bytes, this.#options.format)
    const sizeExpected = active
      ? evidence.segmentSize
      : found.kind === 'header'
        ? found.header.size
        : bytes.length
    if (bytes.length !== sizeExpected) {
      throw new StorageRefusal(
        'LOG_DAMAGED',
        `the file has ${bytes.length} bytes where ${sizeExpected} are expected`,
        {
          file,
          offset: Math.min(bytes.length, sizeExpected),
        },
      )
    }
    switch (found.kind) {
      case 'unknownVersion':
        throw new StorageRefusal(
          'UNKNOWN_VERSION',
          `the log is of format ${found.version}, this version knows format ${walVersion}`,
          { file },
        )
      case 'damaged':
        throw new StorageRefusal('LOG_DAMAGED', found.text, { file, offset: 0 })
      case 'unused':
        if (!active) {
          throw new StorageRefusal('LOG_DAMAGED', 'the segment is empty although later ones were in use', {
            file,
            offset: 0,
          })
        }
        this.#begin({ segment, size: bytes.length, base: this.#tail.lastPoint })
        this.#position = 0
        this.#dirty = !isZero(bytes)
        return
      case 'header':
        this.#checkHeader(found.header, segment, file)
        this.#begin({ segment, size: bytes.length, base: found.header.base })
        this.#frames(bytes, segment, active, file)
    }
  }

  #begin(info: SegmentInfo): void {
    this.#segments.push(info)
  }

  /**
   * Checks a segment's header, which repeats the state of the log at the start of the segment, against the earlier
   * segments. For the first segment, takes the initial state from the header instead.
   */
  #checkHeader(header: SegmentHeader, segment: number, file: string): void {
    const refuse = (text: string) => new StorageRefusal('LOG_DAMAGED', text, { file, offset: 0 })
    if (header.segment !== segment) throw refuse(`the file holds segment ${header.segment}`)
    if (this.#options.owner !== undefined && header.owner !== this.#options.owner)
      throw refuse('the segment belongs to another node or cluster')
    if (this.#segments.length === 0) {
      this.#tail.reset(header.base)
      this.#record = header.firstRecord - 1
      this.#chain = header.chain
      this.#hardState = header.hardState
      return
    }
    if (header.firstRecord !== this.#record + 1) {
      throw refuse(
        `it begins with record ${header.firstRecord}, but the segment before ends with ${this.#record}`,
      )
    }
    const { base, chain, hardState } = header
    const last = this.#tail.lastPoint
    if (
      chain !== this.#chain ||
      base.index !== last.index ||
      base.term !== last.term ||
      base.sum !== last.sum ||
      hardState.term !== this.#hardState.term ||
      hardState.vote !== this.#hardState.vote
    ) {
      throw refuse('it does not follow from the segment before')
    }
  }

  #frames(bytes: Buffer, segment: number, active: boolean, file: string): void {
    let at = firstFrameOffset
    this.#position = at
    for (;;) {
      const expected = { record: this.#record + 1, segment, chain: this.#chain }
      const found = readFrame(bytes, at, expected, this.#options.format)
      switch (found.kind) {
        case 'frame':
          for (const item of found.items) {
            if (item.kind === 'hardState') this.#hardState = item.hardState
            else if (item.kind === 'mark') this.#tail.reset(item.mark)
            else this.#entries(item.entries, item.before, file, at)
          }
          this.#record++
          this.#chain = found.chain
          at = found.end
          this.#position = at
          continue
        case 'damaged':
          throw new StorageRefusal('LOG_DAMAGED', found.text, {
            file,
            offset: found.offset,
            index: expected.record,
          })
        case 'torn':
          if (!active) {
            throw new StorageRefusal('LOG_DAMAGED', `${found.text}, although later segments were in use`, {
              file,
              offset: at,
              index: expected.record,
            })
          }
          this.#torn = found.text
          this.#dirty = true
          return
        case 'end':
          this.#dirty = active && !isZero(bytes.subarray(at))
          return
      }
    }
  }

  #entries(
    entries: Parameters<EntryTail['append']>[0],
    before: LogPoint,
    file: string,
    offset: number,
  ): void {
    const first = entries[0]!.index
    const term = this.#tail.term(first - 1)
    const isOther = term !== undefined && (term !== before.term || this.#tail.sum(first - 1) !== before.sum)
    if (first > this.#tail.last.index + 1 || isOther) {
      throw new StorageRefusal(
        'LOG_DAMAGED',
        `entry ${first} after term ${before.term} does not fit the log, which ends with entry ` +
          `${this.#tail.last.index} of term ${this.#tail.last.term}`,
        { file, offset, index: this.#record + 1 },
      )
    }
    this.#tail.append(entries, before)
  }
}

/**
 * Overwrites with zeros the bytes that an interrupted write has left after the end of the log, so that they can never
 * be misread as log data.
 */
export async function cleanEnd(disk: Disk, directory: string, state: LogState): Promise<void> {
  if (!state.dirty) return
  const { segment, size } = state.segments.at(-1)!
  const path = `${directory}/${segmentName(segment)}`
  const bytes = await disk.read(path)
  const file = await disk.open(path, { durable: true })
  try {
    for (let at = state.position - (state.position % sectorSize); at < size; at += sectorSize) {
      const from = Math.max(at, state.position)
      const part = bytes.subarray(from, at + sectorSize)
      if (!isZero(part)) await file.write(Buffer.alloc(part.length), from)
    }
  } finally {
    await file.close()
  }
}
