/** The report of a lock request that has ended without getting its lock. */
export interface LockMiss {
  readonly namespace: string
  readonly name: string
  /** The id (the ordinal `order`) of the hold that blocked the lock request. */
  readonly hold: number
  readonly client: string
  readonly owner: string
  /** The wall clock time at which the lock request began to wait. Undefined if it was refused without waiting. */
  readonly waitedSinceMs: number | undefined
  readonly wallMs: number
}
