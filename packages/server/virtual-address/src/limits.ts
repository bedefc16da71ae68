/** All limits and pauses of the virtual address. Times are milliseconds. */
export const limits = {
  /** How long the address is at one machine if it is not renewed. */
  lifetimeMsMax: 30_000,
  /** Renewals within one lifetime. Two of them may fail. */
  renewalsPerLifetime: 4,
  /** Renewals within one lease. A pause of an election time-out still leaves time for one. */
  renewalsPerLease: 7,
  /** A helper that has not answered for so many renewals may be dead or frozen: nobody relies on it for the lease. */
  helperDoubtRenewals: 1.5,
  /** After a gap of so many renewals, machine or network count as unsteady for so long: the next gap may outlast a lease. */
  unsteadyRenewals: 2.5,
  unsteadyMs: 30_000,
  /** Time for the helper to drop the address at the end of its lease. Then the next leader begins to probe. */
  leaseGraceMs: 25,
  /**
   * The short lease: the time after which a leader's machine that has lost contact drops the address. Members do not
   * exchange this number, so all versions must have the same one. The README of this package has the timing argument.
   */
  shortLeaseMs: 270,
  /**
   * How long before the end of the short lease on the virtual IP address the helper process begins to extend it, by
   * opening empty TCP connections to the other members. Normally the server process has renewed the lease by then.
   */
  knockBeforeMs: 120,
  /**
   * The interval between the helper's knocks at a member that has not answered yet. A knock is an empty TCP connection
   * that extends the short lease. The helper retries by itself, because the kernel resends a lost packet only after a
   * second.
   */
  knockAgainMs: 20,
  /**
   * The time after which the helper asks its kernel whether a member's machine has acknowledged a knock (an empty TCP
   * connection), and the pause before it asks again. A running member closes the connection earlier.
   */
  knockLookMs: 10,
  /** Renewals of the lease tell the kernel only when its lifetime grows by so much. */
  kernelStepMs: 500,
  /**
   * How much faster one clock may run than another. Quartz clocks differ by 0.01 %, and by 0.05 % while they are
   * adjusted.
   */
  clockRateMax: 1.01,
  /** A renewal may be so much early or late, to leave together with a heartbeat. */
  askEarlyMs: 45,
  askLateMs: 5,
  /** Pause before a member is asked again whether it has the address. */
  askAgainMs: 50,
  /** The first such pause if a member does not follow this leader yet. Each further one is longer by so much. */
  askSoonMs: 5,
  /** Pause before the next attempt if another machine has the address, or if it cannot be taken. */
  retryMs: 1_000,
  /** The same pause while the other machine is about to lose it. */
  retrySoonMs: 20,
  /** Probes before the address is taken (RFC 5227, section 2.1.1), and the time that each waits for an answer. */
  probes: 3,
  probeWaitMs: 8,
  /** What such a probe finds counts for this time. */
  freeMs: 500,
  /** Announcements after the address was taken. The first one is sent at once. */
  announceAfterMs: [0, 200, 1_000],
  /** Later ones, for machines that were behind a cut line then. */
  announceEveryMs: 5_000,
  /** Time between two checks of a follower where the address is. */
  lookMs: 2_000,
  /** Longest time for a program of the system. After that, it is killed. */
  commandMs: 2_000,
  /** A helper that has not answered by then hangs: it is killed, and another one gets as much time. */
  helperMs: 2_500,
  /** The same for the first helper, which has to start: the machine may be busy with its own start. */
  helperStartMs: 30_000,
  /** Longest text of a failed announcement, in characters. */
  reasonSizeMax: 500,
  /** Longest message to or from the helper, in characters. */
  lineSizeMax: 4_096,
  /** Default of the longest time for the programs of `mode: command`, which may call the API of a cloud. */
  hookMs: 20_000,
} as const
