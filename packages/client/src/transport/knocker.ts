import type { Clock, Timer } from '../runtime/clock.ts'
import type { Link } from './link.ts'

/**
 * Finds out when a running member has the cluster's virtual IP address again, while the leader at that address is
 * unresponsive.
 *
 * The machine of a frozen leader still accepts connections. An ordinary connection attempt would wait there for its
 * whole timeout, although the address has moved meanwhile, and repeated attempts would load a leader that is only slow
 * with TLS handshakes. So the client sends knocks (empty TCP connections, see `Wire.knock`), one after another, until a
 * member answers one.
 */
export class Knocker {
  readonly #clock: Clock
  #current: { readonly timer: Timer; readonly cancel: () => void } | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Sends a knock (an empty TCP connection) to the address of `link` every `stepMs`, until one is answered or the time
   * `untilMs` has come.
   */
  start(
    link: Link,
    times: { readonly stepMs: number; readonly untilMs: number },
    onAnswer: () => void,
  ): void {
    this.stop()
    if (this.#clock.now() >= times.untilMs) return
    const cancel = link.knock(() => {
      this.stop()
      onAnswer()
    })
    const timer = this.#clock.setTimer(() => this.start(link, times, onAnswer), times.stepMs)
    this.#current = { timer, cancel }
  }

  stop(): void {
    if (this.#current === undefined) return
    this.#clock.clearTimer(this.#current.timer)
    this.#current.cancel()
    this.#current = undefined
  }
}
