import type { EmergencyNumber } from './journal.ts'

/**
 * What the application does itself while it has no cluster. It is safe only if no process reaches the cluster meanwhile, and no
 * process can know that. `emergency.database` has no such limit.
 */
export interface Fallback {
  /** An emergency of this process begins: `number` may answer again. */
  begin?(): Promise<void>
  /** Waits until nobody else has the lock. */
  lock(name: string, owner: string): Promise<void>
  unlock(name: string, owner: string): Promise<void>
  /** The next number: larger than all numbers of documents, and than all that it has returned in any process. */
  number(sequence: Omit<EmergencyNumber, 'value'>): Promise<string>
  /**
   * The cluster is back. From now on `number` must refuse in every process, because others draw from the cluster again.
   * Returns the last number of each counter that `number` has given out, in any process, with the `period` that `number` got.
   * Every process that has lost the cluster calls it, also if it had no emergency.
   */
  end(): Promise<readonly EmergencyNumber[]>
}
