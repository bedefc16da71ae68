import type { CommandRequest } from '@tranca/protocol'

// The position and the time of one log entry. This file has the types of all data that reaches the ledger through the
// log.

export interface Stamp {
  /** The log index of the entry. It grows from entry to entry. */
  readonly index: number
  /** The Raft term of the log entry. */
  readonly term: number
  /**
   * The cluster time of the entry in ms, from the leader's monotonic clock. The ledger's time is the largest value that
   * it has applied.
   */
  readonly timeMs: number
  /**
   * The leader's wall clock time, in ms since the epoch, or 0 if the log entry carries none. Timers use the cluster
   * time instead.
   */
  readonly wallMs: number
}

/**
 * A request of a session, as the log contains it. The ledger executes each pair of session and request id exactly once.
 */
export interface ClientCommand {
  /** The id of the session that sends the command. It is 0 for `session.open`, `session.begin` and `session.resume`. */
  readonly session: number
  readonly generation: number
  /** The id of the request. It grows from request to request within a session. */
  readonly id: number
  /** The ids of the requests whose answers the client has received. The ledger deletes these stored answers. */
  readonly acks: readonly number[]
  /**
   * A hash of the request: the operation and its fields as the client wrote them, without id and acks. With the hash,
   * the ledger distinguishes a retry from a different request under the same id (invariant O43).
   */
  readonly body: number
  readonly operation: CommandRequest
  /**
   * Present if the command is for a session without a connection, such as that of an HTTP caller. Then `generation`,
   * `id` and `acks` are ignored.
   */
  readonly call?: Call
}

/** The extra data of a command for a session without a connection, such as that of an HTTP caller. */
export interface Call {
  /**
   * The idempotency key that the caller chose for the request, in hexadecimal. It is '' if the request has no key and
   * so may be executed twice.
   */
  readonly request: string
  /**
   * The duration of the owner's lease: the owner is released if it sends no request for this long. 0 starts no lease.
   */
  readonly leaseMs: number
}
