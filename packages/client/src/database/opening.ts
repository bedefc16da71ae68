import { TrancaError } from '../errors.ts'
import type { Clock, Timer } from '../runtime/clock.ts'
import { bounded } from '../session/bounded.ts'
import { isUnreachable } from './driver-errors.ts'
import type { Source } from './source.ts'
import { type Connection, messageOf } from './sql.ts'
import type { NumberTable } from './table.ts'

const RETRY_MS = 2_000
/** How long a program's start, or a draw that holds a connection of the pool already, waits for the database. */
export const SHORT_WAIT_MS = 5_000
/** How long other calls wait for the database, which may be waking up. */
export const LONG_WAIT_MS = 30_000

interface Parts {
  readonly source: Source
  readonly clock: Clock
  /** Ends the background attempts. */
  readonly signal: AbortSignal
  readonly onError: (error: unknown) => void
  open(connection: Connection): Promise<NumberTable>
  onOpen(table: NumberTable): Promise<void>
}

interface Attempt {
  /** Resolves when the database has answered a statement, or the attempt has failed. */
  readonly answered: Promise<void>
  readonly done: Promise<void>
}

/**
 * Opens the table `tranca_numbers` as soon as the application's database can be reached. Until then, it tries again in
 * the background, and at each draw.
 */
export class Opening {
  readonly #parts: Parts
  #attempt: Attempt | undefined
  #timer: Timer | undefined
  #isStopped = false

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /**
   * Makes the first attempt. Returns the error if the database cannot be reached, and then goes on in the background.
   *
   * @throws any other error, such as a wrong password, because waiting does not cure it
   */
  async begin(): Promise<Error | undefined> {
    try {
      await this.opened(SHORT_WAIT_MS)
    } catch (error) {
      if (!(error instanceof TrancaError) || error.detail.isUnreachable !== true) throw error
      const { signal } = this.#parts
      signal.addEventListener('abort', this.stop, { once: true })
      if (!signal.aborted) this.#retryLater()
      return error
    }
    return undefined
  }

  /**
   * Resolves when the table is open. It joins the running attempt, or makes a new one.
   *
   * @throws TrancaError `database` with `detail.isUnreachable` if the database is down, or silent for `waitMs`
   */
  async opened(waitMs: number): Promise<void> {
    this.#attempt ??= this.#try()
    const { answered, done } = this.#attempt
    await bounded(answered, 'it', { deadlineMs: waitMs }, this.#parts.clock, () => '').catch((cause) => {
      throw unreachable(`it gave no connection or no answer within ${waitMs} ms`, cause)
    })
    await done
  }

  readonly stop = (): void => {
    this.#isStopped = true
    this.#parts.signal.removeEventListener('abort', this.stop)
    if (this.#timer !== undefined) this.#parts.clock.clearTimer(this.#timer)
  }

  #retryLater(): void {
    if (this.#isStopped) return
    this.#timer = this.#parts.clock.setTimer(() => {
      this.#attempt ??= this.#try()
      this.#attempt.done.then(this.stop, (error: unknown) => {
        if (!this.#isStopped) this.#parts.onError(error)
        this.#retryLater()
      })
    }, RETRY_MS)
  }

  #try(): Attempt {
    const { promise: answered, resolve: onAnswer } = Promise.withResolvers<void>()
    const done = this.#parts.source
      .background((lease) => this.#openOn(lease, onAnswer))
      .then(this.#parts.onOpen)
      .catch((error: unknown) => {
        this.#attempt = undefined
        onAnswer()
        // Node.js gives an error without a message if several addresses of one host have refused.
        throw isUnreachable(error) ? unreachable(messageOf(error) || 'no address answers', error) : error
      })
    done.catch(() => undefined)
    return { answered, done }
  }

  /**
   * Opening takes a failed statement to mean that the engine lacks a feature. So once the database is unreachable, no
   * further statement is sent, and the result is discarded.
   */
  async #openOn(lease: Connection, onAnswer: () => void): Promise<NumberTable> {
    let outage: unknown
    const run: Connection['run'] = async (sql, values) => {
      if (outage !== undefined) throw outage
      try {
        return await lease.run(sql, values)
      } catch (error) {
        if (isUnreachable(error)) outage = error
        throw error
      } finally {
        onAnswer()
      }
    }
    return this.#parts.open({ ...lease, run }).finally(() => {
      if (outage !== undefined) throw outage
    })
  }
}

function unreachable(why: string, cause: unknown): TrancaError {
  const message = `the database cannot be reached: ${why.trim()}. Draws work once it answers; check its address if it is running`
  return new TrancaError('database', message, { detail: { isUnreachable: true }, cause })
}
