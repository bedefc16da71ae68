import { limits } from '../limits.ts'

/**
 * The maximum number of characters of the reason that is sent to a member which is refused for sending impossible data.
 */
const reasonLengthMax = 300

/**
 * Tracks the members that sent impossible data. Each is refused for a while, and for longer if it soon sends such data
 * again.
 */
export class Distrust {
  readonly #penalties = new Map<number, { untilMs: number; pauseMs: number; words: string }>()

  doubted(id: number, words: string, nowMs: number): void {
    const before = this.#penalties.get(id)
    const isAgain = before !== undefined && nowMs < before.untilMs + limits.distrustMsMax
    const pauseMs = isAgain ? Math.min(2 * before.pauseMs, limits.distrustMsMax) : limits.distrustMsMin
    this.#penalties.set(id, {
      untilMs: nowMs + pauseMs,
      pauseMs,
      words: [...words].slice(0, reasonLengthMax).join(''),
    })
  }

  /** Returns the reason why the member is temporarily refused, or undefined if it is not refused. */
  of(id: number, nowMs: number): string | undefined {
    const doubt = this.#penalties.get(id)
    return doubt !== undefined && nowMs < doubt.untilMs ? doubt.words : undefined
  }
}
