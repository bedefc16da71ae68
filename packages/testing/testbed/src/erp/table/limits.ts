/** The names and limits of the drill `erp-table`. */
export const NAMESPACE = 'erp'
export const counter = { name: 'nf', scope: { company: '01', branch: '' } } as const
export const WIDTH = 9

export const limits = {
  killsDefault: 1_024,
  killsMax: 100_000,
  /** Of the workers' sessions; as long as that of a number. */
  sessionTtlMs: 10_000,
  /** After this silence of the cluster a worker goes into emergency mode. */
  emergencyAfterMs: 4_000,
  /** Longer than a session and one round of the settlers, so that others try to settle the number meanwhile. */
  holdMs: 14_000,
  /** Pause of a worker between two transactions. */
  pauseMs: 50,
  /** A worker completes up to this many transactions before its fault. */
  transactionsMax: 3,
  /** Invoices and closings that each worker posts in an emergency. */
  emergencyInvoices: 10,
  /** Work that does not go on for this time has stalled, even on a busy machine. */
  stallMs: 120_000,
  pollMs: 200,
  /** How often the tables are searched for a value that is there twice. */
  watchMs: 3_000,
  /** Time between two outages of the long form. */
  calmMs: 40_000,
  valuesShown: 5,
} as const
