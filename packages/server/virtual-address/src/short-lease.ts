import { limits } from './limits.ts'
import type { ShortLease } from './machine.ts'

type Cancel = () => void

export interface ShortLeasePorts {
  /** Monotonic milliseconds. */
  nowMs(): number
  after(ms: number, callback: () => void): Cancel
  /** Connects to a member's port. `noted` is called only after the member's process has accepted the connection. */
  knock(address: string, noted: () => void): Cancel
  /** The short lease has ended, so the address must be dropped. */
  ended(): void
}

/**
 * The helper's side of the short lease. If the node does not renew it in time, the helper knocks at every other member:
 * it opens a TCP connection, and waits until the member's process closes it. If all of them do, only the node is late,
 * and the short lease begins again. Otherwise it ends.
 * `limits.shortLeaseMs` has the timing argument.
 */
export class ShortLeaseGuard {
  readonly #ports: ShortLeasePorts
  #endMs = 0
  #knockAt: readonly string[] = []
  /** The timers and connections that are open. */
  #cancels: Cancel[] = []

  constructor(ports: ShortLeasePorts) {
    this.#ports = ports
  }

  /** True if the short lease has ended, and nothing has renewed it since. */
  get isOver(): boolean {
    return this.#endMs > 0 && this.#cancels.length === 0
  }

  renew({ untilMs, knockAt }: ShortLease): void {
    this.#knockAt = knockAt
    if (untilMs > this.#endMs) this.#plan(untilMs)
  }

  stop(): void {
    this.#cancel()
    this.#endMs = 0
  }

  #plan(endMs: number): void {
    this.#cancel()
    this.#endMs = endMs
    const waitMs = Math.max(0, endMs - limits.knockBeforeMs - this.#ports.nowMs())
    this.#cancels.push(this.#ports.after(waitMs, () => this.#knock()))
  }

  #knock(): void {
    this.#cancel()
    const beganMs = this.#ports.nowMs()
    // A helper that was paused gets extra time only if it is already too late to drop the address in time.
    if (beganMs > this.#endMs + limits.leaseGraceMs) this.#endMs = beganMs + limits.knockAfterPauseMs
    const missing = new Set(this.#knockAt)
    const again = (): void => {
      for (const address of missing) {
        const noted = (): void => {
          if (missing.delete(address) && missing.size === 0)
            this.#plan(Math.max(this.#endMs, beganMs + limits.shortLeaseMs))
        }
        this.#cancels.push(this.#ports.knock(address, noted))
      }
      this.#cancels.push(this.#ports.after(limits.knockAgainMs, again))
    }
    const end = (): void => {
      this.#cancel()
      this.#ports.ended()
    }
    this.#cancels.push(this.#ports.after(Math.max(0, this.#endMs - beganMs), end))
    again()
  }

  #cancel(): void {
    for (const cancel of this.#cancels.splice(0)) cancel()
  }
}
