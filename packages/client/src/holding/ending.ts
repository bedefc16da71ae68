import type { Cause } from '@tranca/protocol'
import { TrancaError } from '../errors.ts'

/**
 * The error codes which mean that a request changed nothing, so that the caller may try again. They say that too many
 * requests are pending, a field is invalid, a rollback lacks evidence that the number is unused, or a confirmation
 * lacks the required hash of the document.
 */
const retryableCodes: ReadonlySet<string> = new Set<Cause>([
  'outstandingExceeded',
  'tooManyOutstanding',
  'invalid',
  'inDoubt',
  'needsHash',
])

/**
 * Ensures that the request that releases a resource, or confirms or rolls back a number, is sent only once. Repeated
 * calls get the same promise. If the request fails without changing anything, the next call sends a new request.
 */
export class Ending<T> {
  #sent: Promise<T> | undefined

  get isSent(): boolean {
    return this.#sent !== undefined
  }

  once(send: () => Promise<T>): Promise<T> {
    this.#sent ??= send().catch((error: unknown) => {
      if (error instanceof TrancaError && retryableCodes.has(error.code)) this.#sent = undefined
      throw error
    })
    return this.#sent
  }
}
