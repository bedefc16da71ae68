import type { Outcome } from './keeper.ts'

/**
 * A lease on the virtual address that ends before the full lease. The helper process extends it for as long as it can
 * connect to every other member.
 */
export interface ShortLease {
  readonly untilMs: number
  /**
   * The `host:port` of each other member. The helper process opens an empty TCP connection to each to extend the lease.
   */
  readonly knockAt: readonly string[]
}

/** How this machine takes, keeps and drops the address. Each call returns its result and never throws. */
export interface AddressMachine {
  /** How often the process that does this died alone, and was started again; absent: there is none. */
  readonly restarts?: number
  /**
   * Finds out which machine answers at the virtual IP address. An implementation that enforces short leases must not
   * resolve until this process has accepted every TCP connection that was waiting at its port for members when the
   * probe began. The old leader extends its lease on the address by such connections, so it may still have the address.
   */
  probe(): Promise<Outcome>
  /**
   * Takes or keeps the virtual address until `untilMs` on the clock of `performance.now()`, and no longer.
   *
   * @param leasedMs an earlier time at which the address is dropped, unless the process that drops it has failed. The
   *   default is `untilMs`.
   * @param short a still shorter lease. An implementation that enforces it sets `keepsShortLease` in its outcome.
   */
  renew(untilMs: number, leasedMs?: number, short?: ShortLease): Promise<Outcome>
  drop(): Promise<Outcome>
  /** Drops the address, and then ends the machine's processes. */
  close(): Promise<void>
}
