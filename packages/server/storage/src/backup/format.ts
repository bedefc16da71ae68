import { Buffer } from 'node:buffer'
import { crc32 } from 'node:zlib'
import { StorageError } from '../errors.ts'
import { say } from '../texts.ts'
import type { LedgerMeta } from '../types.ts'

/*
 * The format of a backup file:
 *
 *   file  := magic (8 bytes), version u32, frame*
 *   frame := crc u32 (of the rest of the frame), kind u8, length u32, body
 *
 *   kinds:  1 head      the description of the backup (msgpack); exactly one, the first frame
 *           2 rows      a chunk of the checkpoint's rows, in the format of a snapshot chunk
 *           3 entries   log entries after the checkpoint (msgpack): [term, type, data]*, in index order
 *           4 end       SHA-256 of all bytes before this frame; exactly one, the last frame
 *
 * So a truncated file has no end frame, and every changed byte breaks a checksum.
 */
export const magic = Buffer.from('TRANCABK')
export const backupVersion = 1
export const preludeSize = magic.length + 4
export const frameHeadSize = 9
/** The size limit, in bytes, for the body of one frame in a backup file. */
export const frameSizeMax = 64 * 1024 * 1024

export const FrameKind = { head: 1, rows: 2, entries: 3, end: 4 } as const
export type FrameKind = (typeof FrameKind)[keyof typeof FrameKind]

/** The description of a backup, stored in the file itself. */
export interface BackupHead {
  readonly clusterId: string
  readonly incarnation: string
  /** The id of the member that wrote the backup. */
  readonly nodeId: string
  readonly nodeName: string
  /** The version of the software that wrote the backup. */
  readonly software: string
  readonly takenMs: number
  readonly checkpoint: LedgerMeta
  /** The index of the last log entry in the backup. All entries in a backup are committed. */
  readonly index: number
  readonly term: number
}

export function prelude(): Buffer {
  const bytes = Buffer.alloc(preludeSize)
  magic.copy(bytes)
  bytes.writeUInt32BE(backupVersion, magic.length)
  return bytes
}

export function frame(kind: FrameKind, body: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(frameHeadSize + body.length)
  bytes[4] = kind
  bytes.writeUInt32BE(body.length, 5)
  bytes.set(body, frameHeadSize)
  bytes.writeUInt32BE(crc32(bytes.subarray(4)), 0)
  return bytes
}

export function damagedBackup(text: string, options?: { cause?: unknown }): StorageError {
  return new StorageError('BACKUP_DAMAGED', say('backupDamaged', { text }), options)
}
