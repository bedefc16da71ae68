import type { NameScope } from '../locks/scoped-name.ts'
import type { Sequence, SequenceNumber } from '../numbers/sequence.ts'
import type { CallOptions } from '../session/caller.ts'
import type { Transaction } from './transaction.ts'

/**
 * An open database transaction in which numbers are drawn. `handle` is set if the application, and not the library, has
 * begun the transaction; it is the application's object for that transaction.
 */
export type OpenTransaction = Pick<Transaction, 'table' | 'connection' | 'use'> & { readonly handle?: object }

export type EmergencyDrawn = SequenceNumber & { readonly reissued: false; readonly isEmergency: true }

/**
 * The operations that `Numbers` needs from emergency mode, in which the application's database issues numbers while the
 * cluster is unreachable.
 */
export interface EmergencyDraws {
  /**
   * Draws numbers. Normally it calls `fromCluster`. In emergency mode (the cluster is unreachable), it draws all or
   * none of the numbers from the application's database, and passes them to `fromDatabase`.
   */
  draw<T>(
    asked: { transaction: OpenTransaction; sequence: Sequence; count: number; options: CallOptions },
    fromCluster: (options: CallOptions) => Promise<T>,
    fromDatabase: (numbers: EmergencyDrawn[]) => T,
  ): Promise<T>
  lock(transaction: Transaction, name: string, scope: NameScope): Promise<void>
  /**
   * Notifies emergency mode that a transaction begun by the application has ended, so that the record of that
   * transaction's database locks is dropped.
   */
  ended(handle: object): void
}
