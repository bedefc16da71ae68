import { InvalidRequestError } from '../errors.ts'

export function notModeled(operation: string, what: string): InvalidRequestError {
  return new InvalidRequestError(
    operation,
    `MemoryConnector does not model ${what}: test that with emptyNamespace`,
  )
}
