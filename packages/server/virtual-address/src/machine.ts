import type { Outcome } from './keeper.ts'

/** An end of the lease that comes earlier, unless the helper still reaches every other member. */
export interface ShortLease {
  readonly untilMs: number
  /** The `host:port` of each other member. The helper knocks there: it opens an empty TCP connection. */
  readonly knockAt: readonly string[]
}

/** How this machine takes, keeps and drops the address. Each call returns its result and never throws. */
export interface AddressMachine {
  /** How often the process that does this died alone, and was started again; absent: there is none. */
  readonly restarts?: number
  /**
   * Who answers at the address? A machine that enforces short leases resolves only after this process has accepted a
   * connection that waited at its port for members when the probe began.
   */
  probe(): Promise<Outcome>
  /**
   * Takes or keeps the address until this time of `performance.now()`, and no longer.
   *
   * @param leasedMs it is dropped already then, unless the process that does this has failed; default: `untilMs`
   * @param short a machine that enforces it says so in its outcome
   */
  renew(untilMs: number, leasedMs?: number, short?: ShortLease): Promise<Outcome>
  drop(): Promise<Outcome>
  /** Drops the address, and then ends the machine's processes. */
  close(): Promise<void>
}
