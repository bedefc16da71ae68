import type { Bound, PoolRules } from './rules.ts'

/** What a place needs of the one who waits in it. */
interface Caller<Pool> {
  readonly asked: { keyIn(pool: Pool): string | undefined }
}

/** What holds a request back, while units are free. */
export interface Hold {
  readonly rules: PoolRules
  /** Its MAX; undefined: the units that are left are reserved for others, and it has no reservation. */
  readonly bound: Bound | undefined
  /** Units that it needs besides those of its consumer. */
  readonly need: number
}

/** A place in one pool's queue. */
export class PlaceOf<Pool, LicenseCaller extends Caller<Pool>> {
  readonly caller: LicenseCaller
  readonly pool: Pool
  readonly key: string | undefined
  /** As found at the last look. The units of its consumer are as they were then. */
  hold: Hold | undefined = undefined
  previous: PlaceOf<Pool, LicenseCaller> | undefined = undefined
  next: PlaceOf<Pool, LicenseCaller> | undefined = undefined

  constructor(caller: LicenseCaller, pool: Pool) {
    this.caller = caller
    this.pool = pool
    this.key = caller.asked.keyIn(pool)
  }
}
