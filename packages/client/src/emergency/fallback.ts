import type { EmergencyNumber } from './journal.ts'

/**
 * The functions with which the application issues numbers and locks itself while the cluster is unreachable. They are
 * safe only if no other process reaches the cluster meanwhile, and no process can check that. The option
 * `emergency.database` does not have this risk.
 */
export interface Fallback {
  /**
   * Called when an emergency begins in this process. It must allow `number` to issue numbers again, after `end` has
   * stopped that.
   */
  begin?(): Promise<void>
  /** Takes the named lock for `owner`. It must wait until no other owner, in any process, holds the lock. */
  lock(name: string, owner: string): Promise<void>
  unlock(name: string, owner: string): Promise<void>
  /**
   * Returns the next number of a counter. The number must be larger than the numbers of all documents, and larger than
   * all numbers that this function has returned in any process.
   */
  number(sequence: Omit<EmergencyNumber, 'value'>): Promise<string>
  /**
   * Called when the cluster is reachable again. From then on, `number` must refuse in every process, because other
   * processes draw from the cluster again. Returns, for each counter, the last number that `number` has issued in any
   * process, with the `period` that `number` received. Every process that has lost its session with the cluster calls
   * this function, even if it had no emergency.
   */
  end(): Promise<readonly EmergencyNumber[]>
}
