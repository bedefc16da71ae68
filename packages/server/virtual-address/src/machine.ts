import type { Outcome } from './keeper.ts'

/** How this machine takes, keeps and drops the address. Each call returns its result and never throws. */
export interface AddressMachine {
  /** How often the process that does this died alone, and was started again; absent: there is none. */
  readonly restarts?: number
  /** Who answers at the address? */
  probe(): Promise<Outcome>
  /**
   * Takes or keeps the address until this time of `performance.now()`, and no longer.
   *
   * @param leasedMs it is dropped already then, unless the process that does this has failed; default: `untilMs`
   */
  renew(untilMs: number, leasedMs?: number): Promise<Outcome>
  drop(): Promise<Outcome>
  /** Drops the address, and then ends the machine's processes. */
  close(): Promise<void>
}
