export type Detail = Readonly<Record<string, unknown>>

/** An error with a stable `code` for programs to check. `detail` has the values that belong to that code. */
export class TrancaError extends Error {
  readonly code: string
  readonly detail: Detail

  constructor(code: string, message: string, options: { detail?: Detail; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.name = new.target.name
    this.code = code
    this.detail = options.detail ?? {}
  }
}
