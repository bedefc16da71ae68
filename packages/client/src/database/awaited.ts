import { TrancaError } from '../errors.ts'

// The promises of number draws that the program has read as if they were the result, because it forgot `await`. Such a
// program would store "undefined" in its document and use up the number, so the read throws an error.

const readWithoutAwait = new WeakSet<Promise<unknown>>()

function notAwaited(): TrancaError {
  return new TrancaError(
    'invalid',
    'draw: its promise was read as its result: expected await before the call',
  )
}

const refusal: PropertyDescriptor = {
  configurable: true,
  get(this: Promise<unknown>): never {
    readWithoutAwait.add(this)
    // Prevent an unhandled rejection of the draw's promise, which the program has not awaited. The draw continues, and
    // fails together with its transaction. The error thrown below already reports the missing `await`.
    this.catch(() => undefined)
    throw notAwaited()
  },
}

/**
 * Makes the promise of one drawn number throw an error if the program forgets `await` and reads `text` or `value` from
 * the promise.
 */
export function requireAwait<T>(promise: Promise<T>): Promise<T> {
  return Object.defineProperty(Object.defineProperty(promise, 'text', refusal), 'value', refusal)
}

/**
 * Makes the promise of many drawn numbers throw an error if the program forgets `await` and uses the promise as the
 * result.
 */
export function requireAwaitMany<T>(promise: Promise<T>): Promise<T> {
  return Object.defineProperties(promise, { numbers: refusal, map: refusal, forEach: refusal, 0: refusal })
}

/**
 * Throws if the program has forgotten `await` and read a property of the draw's promise. That mistake has thrown an
 * error, so the application has rolled back, and its connection may already serve another transaction. The draw must
 * not insert the number's row in that other transaction.
 */
export function throwIfReadWithoutAwait(promise: Promise<unknown>): void {
  if (readWithoutAwait.has(promise)) throw notAwaited()
}
