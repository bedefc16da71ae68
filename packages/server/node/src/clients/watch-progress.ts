import type { Cancel, Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

export interface QuietWatch {
  /** The last ledger revision that was reported to the client of this watch. */
  knownRevision: number
  /** Returns the last revision whose event the watch has delivered, or has skipped because of its filter. */
  reached(): number
  send(revision: number): void
}

/**
 * Reports up to which revision the node has examined events, to each watch (event subscription) whose client has asked
 * for progress reports. Without these reports, a watch whose filter matches nothing would resume after a disconnect
 * from an old revision that no member still buffers.
 */
export class WatchProgress {
  readonly #clock: Pick<Clock, 'after'>
  readonly #watches = new Set<QuietWatch>()
  #cancel: Cancel | undefined

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock
  }

  add(watch: QuietWatch): void {
    this.#watches.add(watch)
  }

  remove(watch: QuietWatch): void {
    this.#watches.delete(watch)
    if (this.#watches.size > 0) return
    this.#cancel?.()
    this.#cancel = undefined
  }

  /**
   * Schedules a progress report to the client of each watch that has advanced. Call it whenever watches may have
   * advanced to a later revision.
   */
  moved(): void {
    if (this.#watches.size === 0) return
    this.#cancel ??= this.#clock.after(limits.watchProgressMs, () => {
      this.#cancel = undefined
      for (const watch of this.#watches) {
        const revision = watch.reached()
        if (revision <= watch.knownRevision) continue
        watch.knownRevision = revision
        watch.send(revision)
      }
    })
  }
}
