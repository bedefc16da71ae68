import type { Logger } from 'pino'
import { limits } from '../limits.ts'
import type { Clock } from './clock.ts'

interface Held {
  times: number
  write: (times: number) => void
}

/**
 * A rate-limited logger, for log lines that remote processes can trigger at any rate. The first line of each kind is
 * written at once. After that, only the latest line of that kind is written, once per `limits.rareLogMs`. Its field
 * `times` is the number of lines that it represents.
 */
export class RateLimitedLog {
  readonly #logger: Logger
  readonly #clock: Pick<Clock, 'after'>
  readonly #held = new Map<string, Held>()

  constructor(logger: Logger, clock: Pick<Clock, 'after'>) {
    this.#logger = logger
    this.#clock = clock
  }

  info(kind: string, fields: object, message: string): void {
    this.#note(kind, (more) => this.#logger.info({ ...fields, ...more }, message))
  }

  warn(kind: string, fields: object, message: string): void {
    this.#note(kind, (more) => this.#logger.warn({ ...fields, ...more }, message))
  }

  error(kind: string, fields: object, message: string): void {
    this.#note(kind, (more) => this.#logger.error({ ...fields, ...more }, message))
  }

  #note(name: string, write: (more: { readonly times?: number }) => void): void {
    const kind = this.#held.has(name) || this.#held.size < limits.rareLogKindsMax ? name : 'others'
    const held = this.#held.get(kind)
    if (held !== undefined) {
      held.times++
      held.write = (times) => write({ times })
      return
    }
    this.#held.set(kind, { times: 0, write: () => {} })
    this.#clock.after(limits.rareLogMs, () => this.#due(kind))
    write({})
  }

  #due(kind: string): void {
    const { times, write } = this.#held.get(kind)!
    if (times === 0) return void this.#held.delete(kind)
    this.#held.set(kind, { times: 0, write: () => {} })
    this.#clock.after(limits.rareLogMs, () => this.#due(kind))
    write(times)
  }
}
