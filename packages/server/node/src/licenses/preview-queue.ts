import type { PreviewRun } from '@tranca/ledger/internal'
import type { ResultOf } from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'

/**
 * The limit on previews (simulations of a license change) that are running or waiting. Only one runs at a time, because
 * each needs a temporary ledger with a copy of all licenses in use.
 */
const OPEN_MAX = 4
/**
 * The time slice for a preview (simulation of a license change). After each slice, the member yields to the event loop
 * to serve other members and clients.
 */
const SLICE_MS = 2
/**
 * The time limit for a preview (simulation of a license change), including the wait for other previews. The partial
 * result then still arrives before a client's default timeout.
 */
const PREVIEW_MS_MAX = 8_000

/**
 * Runs previews (simulations of a license change) one after the other, in short time slices that do not block the event
 * loop.
 */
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
