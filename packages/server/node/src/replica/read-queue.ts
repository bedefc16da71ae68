import type { RawNode } from '@tranca/raft-ts'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

type Callback = (current: boolean) => void

interface Round {
  readonly callbacks: readonly Callback[]
  /**
   * The log index that must be applied before the reads of this ReadIndex round are answered. 0 until a quorum has
   * confirmed the leader.
   */
  index: number
}

/**
 * Provides linearizable reads without writing to the log. One ReadIndex round serves all reads of one event loop turn
 * (Raft dissertation, section 6.4).
 */
export class ReadQueue {
  readonly #raft: RawNode
  readonly #clock: Clock
  #waiting: Callback[] = []
  /** The pending ReadIndex rounds, keyed by their context string, in the order in which they were requested. */
  readonly #rounds = new Map<string, Round>()
  #roundCount = 0
  /** The callbacks of the reads that are confirmed and may be answered, but have not been run yet. */
  #ready: Callback[] = []
  #size = 0

  constructor(raft: RawNode, clock: Clock) {
    this.#raft = raft
    this.#clock = clock
  }

  get size(): number {
    return this.#size
  }

  add(callback: Callback): void {
    if (this.#size >= limits.readsMax) return callback(false)
    this.#waiting.push(callback)
    this.#size++
  }

  /**
   * Starts one ReadIndex round for the reads that were queued in this event loop turn. If this member is not a serving
   * leader, fails all reads instead.
   */
  flush(serving: boolean): void {
    if (!serving) return this.fail()
    if (this.#waiting.length === 0) return
    const context = `${this.#raft.term}.${++this.#roundCount}`
    if (!this.#raft.readIndex(context).ok) return
    this.#rounds.set(context, { callbacks: this.#waiting, index: 0 })
    this.#waiting = []
  }

  confirmed(context: string, index: number): void {
    const round = this.#rounds.get(context)
    if (round) round.index = index
  }

  /**
   * Answers the reads whose ReadIndex round is confirmed and whose index is applied, until the time budget of this
   * event loop turn is used up. A read that is answered later just sees a newer state.
   *
   * @returns false if confirmed reads remain for another turn
   */
  serve(applied: number): boolean {
    for (const [context, round] of this.#rounds) {
      if (round.index === 0 || round.index > applied) continue
      this.#rounds.delete(context)
      this.#ready = this.#ready.length === 0 ? [...round.callbacks] : this.#ready.concat(round.callbacks)
    }
    if (this.#ready.length === 0) return true
    const untilMs = this.#clock.nowMs() + limits.readsTurnMs
    let served = 0
    const ready = this.#ready
    while (served < ready.length) {
      if (served % limits.shareLook === limits.shareLook - 1 && this.#clock.nowMs() >= untilMs) break
      ready[served++]!(true)
    }
    this.#size -= served
    this.#ready = served === ready.length ? [] : ready.slice(served)
    return this.#ready.length === 0
  }

  /** Fails all pending reads. Called when this member stops, or is not a serving leader. */
  fail(): void {
    if (this.#size === 0) return
    const confirmed = this.#ready
    this.#ready = []
    const callbacks = [
      ...confirmed,
      ...[...this.#rounds.values()].flatMap((round) => round.callbacks),
      ...this.#waiting,
    ]
    this.#rounds.clear()
    this.#waiting = []
    this.#size = 0
    for (const callback of callbacks) callback(false)
  }
}
