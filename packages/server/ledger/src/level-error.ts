/**
 * The error for a stored state whose feature level is higher than this version supports, because a later version wrote
 * it. None of that state has been loaded.
 */
export class LevelError extends Error {
  readonly code = 'LEDGER_LEVEL_UNKNOWN'
  readonly level: number
  readonly known: number

  constructor(level: number, known: number) {
    super(
      `the cluster uses feature level ${level}, and this version knows levels up to ${known}: start the version that ran here before, or a newer one`,
    )
    this.name = new.target.name
    this.level = level
    this.known = known
  }
}
