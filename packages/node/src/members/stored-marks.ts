import { decodeOperation, type RequestOf } from '@tranca/protocol'
import type { Storage } from '@tranca/raft-ts'
import { batchTime, decodeBatch } from '../replica/batch.ts'

/**
 * The facts about other members that the log has after the last checkpoint, before they are known to be
 * committed. A leader wrote them because it had seen them, so they are true in any case. They can only make
 * this node more careful with members that come back.
 */
export function* storedMarks(log: Storage): Generator<RequestOf<'member.promoted'>['mark']> {
  const last = log.lastIndex()
  const entries =
    last >= log.firstIndex() ? log.entries(log.firstIndex(), last + 1, Number.POSITIVE_INFINITY) : []
  if (typeof entries === 'string') return
  for (const entry of entries) {
    if (entry.type !== 'normal' || entry.data.length === 0) continue
    for (const item of decodeBatch(entry.data, entry.index).items) {
      if (item.kind !== 'duty') continue
      const decoded = decodeOperation(item.bytes)
      if (decoded.kind === 'duty' && decoded.operation.op === 'member.seen') yield* decoded.operation.marks
    }
  }
}

/** The wall clock in the last entry of the log that has one, committed or not; 0: none has. */
export function storedWallMs(log: Storage): number {
  for (let index = log.lastIndex(); index >= log.firstIndex(); index--) {
    const entries = log.entries(index, index + 1, Number.POSITIVE_INFINITY)
    const entry = typeof entries === 'string' ? undefined : entries[0]
    if (entry?.type === 'normal' && entry.data.length > 0) return batchTime(entry.data, index).wallMs
  }
  return 0
}
