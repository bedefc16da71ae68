import { Attempts, type Exchange, HttpError } from '@tranca/http'
import { limits } from '../limits.ts'
import type { AuditTrail } from './audit-trail.ts'
import type { Attempt, Person } from './people.ts'

/**
 * Limits the number of concurrent password checks and the number of wrong attempts. Records each refused sign-in in the
 * audit trail.
 */
export class PasswordChecks {
  readonly #localUsersOnly: boolean
  readonly #trail: Pick<AuditTrail, 'record'>
  readonly #attempts = new Attempts()
  /** The number of password checks in progress. */
  #waiting = 0

  constructor(trail: Pick<AuditTrail, 'record'>, { localUsersOnly }: { readonly localUsersOnly: boolean }) {
    this.#localUsersOnly = localUsersOnly
    this.#trail = trail
  }

  /**
   * Runs one password check within the limits on attempts, and returns the person that `check` finds.
   *
   * @throws HttpError 401 if the name or the password is wrong, and 429 after too many wrong attempts
   */
  async run(
    exchange: Exchange,
    typed: string,
    check: (attempt: Attempt) => Promise<Person | undefined>,
  ): Promise<Person> {
    let name = ''
    try {
      return await this.#limited(exchange.remote, typed, (count) =>
        check({ count, found: (known) => (name = known) }),
      )
    } catch (error) {
      this.#trail.record(exchange, { kind: 'signIn.refused', name, reason: reasonOf(error) })
      throw error
    }
  }

  async #limited(
    address: string,
    typed: string,
    check: (count: Attempt['count']) => Promise<Person | undefined>,
  ): Promise<Person> {
    const max = limits.passwordsAtOnceMax
    if (this.#waiting >= max) {
      throw new HttpError(503, 'busy', 'too many people sign in at the same time', { field: 'sign-ins', max })
    }
    const keys: string[] = []
    let attemptsLeft = Number.POSITIVE_INFINITY
    const count = (key: string) => {
      attemptsLeft = Math.min(attemptsLeft, this.#attempts.begin(key, address))
      keys.push(key)
    }
    count(`typed ${typed}`)
    this.#waiting++
    const found = await check(count)
      .catch((error: unknown) => {
        // The password check threw an error, so the password is not known to be wrong. Do not count this attempt
        // against the limit on wrong attempts.
        for (const key of keys) this.#attempts.forget(key, address)
        throw error
      })
      .finally(() => this.#waiting--)
    if (found === undefined) {
      throw new HttpError(401, 'unauthenticated', 'the name or the password is wrong', {
        attemptsLeft,
        ...(this.#localUsersOnly && { localUsersOnly: true }),
      })
    }
    for (const key of keys) this.#attempts.succeed(key, address)
    return found
  }
}

function reasonOf(error: unknown): string {
  if (!(error instanceof HttpError)) return 'unchecked'
  if (error.code === 'tooManyAttempts') return 'tooMany'
  if (error.code === 'directoryUnavailable') return 'unavailable'
  const { reason = 'wrong' } = error.detail
  if (error.status !== 401 || reason === 'passwordsNeedTls') return 'unchecked'
  return reason === 'noGroup' ? 'noRole' : String(reason)
}
