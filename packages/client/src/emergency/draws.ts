import { mustBeCount } from '../database/draw-many.ts'
import type { EmergencyDrawn, EmergencyDraws } from '../database/emergency-draws.ts'
import { mustBeSequence } from '../database/mistakes.ts'
import type { NumberRow, NumberTable } from '../database/table.ts'
import { Transaction } from '../database/transaction.ts'
import { scopedName } from '../locks/scoped-name.ts'
import { checkCallOptions } from '../session/call-options.ts'
import { drawWithoutCluster } from './database-numbers.ts'
import { deleteUnsettled, locksOf, takeLock } from './database-tables.ts'
import type { Emergency } from './emergency.ts'

/**
 * Returns the functions with which a transaction draws numbers and takes locks both with and without the cluster.
 * Returns undefined if `table` is not in the database of the option `emergency.database`; draws in any other database
 * need the cluster.
 */
export async function emergencyDraws(
  emergency: Emergency,
  table: NumberTable,
): Promise<EmergencyDraws | undefined> {
  const { database, namespace, wallMs } = emergency
  const own = await database?.source.background((lease) => database.open(lease))
  if (database === undefined || own?.id !== table.id) return undefined
  return {
    lock: (transaction, name, scope) => takeLock(transaction, namespace, scopedName(name, scope)),
    ended: (handle) => locksOf.delete(handle),
    async draw({ transaction, sequence, count, options }, fromCluster, fromDatabase) {
      mustBeSequence(sequence)
      mustBeCount(count)
      const trouble = checkCallOptions('sequence.reserve', options)
      if (trouble !== undefined) throw trouble
      return emergency.draw(options, {
        cluster: async (session, signal) => {
          emergency.numbers.mustBeSettled(sequence.name, sequence.scope)
          const drawn = await fromCluster({ signal })
          if (transaction instanceof Transaction) database.afterDraw(session, transaction, sequence.name)
          return drawn
        },
        emergency: async () => {
          const { connection, handle = transaction } = transaction
          const rows: NumberRow[] = []
          const numbers: EmergencyDrawn[] = []
          const use = async (row: NumberRow) => (await transaction.use(row)) && rows.push(row) > 0
          // Read the clock only once, so that all numbers of one call have the same period.
          const beganMs = wallMs()
          try {
            while (numbers.length < count) {
              const asked = { ...sequence.counter, wallMs: beganMs, id: database.newId() }
              const number = await drawWithoutCluster({ table, connection, use, handle }, asked)
              numbers.push({ ...number, reissued: false, isEmergency: true })
            }
          } catch (error) {
            // Delete the numbers that this failed call has already drawn, because the application may ignore the error
            // and commit. If the DELETE fails, nothing more is needed: such a transaction cannot commit either.
            for (const row of rows) {
              await table.deleteRow(connection, row).catch(() => Promise.reject(error))
              await deleteUnsettled(connection, row.counter, [row.value])
            }
            throw error
          }
          return fromDatabase(numbers)
        },
      })
    },
  }
}
