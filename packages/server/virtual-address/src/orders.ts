import type { Outcome } from './keeper.ts'

/** The orders to one machine: each begins when the one before has ended. */
export class Orders {
  #last: Promise<unknown> = Promise.resolve()

  /** @param order must not throw */
  inTurn(order: () => Promise<Outcome>): Promise<Outcome> {
    const done = this.#last.then(order)
    this.#last = done
    return done
  }
}
