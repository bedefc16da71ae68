import { Buffer } from 'node:buffer'
import { createHash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { errorCode, StorageError } from '../errors.ts'
import { decodeRow, RowHashes } from '../ledger-rows.ts'
import { defaultLimits } from '../limits.ts'
import { packer } from '../packer.ts'
import { ChunkReader } from '../snapshot/stream.ts'
import { say } from '../texts.ts'
import type { Entry, EntryType, Row } from '../types.ts'
import { entryTypes } from '../types.ts'
import {
  type BackupHead,
  backupVersion,
  damagedBackup,
  FrameKind,
  frameHeadSize,
  frameSizeMax,
  magic,
  preludeSize,
} from './format.ts'

/**
 * The callbacks that receive the rows and log entries of a backup while it is read. Without a sink, the parser only
 * validates the backup.
 */
export interface BackupSink {
  row(row: Row): void
  entry(entry: Entry): void
}

/**
 * Parses the bytes of a backup as they arrive, and validates them. It checks the checksum of each frame and of the
 * whole file, the count and hash of the rows, and that no log entry is missing.
 */
export class BackupParser {
  readonly #sink: BackupSink | undefined
  readonly #hash = createHash('sha256')
  readonly #rows = new ChunkReader(defaultLimits.rowSizeMax)
  readonly #hashes = new RowHashes()
  #held: Buffer[] = []
  #heldSize = 0
  #head: BackupHead | undefined
  #begun = false
  #ended = false
  #lastIndex = 0
  #lastTerm = 0
  #size = 0

  constructor(sink?: BackupSink) {
    this.#sink = sink
  }

  /** The number of backup bytes that the parser has received so far. */
  get size(): number {
    return this.#size
  }

  /** The backup's header. Undefined until the parser has read the first frame of the file. */
  get head(): BackupHead | undefined {
    return this.#head
  }

  /**
   * Parses and validates the next bytes of the backup.
   * @throws StorageError BACKUP_DAMAGED, UNKNOWN_VERSION
   */
  take(bytes: Uint8Array): void {
    this.#size += bytes.length
    this.#held.push(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length))
    this.#heldSize += bytes.length
    if (!this.#begun && !this.#takePrelude()) return
    while (this.#takeFrame());
  }

  /**
   * Returns the description of the backup. Call this method after the last byte; it throws if the backup is incomplete.
   */
  end(): BackupHead {
    if (!this.#begun) throw damagedBackup(`it has ${this.#size} bytes only`)
    if (!this.#ended || this.#head === undefined)
      throw damagedBackup(`it is cut off after ${this.#size} bytes`)
    return this.#head
  }

  #takePrelude(): boolean {
    if (this.#heldSize < preludeSize) return false
    const view = this.#view()
    if (!view.subarray(0, magic.length).equals(magic)) {
      // Detect a recovery file (the saved configuration, without data) to give a specific error message. Users keep
      // that file next to the backup and confuse the two.
      const isRecoveryFile = view.includes('"tranca recovery file"')
      throw new StorageError('BACKUP_DAMAGED', say(isRecoveryFile ? 'recoveryFile' : 'notBackup'))
    }
    const version = view.readUInt32BE(magic.length)
    if (version !== backupVersion) {
      throw new StorageError('UNKNOWN_VERSION', say('backupFormat', { version, backupVersion }))
    }
    this.#hash.update(view.subarray(0, preludeSize))
    this.#drop(view, preludeSize)
    this.#begun = true
    return true
  }

  #takeFrame(): boolean {
    if (this.#ended && this.#heldSize > 0) throw damagedBackup('there are bytes behind its end')
    if (this.#heldSize < frameHeadSize) return false
    if (this.#held[0]!.length < frameHeadSize) this.#view()
    const length = this.#held[0]!.readUInt32BE(5)
    if (length > frameSizeMax) throw damagedBackup(`a part of ${length} bytes`)
    if (this.#heldSize < frameHeadSize + length) return false
    const view = this.#view()
    const whole = view.subarray(0, frameHeadSize + length)
    if (crc32(whole.subarray(4)) !== whole.readUInt32BE(0)) {
      throw damagedBackup(
        `the part before byte ${this.#size - this.#heldSize + whole.length} does not match its checksum`,
      )
    }
    const body = whole.subarray(frameHeadSize)
    try {
      this.#frame(whole[4]!, body)
    } catch (error) {
      if (errorCode(error) === 'BACKUP_DAMAGED') throw error
      const text = error instanceof Error ? error.message : String(error)
      throw damagedBackup(text, { cause: error })
    }
    if (!this.#ended) this.#hash.update(whole)
    this.#drop(view, whole.length)
    return true
  }

  #frame(kind: number, body: Buffer): void {
    if ((this.#head === undefined) !== (kind === FrameKind.head))
      throw damagedBackup('its parts are out of order')
    switch (kind) {
      case FrameKind.head: {
        const head = packer.unpack(body) as BackupHead
        this.#head = head
        this.#lastIndex = head.checkpoint.index
        this.#lastTerm = head.checkpoint.term
        return
      }
      case FrameKind.rows:
        return this.#takeRows(body)
      case FrameKind.entries:
        return this.#takeEntries(packer.unpack(body) as [number, EntryType, Uint8Array][])
      case FrameKind.end:
        return this.#takeEnd(this.#head!, body)
      default:
        throw damagedBackup(`a part of kind ${kind}`)
    }
  }

  #takeRows(chunk: Buffer): void {
    // Copy the chunk, because it points into the caller's input buffer, and the row reader may keep references to its
    // bytes.
    for (const [key, value] of this.#rows.rows(Buffer.from(chunk))) {
      this.#hashes.set(key, value)
      const row = decodeRow(key, value)
      if (typeof row === 'string') throw damagedBackup(`row ${JSON.stringify(key.slice(1))} ${row}`)
      this.#sink?.row({ key: key.slice(1), value: row.value })
    }
  }

  #takeEntries(entries: readonly [number, EntryType, Uint8Array][]): void {
    for (const [term, type, data] of entries) {
      if (!entryTypes.includes(type) || term < this.#lastTerm) {
        throw damagedBackup(`entry ${this.#lastIndex + 1} is of type ${type} and term ${term}`)
      }
      this.#lastIndex += 1
      this.#lastTerm = term
      this.#sink?.entry({ index: this.#lastIndex, term, type, data: Buffer.from(data) })
    }
  }

  #takeEnd({ checkpoint, index }: BackupHead, digest: Buffer): void {
    const { rows, digest: rowsDigest } = this.#hashes
    if (rows !== checkpoint.rows || rowsDigest !== checkpoint.digest || this.#rows.unfinished > 0) {
      throw damagedBackup(
        `${rows} rows with hash ${rowsDigest}, expected ${checkpoint.rows} with hash ${checkpoint.digest}`,
      )
    }
    if (this.#lastIndex !== index)
      throw damagedBackup(`its entries end at ${this.#lastIndex}, expected ${index}`)
    if (!this.#hash.digest().equals(digest)) throw damagedBackup('it does not match its checksum')
    this.#ended = true
  }

  #view(): Buffer {
    if (this.#held.length > 1) this.#held = [Buffer.concat(this.#held, this.#heldSize)]
    return this.#held[0]!
  }

  #drop(view: Buffer, count: number): void {
    this.#held = count === view.length ? [] : [view.subarray(count)]
    this.#heldSize = view.length - count
  }
}
