import { count, list, ms, optional, record, rowOf, type TypeOf, text, tuple } from '../row-shape.ts'
import type { Table } from '../table.ts'

const shape = rowOf({
  /** The data of the duty `hardlock.escrow`. Like `spent`, it is absent from `NO_HASH_ESCROW_LEVEL` on. */
  escrows: optional(list(record({ challenge: text, term: count, members: list(count), hashes: text }))),
  /** The pairs of a hardlock's serial number and the id of the member that has this device. */
  enrolled: list(tuple(text, count)),
  spent: optional(list(text)),
  missingSinceMs: ms,
  missingEndsMs: ms,
  /** The serial numbers of the hardlocks that an administrator has declared lost. Absent if there are none. */
  struck: optional(list(text)),
  /**
   * The challenges and public keys with which the next leader's hardlock (USB or TPM key) is checked. Absent if no
   * leader has stored one since the license key last changed.
   */
  verifiers: optional(list(record({ challenge: text, publicKey: text }))),
  /**
   * The last Raft term whose leader has proved its hardlock (USB or TPM key). Absent if no leader has done so.
   * Likewise, `excusedMs` is absent if no leader was ever given time for its proof.
   */
  provedTerm: optional(count),
  excusedMs: optional(ms),
})
export type HardlocksRow = TypeOf<typeof shape>

export const hardlockTable: Table<'y', HardlocksRow> = {
  shape,
  rows: ({ hardlocks }) => (hardlocks.exists ? [hardlocks] : []),
  restore({ hardlocks }, rows) {
    for (const { value } of rows) {
      hardlocks.hashEscrows = value.escrows ?? []
      for (const challenge of value.spent ?? []) hardlocks.spent.add(challenge)
      hardlocks.escrows = value.verifiers ?? []
      for (const [serial, member] of value.enrolled) hardlocks.enrolled.set(serial, member)
      for (const serial of value.struck ?? []) hardlocks.struck.add(serial)
      hardlocks.missingSinceMs = value.missingSinceMs
      hardlocks.missingEndsMs = value.missingEndsMs
      hardlocks.provedTerm = value.provedTerm ?? 0
      hardlocks.excusedMs = value.excusedMs ?? 0
      hardlocks.exists = true
      hardlocks.stored = true
    }
  },
}
