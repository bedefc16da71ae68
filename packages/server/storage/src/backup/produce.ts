import type { Buffer } from 'node:buffer'
import { createHash } from 'node:crypto'
import { packer } from '../packer.ts'
import type { OutgoingSnapshot } from '../snapshot/send.ts'
import type { Entry } from '../types.ts'
import { type BackupHead, FrameKind, frame, prelude } from './format.ts'

/**
 * The target size, in bytes of entry data, of one frame of log entries in a backup. A frame ends with the entry that
 * reaches this size.
 */
const entriesSizeMax = 256 * 1024

/**
 * Yields the bytes of a backup file, piece by piece. The backup contains the last checkpoint and the committed log
 * entries after it.
 */
export async function* backupBytes(
  head: BackupHead,
  snapshot: OutgoingSnapshot,
  entries: readonly Entry[],
): AsyncGenerator<Buffer> {
  const hash = createHash('sha256')
  const counted = (bytes: Buffer) => {
    hash.update(bytes)
    return bytes
  }
  yield counted(prelude())
  yield counted(frame(FrameKind.head, packer.pack(head)))
  for await (const chunk of snapshot.chunks()) yield counted(frame(FrameKind.rows, chunk))
  for (let from = 0; from < entries.length;) {
    let to = from
    for (let size = 0; to < entries.length && size < entriesSizeMax; to++) size += entries[to]!.data.length
    const part = entries.slice(from, to).map(({ term, type, data }) => [term, type, data])
    yield counted(frame(FrameKind.entries, packer.pack(part)))
    from = to
  }
  yield frame(FrameKind.end, hash.digest())
}
