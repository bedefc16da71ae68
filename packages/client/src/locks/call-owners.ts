import { InvalidRequestError } from '../errors.ts'

const userSizeMax = 200

/**
 * Makes an owner's name for each call of `Connector.withLock`. The name shows the user in the monitor. Releasing an owner
 * with only the user's name does not release the lock.
 */
export class CallOwners {
  #count = 0

  next(user = ''): string {
    if (typeof user !== 'string' || Buffer.byteLength(user) > userSizeMax) {
      const value = typeof user === 'string' ? `${Buffer.byteLength(user)} bytes` : String(user)
      const detail = { field: 'user', value, expected: `a text of at most ${userSizeMax} bytes` }
      throw new InvalidRequestError('lock.acquire', `user: ${value} given, expected ${detail.expected}`, {
        detail,
      })
    }
    return `${user ? `${user} ` : ''}(task ${++this.#count})`
  }
}
