import type { LedgerCause } from '@tranca/protocol'

/**
 * The reasons why one pool refuses a check-out. The first four can end when units are returned or a temporary block is
 * over. The others concern the requesting consumer or the pool as a whole.
 */
type No = Extract<
  LedgerCause,
  | 'exhausted'
  | 'reservedForOthers'
  | 'overMax'
  | 'coolDown'
  | 'metricExceeded'
  | 'excluded'
  | 'notDistributed'
  | 'notInContract'
  | 'notAssigned'
  | 'invalid'
>

/**
 * The decision of one pool on a check-out. `free` takes a free unit, `shared` uses a unit that is already counted, and
 * `reused` takes a unit that was kept for reuse. All other values are refusals.
 */
export type PoolVerdict = 'free' | 'shared' | 'reused' | No
