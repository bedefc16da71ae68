import { limits } from '../limits.ts'

/** The data of a ledger event that a watch needs. */
export interface WatchedEvent {
  readonly revision: number
  readonly kind: string
  readonly namespace: string
  readonly name: string
}

export interface WatchFilter {
  readonly namespace: string
  readonly prefix: string
  /** The event kinds that the watch receives. If the list is absent or empty, the watch receives all kinds. */
  readonly kinds?: readonly string[]
}

/** The handle of a watch (a subscription to ledger events) that was accepted. */
export interface WatchHandle {
  /**
   * Delivers the pending events until the reader's buffer is full. Call it once after the watch starts, and whenever
   * the buffer has space again.
   */
  readonly goOn: () => void
  readonly stop: () => void
  /** Returns the last revision whose event the watch has delivered, or has skipped because of its filter. */
  readonly reached: () => number
}

export type WatchStart =
  ({ readonly ok: true } & WatchHandle) | { readonly ok: false; readonly oldest: number }

interface Watch<E> {
  readonly filter: WatchFilter
  readonly kinds: ReadonlySet<string> | undefined
  /** Passes one event to the reader. Returns false if the reader's buffer has no space for further events. */
  readonly deliver: (event: E) => unknown
  /** Called when the watch ends because this member cannot supply events that the watch should have received. */
  readonly lost: () => void
  /** The revision of the next event that the watch has to examine. */
  next: number
  /** True while the watch is paused. It receives no events until `goOn` is called. */
  isHeld: boolean
}

/**
 * Buffers the latest ledger events, and delivers them to watches (subscriptions of clients). Each member applies the
 * same log, and so has the same events with the same revisions. A watch can therefore continue on another member
 * without a gap.
 * If the requested events are no longer buffered, the watch is refused with the oldest revision that this member still
 * has (rule O23 in docs/internals/invariants.md).
 */
export class WatchHub<E extends WatchedEvent> {
  readonly #capacity: number
  /**
   * The ring buffer of the latest events. Revisions have no gaps, so the event with revision r is at index r %
   * capacity.
   */
  readonly #ring: (E | undefined)[] = []
  readonly #watches = new Set<Watch<E>>()
  #oldest: number
  #latest: number

  /**
   * @param revision the ledger's revision when the hub starts to receive events; the hub has no events up to this
   *   revision
   */
  constructor(revision: number, capacity: number = limits.watchEventsMax) {
    this.#capacity = capacity
    this.#latest = revision
    this.#oldest = revision + 1
  }

  get latest(): number {
    return this.#latest
  }

  get oldest(): number {
    return this.#oldest
  }

  get watchCount(): number {
    return this.#watches.size
  }

  publish(event: E): void {
    this.#ring[event.revision % this.#capacity] = event
    this.#latest = event.revision
    if (this.#latest - this.#oldest >= this.#capacity) this.#oldest = this.#latest - this.#capacity + 1
    for (const watch of this.#watches) if (!watch.isHeld) this.#deliver(watch)
  }

  /**
   * Empties the event buffer and continues at `revision`, for example after a snapshot has replaced the ledger. If the
   * revision has changed, all watches are ended, because they would miss the events in between.
   */
  reset(revision: number): void {
    const ended = revision === this.#latest ? [] : [...this.#watches]
    this.#ring.length = 0
    this.#latest = revision
    this.#oldest = revision + 1
    for (const watch of ended) {
      this.#end(watch)
      watch.lost()
    }
  }

  /**
   * Starts a watch that receives every matching event after `afterRevision`, or only future events if `afterRevision`
   * is undefined. The watch is refused if a required event is no longer buffered. A slow reader costs no extra memory:
   * its undelivered events stay in the shared buffer, as they do for a watch that resumes.
   *
   * @param lost called when the watch has ended because it missed events
   */
  start(
    filter: WatchFilter,
    afterRevision: number | undefined,
    deliver: (event: E) => unknown,
    lost: () => void = () => {},
  ): WatchStart {
    const next = (afterRevision ?? this.#latest) + 1
    if (next < this.#oldest) return { ok: false, oldest: this.#oldest }
    const kinds = filter.kinds && filter.kinds.length > 0 ? new Set(filter.kinds) : undefined
    const watch: Watch<E> = { filter, kinds, deliver, lost, next, isHeld: true }
    this.#watches.add(watch)
    return {
      ok: true,
      goOn: () => this.#goOn(watch),
      stop: () => this.#end(watch),
      reached: () => watch.next - 1,
    }
  }

  #goOn(watch: Watch<E>): void {
    if (!this.#watches.has(watch)) return
    watch.isHeld = false
    if (watch.next >= this.#oldest) return this.#deliver(watch)
    this.#end(watch)
    watch.lost()
  }

  #end(watch: Watch<E>): void {
    watch.isHeld = true
    this.#watches.delete(watch)
  }

  #deliver(watch: Watch<E>): void {
    while (!watch.isHeld && watch.next <= this.#latest) {
      const event = this.#ring[watch.next % this.#capacity]!
      watch.next++
      if (matches(watch, event) && watch.deliver(event) === false) watch.isHeld = true
    }
  }
}

function matches<E extends WatchedEvent>(watch: Watch<E>, event: E): boolean {
  return (
    event.namespace === watch.filter.namespace &&
    event.name.startsWith(watch.filter.prefix) &&
    (watch.kinds === undefined || watch.kinds.has(event.kind))
  )
}
