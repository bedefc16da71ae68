import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

/** An object, in practice a client connection, whose work can be spread over several turns of the event loop. */
export interface Worker {
  /**
   * Works until nothing is left or `share.mayGoOn()` returns false. In the second case, the worker schedules itself
   * again with `Turns.later`.
   */
  work(share: Share): void
}

/** The budget, in time and in requests, that one connection may use in one turn of the event loop. */
export class Share {
  readonly #turns: Turns
  #left = limits.shareRequestsMax
  #untilMs = 0

  constructor(turns: Turns) {
    this.#turns = turns
  }

  /**
   * Returns true if the connection has budget left for another request in this turn of the event loop. Call it before
   * each request. The clock is read only every few requests, because requests are short.
   */
  mayGoOn(): boolean {
    if (this.#turns.isSpent || this.#turns.isHeld || this.#left-- <= 0) return false
    if (this.#left % limits.shareLook !== 0) return true
    const nowMs = this.#turns.look()
    if (this.#untilMs === 0) this.#untilMs = nowMs + limits.shareMs
    return nowMs < this.#untilMs && !this.#turns.isSpent
  }
}

/**
 * Shares the time of the event loop fairly among client connections. However much one client sends, the other clients,
 * the members and the timers are served soon. Connections with unprocessed requests wait in a round-robin queue.
 */
export class Turns<W extends Worker = Worker> {
  readonly #clock: Clock
  readonly #queue = new Set<W>()
  /**
   * The time at which the budget for client requests ends in this turn of the event loop, or 0 if no budget has been
   * started in this turn.
   */
  #untilMs = 0
  #isScheduled = false
  /** True when the time budget for client requests is used up in this turn of the event loop. */
  isSpent = false
  /** True while no client requests are processed, because the queue of proposals for the Raft log is full. */
  isHeld = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Processes the input that has just arrived for a worker (a client connection), or queues the worker. Returns true if
   * the worker is not left waiting in the queue.
   */
  arrived(worker: W): boolean {
    if (this.#queue.has(worker)) return false
    // Queue the connection only if this turn's budget is used up or processing is paused. So a client with few requests
    // is served at once, even while clients with many requests wait in the queue.
    if (this.isSpent || this.isHeld) this.later(worker)
    else worker.work(new Share(this))
    return !this.#queue.has(worker)
  }

  later(worker: W): void {
    this.#queue.add(worker)
    this.#schedule()
  }

  forget(worker: W): void {
    this.#queue.delete(worker)
  }

  hold(): void {
    this.isHeld = true
  }

  goOn(): void {
    this.isHeld = false
    if (this.#queue.size > 0) this.#schedule()
  }

  /**
   * Returns the current time, and updates this turn's time budget for client requests. Callers read the time only once
   * for every few requests.
   */
  look(): number {
    const nowMs = this.#clock.nowMs()
    if (this.#untilMs === 0) {
      this.#untilMs = nowMs + limits.clientTurnMs
      this.#schedule()
    } else if (nowMs >= this.#untilMs) this.isSpent = true
    return nowMs
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    this.#clock.endOfTurn(() => this.#nextTurn())
  }

  #nextTurn(): void {
    this.#isScheduled = false
    this.isSpent = false
    this.#untilMs = 0
    if (this.isHeld) return
    for (const worker of [...this.#queue]) {
      if (this.isSpent || this.isHeld) break
      // Remove the worker from the queue before it runs. If it does not finish, it adds itself again behind the other
      // workers.
      this.#queue.delete(worker)
      worker.work(new Share(this))
    }
    if (this.#queue.size > 0) this.#schedule()
  }
}
