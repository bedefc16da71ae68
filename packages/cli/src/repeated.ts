import { OutcomeUnknownError } from '@tranca/client'

const ATTEMPTS_MAX = 3

/**
 * Sends a request that is safe to repeat, and retries it after an error that `passes` accepts.
 * By default, that is a connection that broke before the answer.
 */
export async function repeated(
  request: () => Promise<unknown>,
  passes: (error: unknown) => boolean = (error) => error instanceof OutcomeUnknownError,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await request()
      return
    } catch (error) {
      if (!passes(error) || attempt === ATTEMPTS_MAX) throw error
    }
  }
}
