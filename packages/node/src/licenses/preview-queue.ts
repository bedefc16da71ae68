import type { PreviewRun } from '@tranca/ledger/internal'
import type { ResultOf } from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'

/** Previews that run or wait. Only one runs, because its scratch ledger is as large as the licenses in use. */
const OPEN_MAX = 4
/** After this time the member serves its peers and clients again. */
const SLICE_MS = 2
/** With the wait for other previews. What was found by then arrives before a client's default time-out. */
const PREVIEW_MS_MAX = 8_000

/** Runs previews one after the other, in short slices. */
export class PreviewQueue {
  readonly #clock: Pick<Clock, 'nowMs' | 'endOfTurn'>
  readonly #isServing: () => boolean
  #last: Promise<unknown> = Promise.resolve()
  #open = 0

  constructor(clock: Pick<Clock, 'nowMs' | 'endOfTurn'>, isServing: () => boolean) {
    this.#clock = clock
    this.#isServing = isServing
  }

  get isFull(): boolean {
    return this.#open >= OPEN_MAX
  }

  async finish(run: Pick<PreviewRun, 'steps' | 'result'>): Promise<ResultOf<'license.preview'>> {
    const deadlineMs = this.#clock.nowMs() + PREVIEW_MS_MAX
    const work = this.#last.then(() => this.#work(run.steps, deadlineMs))
    this.#last = Promise.allSettled([work])
    this.#open += 1
    try {
      await work
    } finally {
      this.#open -= 1
    }
    return run.result()
  }

  async #work(steps: PreviewRun['steps'], deadlineMs: number): Promise<void> {
    const clock = this.#clock
    while (clock.nowMs() < deadlineMs && this.#isServing()) {
      await new Promise<void>((resolve) => clock.endOfTurn(resolve))
      const untilMs = clock.nowMs() + SLICE_MS
      do {
        if (steps.next().done) return
      } while (clock.nowMs() < untilMs)
    }
  }
}
