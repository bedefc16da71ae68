import { limits } from './limits.ts'
import type { ShortLease } from './machine.ts'

type Cancel = () => void

export interface ShortLeasePorts {
  /** Returns the time of a monotonic clock, in milliseconds. */
  nowMs(): number
  after(ms: number, callback: () => void): Cancel
  /**
   * Opens an empty TCP connection to a member's port. Calls `arrived` only after the member's machine has the
   * connection.
   */
  knock(address: string, arrived: () => void): Cancel
  /** This callback runs when the short lease has ended. It must drop the virtual address. */
  ended(): void
}

/** One attempt to extend the short lease by connecting to all other members. */
interface Round {
  readonly beganMs: number
  /** The addresses of the members that this attempt to extend the lease has connected to. */
  readonly reached: Set<string>
  /** The functions that close the TCP connections which this attempt to extend the lease has opened. */
  readonly cancels: Cancel[]
}

/**
 * Enforces the short lease on the virtual address, in the helper process. If the server process does not renew the
 * lease in time, the helper knocks at every other member: it opens an empty TCP connection. If all knocks arrive, the
 * network works and only a process is late, so the short lease begins again. Otherwise the lease ends. The README of
 * this package says why this is safe.
 */
export class ShortLeaseGuard {
  readonly #ports: ShortLeasePorts
  #endMs = 0
  #knockAt: readonly string[] = []
  #timer: { readonly dueMs: number; readonly cancel: Cancel } | undefined
  #round: Round | undefined

  constructor(ports: ShortLeasePorts) {
    this.#ports = ports
  }

  /** True if the short lease has ended, and nothing has renewed it since. */
  get isOver(): boolean {
    return this.#endMs > 0 && this.#timer === undefined
  }

  renew({ untilMs, knockAt }: ShortLease): void {
    this.#knockAt = knockAt
    if (untilMs <= this.#endMs) return
    this.#endMs = untilMs
    this.#step()
  }

  stop(): void {
    this.#stopTimer()
    this.#stopKnocks()
    this.#endMs = 0
  }

  #step(): void {
    const nowMs = this.#ports.nowMs()
    this.#makeUpForPause(nowMs)
    this.#stopTimer()
    const knockMs = this.#endMs - limits.knockBeforeMs
    if (nowMs >= this.#endMs) {
      this.#stopKnocks()
      this.#ports.ended()
    } else if (nowMs < knockMs) {
      this.#stopKnocks()
      this.#startTimer(nowMs, knockMs)
    } else {
      this.#startTimer(nowMs, Math.min(this.#endMs, nowMs + limits.knockAgainMs))
      this.#knock(nowMs)
    }
  }

  /**
   * Extends the short lease if this process was paused and its timer fired late. The process then still has time to
   * connect to the other members, so the pause alone does not make it drop the virtual address.
   */
  #makeUpForPause(nowMs: number): void {
    const pausedMs = nowMs - (this.#timer?.dueMs ?? nowMs)
    if (pausedMs <= limits.leaseGraceMs) return
    this.#endMs = Math.max(this.#endMs, Math.min(this.#endMs + pausedMs, nowMs + limits.knockBeforeMs))
  }

  #knock(nowMs: number): void {
    this.#round ??= { beganMs: nowMs, reached: new Set(), cancels: [] }
    const { beganMs, reached, cancels } = this.#round
    for (const address of this.#knockAt.filter((one) => !reached.has(one))) {
      const arrived = (): void => {
        reached.add(address)
        if (!this.#knockAt.every((one) => reached.has(one))) return
        this.#stopKnocks()
        this.#endMs = Math.max(this.#endMs, beganMs + limits.shortLeaseMs)
        this.#step()
      }
      cancels.push(this.#ports.knock(address, arrived))
    }
  }

  #startTimer(nowMs: number, dueMs: number): void {
    this.#timer = { dueMs, cancel: this.#ports.after(Math.max(1, dueMs - nowMs), () => this.#step()) }
  }

  #stopTimer(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  #stopKnocks(): void {
    for (const cancel of this.#round?.cancels ?? []) cancel()
    this.#round = undefined
  }
}
