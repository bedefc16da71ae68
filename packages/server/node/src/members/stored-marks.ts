import { decodeOperation, type RequestOf } from '@tranca/protocol'
import type { Storage } from '@tranca/raft-ts'
import { batchTime, decodeBatch } from '../replica/batch.ts'

/**
 * Yields the records of the members' start counts and log ends from the stored log. Uncommitted entries are included,
 * because each record is a fact that a leader observed. The records are used only to detect members that restart with
 * lost data.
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

/**
 * Returns the wall-clock time in the last log entry that has one, committed or not. Returns 0 if no entry has a time.
 */
export function storedWallMs(log: Storage): number {
  for (let index = log.lastIndex(); index >= log.firstIndex(); index--) {
    const entries = log.entries(index, index + 1, Number.POSITIVE_INFINITY)
    const entry = typeof entries === 'string' ? undefined : entries[0]
    if (entry?.type === 'normal' && entry.data.length > 0) return batchTime(entry.data, index).wallMs
  }
  return 0
}
