export type DrillErrorCode = 'LOAD_FAILED' | 'NOT_IN_TIME' | 'CANNOT' | 'COMMAND_FAILED' | 'DISTURBED'

/**
 * A drill failed. `CANNOT`: it is not possible on this machine or for this user. `DISTURBED`: something else stopped
 * working.
 */
export class DrillError extends Error {
  override readonly name = 'DrillError'
  readonly code: DrillErrorCode

  constructor(code: DrillErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}
