import { limits } from '@tranca/protocol'
import type { Reservation, Sequence } from '../numbers/sequence.ts'
import type { CallOptions } from '../session/caller.ts'
import { blockOf } from './blocks.ts'
import { isWriteRefused } from './driver-errors.ts'
import type { Epoch } from './epoch.ts'
import { mistake, mustBeSequence } from './mistakes.ts'
import { rowOf } from './settle.ts'
import type { Connection } from './sql.ts'
import type { NumberRow, NumberTable, WrittenInEpoch } from './table.ts'
import { tuning } from './tuning.ts'

/**
 * A group of drawn numbers whose rows one statement has inserted. `number` represents the group, and has the others as
 * its `companions`. `id` is the id of the database transaction.
 */
export interface Block {
  readonly number: Reservation
  readonly id: string | undefined
  readonly epoch?: Epoch | undefined
}

interface Parts {
  readonly table: NumberTable
  readonly connection: Connection
  use(rows: readonly NumberRow[]): Promise<WrittenInEpoch>
  /**
   * Called for each reserved number that is not handed to the application. The callback must arrange that the number is
   * settled (confirmed or returned).
   */
  onUnused(number: Reservation): void
  /**
   * Gives a number and its `companions` back to the cluster after the database has refused to write their rows, and
   * then rejects.
   */
  failRefused(number: Reservation, cause: unknown): Promise<never>
}

export function mustBeCount(count: number): void {
  if (!Number.isInteger(count) || count < 0 || count > limits.sequenceCountMax)
    throw mistake('badCount', String(count))
}

/**
 * Reserves `count` numbers and inserts their rows in the open transaction, all or none: after an error, the transaction
 * has none of the rows. All numbers belong to the same period as the first.
 */
export async function drawMany(
  { table, connection, use, onUnused, failRefused }: Parts,
  sequence: Sequence,
  count: number,
  options: CallOptions,
): Promise<Block[]> {
  mustBeSequence(sequence)
  mustBeCount(count)
  const terms = {
    ...options,
    ttlMs: tuning.drawTtlMs + tuning.drawTtlEachMs * (count - 1),
    database: table.id,
  }
  const sizeMax = table.dialect.useMany === '' ? 1 : limits.numbersPerRequestMax
  const blocks: Block[] = []
  let unwritten: readonly Reservation[] = []
  try {
    for (let left = count, skips = 0; left > 0;) {
      if (skips >= tuning.skipsMax) throw mistake('counterBehind', sequence.name)
      const reserved = await sequence.reserveUpTo(Math.min(left, sizeMax), terms, blocks[0]?.number.period)
      unwritten = reserved
      const { id, rows, epoch } = await use(reserved.map(rowOf))
      unwritten = []
      const ids = new Set(rows.map(({ reservation }) => reservation))
      const written = reserved.filter((number) => ids.has(number.id))
      for (const number of reserved) if (!ids.has(number.id)) onUnused(number)
      if (written.length > 0) blocks.push({ number: blockOf(written), id, epoch })
      skips = written.length > 0 ? 0 : skips + reserved.length
      left -= written.length
    }
    return blocks
  } catch (error) {
    // Delete the rows that this draw has already inserted, because the application may swallow the error and commit. A
    // failed DELETE can be ignored, because a transaction that cannot delete cannot commit either.
    for (const { number } of blocks)
      await table.deleteRows(connection, [...number.companions, number].map(rowOf)).catch(() => undefined)
    for (const { number } of blocks) onUnused(number)
    if (unwritten.length > 0 && isWriteRefused(error)) return failRefused(blockOf(unwritten), error)
    for (const number of unwritten) onUnused(number)
    throw error
  }
}
