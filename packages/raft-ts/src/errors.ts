/** The base class of all errors that the Raft library throws. `code` is stable; the message text may change. */
export class RaftError extends Error {
  readonly code: string

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = new.target.name
    this.code = code
  }
}

/** The error for a broken internal invariant. The member must stop, because its state cannot be trusted. */
export class InvariantError extends RaftError {
  constructor(message: string) {
    super('RAFT_INVARIANT', message)
  }
}

/** The error for an invalid configuration value. The message names the field, the value and the expected form. */
export class ConfigError extends RaftError {
  readonly field: string

  constructor(field: string, value: unknown, expected: string) {
    super('RAFT_CONFIG', `config.${field} is ${String(value)}, expected ${expected}`)
    this.field = field
  }
}

/** The error for a wrong use of the API, for example calling `ready()` twice without `advance()`. */
export class UsageError extends RaftError {
  constructor(message: string) {
    super('RAFT_USAGE', message)
  }
}

/** The error for a configuration change that cannot be decoded, or cannot be applied to the current configuration. */
export class ConfChangeError extends RaftError {
  constructor(message: string, options?: ErrorOptions) {
    super('RAFT_CONF_CHANGE', message, options)
  }
}

/**
 * Throws an `InvariantError`, which must stop the member. Call this function inside an `if`, so that the message string
 * is built only when the invariant is broken.
 */
export function fail(message: string): never {
  throw new InvariantError(message)
}
