import type { OperationName } from '@tranca/protocol'
import { limits } from '../limits.ts'
import type { Connection } from './connection.ts'

interface WaitingRequest {
  readonly id: number
  readonly operation: OperationName
}

/**
 * Tracks the connections that wait for the result of a `session.call`, which is a command of a session that has no
 * connection.
 * Several connections may wait for one command, because its caller may have sent it again, perhaps through another HTTP
 * gateway. One connection may also wait several times, because a gateway uses one connection for all its callers.
 */
export class CallWaits {
  readonly #waitingCalls = new Map<string, Map<Connection, WaitingRequest[]>>()

  add(session: number, waitingId: number, connection: Connection, asked: WaitingRequest): void {
    const key = `${session}/${waitingId}`
    const callers = this.#waitingCalls.getOrInsert(key, new Map<Connection, WaitingRequest[]>())
    const known = callers.getOrInsert(connection, [])
    known.push(asked)
    // If one connection has repeated the same call more often than the limit allows, drop the oldest request. The
    // caller has already given up on that request.
    if (known.length > limits.callsPerWaitMax) known.shift()
  }

  take(session: number, waitingId: number): Iterable<readonly [Connection, WaitingRequest]> {
    const key = `${session}/${waitingId}`
    const found = this.#waitingCalls.get(key)
    this.#waitingCalls.delete(key)
    return found === undefined ? [] : eachOf(found)
  }

  /**
   * Removes and returns all waiting requests, each with its connection. Called when this node stops being the leader.
   */
  *takeAll(): Iterable<readonly [Connection, WaitingRequest]> {
    for (const callers of this.#waitingCalls.values()) yield* eachOf(callers)
    this.#waitingCalls.clear()
  }

  forget(connection: Connection): void {
    for (const [key, callers] of this.#waitingCalls) {
      if (callers.delete(connection) && callers.size === 0) this.#waitingCalls.delete(key)
    }
  }
}

function* eachOf(
  callers: ReadonlyMap<Connection, readonly WaitingRequest[]>,
): Iterable<readonly [Connection, WaitingRequest]> {
  for (const [connection, asked] of callers) for (const one of asked) yield [connection, one]
}
