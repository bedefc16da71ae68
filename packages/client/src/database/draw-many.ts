import { limits } from '@tranca/protocol'
import type { CallOptions } from '../caller.ts'
import type { Reservation, Sequence } from '../sequence.ts'
import { blockOf } from './blocks.ts'
import { isWriteRefused } from './driver-errors.ts'
import type { Epoch } from './epoch.ts'
import { mistake, mustBeSequence } from './mistakes.ts'
import { rowOf } from './settle.ts'
import type { Connection } from './sql.ts'
import type { NumberRow, NumberTable, WrittenInEpoch } from './table.ts'

/** After this time any client may settle a number. A longer transaction is safe: the database refuses the others. */
export const TTL_MS = 10_000
/** Each further number of one call adds this, for the time that its document takes. */
const TTL_EACH_MS = 10
/** How many numbers that are on documents already one draw passes over. */
export const SKIPS_MAX = 10_000

/** A number whose row is written, with its companions, and the id of their transaction. */
export interface Block {
  readonly number: Reservation
  readonly id: string | undefined
  readonly epoch?: Epoch | undefined
}

interface Parts {
  readonly table: NumberTable
  readonly connection: Connection
  use(rows: readonly NumberRow[]): Promise<WrittenInEpoch>
  /** Gets each reservation that the application does not get. Somebody must settle it. */
  onUnused(number: Reservation): void
  /** Returns a block whose rows the database has refused. */
  failRefused(number: Reservation, cause: unknown): Promise<never>
}

export function mustBeCount(count: number): void {
  if (!Number.isInteger(count) || count < 0 || count > limits.sequenceCountMax)
    throw mistake('badCount', String(count))
}

/** Draws all of the numbers or none: after an error, the transaction has no row of them. All have the period of the first. */
export async function drawMany(
  { table, connection, use, onUnused, failRefused }: Parts,
  sequence: Sequence,
  count: number,
  options: CallOptions,
): Promise<Block[]> {
  mustBeSequence(sequence)
  mustBeCount(count)
  const terms = { ...options, ttlMs: TTL_MS + TTL_EACH_MS * (count - 1), database: table.id }
  const sizeMax = table.dialect.useMany === '' ? 1 : limits.numbersPerRequestMax
  const blocks: Block[] = []
  let unwritten: readonly Reservation[] = []
  try {
    for (let left = count, skips = 0; left > 0; ) {
      if (skips >= SKIPS_MAX) throw mistake('counterBehind', sequence.name)
      const reserved = await sequence.reserveUpTo(Math.min(left, sizeMax), terms, blocks[0]?.number.period)
      if (reserved[0]!.row === undefined) {
        await reserved[0]!.rollback()
        throw mistake('levelTooLow')
      }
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
    // The application may swallow the error and commit. A transaction that takes no DELETE takes no COMMIT either.
    for (const { number } of blocks)
      await table.deleteRows(connection, [...number.companions, number].map(rowOf)).catch(() => undefined)
    for (const { number } of blocks) onUnused(number)
    if (unwritten.length > 0 && isWriteRefused(error)) return failRefused(blockOf(unwritten), error)
    for (const number of unwritten) onUnused(number)
    throw error
  }
}
