import type { DenialView, MayUse } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Session } from '../graph.ts'
import type { Row, RowKey } from '../rows.ts'
import { keptFromMs, type UsageRetention } from './keeping.ts'
import { ticketOf } from './ticket.ts'

/** The record of a refused license check-out. Stored as row `e/<id>`. */
class Denial implements Row {
  readonly view: DenialView
  dirtyAt = -1
  stored = false
  gone = false

  constructor(view: DenialView) {
    this.view = view
  }

  rowKey(): RowKey<'e'> {
    return `e/${this.view.id}`
  }

  rowValue(): DenialView {
    return this.view
  }
}

/**
 * The log of the latest refused license check-outs. It keeps at most `denialsMax` records, for as many days as usage
 * records are kept.
 */
export class DenialLog {
  /** The callback that runs when a user is refused because a product has too few units. */
  onShortage: (session: Session, product: string, user: string) => void = () => {}
  /** The callback that runs when a user is refused a license for any cause other than a lack of free units. */
  onRefusal: (session: Session, cause: string, user: string) => void = () => {}
  readonly #core: Core
  readonly #keeping: UsageRetention
  readonly #ring = new Map<number, Denial>()
  #oldest = 1
  #last = 0

  constructor(core: Core, keeping: UsageRetention) {
    this.#core = core
    this.#keeping = keeping
  }

  get size(): number {
    return this.#ring.size
  }

  /**
   * Records a refused check-out.
   *
   * @returns the ticket (the code with which the user can look up the refusal), or undefined if refusals are not kept
   */
  add(session: Session, denial: Omit<DenialView, 'id' | 'atMs' | 'ticket'>): string | undefined {
    const { denialsMax } = this.#core.limits
    if (denialsMax === 0 || this.#keeping.usageDays === 0) return undefined
    // Restart the ids of refusals at 1 when their log is empty. A restarted member derives the last id from the stored
    // rows, so it would begin at 1, and all members must assign the same ids.
    if (this.#ring.size === 0) {
      this.#oldest = 1
      this.#last = 0
    }
    this.#last += 1
    const ticket = ticketOf(session, this.#last)
    const entry = new Denial({
      id: this.#last,
      atMs: this.#core.wallMs,
      ...denial,
      ticket,
    })
    this.#ring.set(this.#last, entry)
    this.#core.rows.mark(entry)
    this.forgetOld()
    while (this.#ring.size > denialsMax) this.#forgetOldest()
    return ticket
  }

  forgetOld(): void {
    const fromMs = keptFromMs(this.#core, this.#keeping)
    while (this.#ring.size > 0 && this.#ring.get(this.#oldest)!.view.atMs < fromMs) this.#forgetOldest()
  }

  #forgetOldest(): void {
    const oldest = this.#ring.get(this.#oldest)!
    this.#ring.delete(this.#oldest)
    this.#core.rows.remove(oldest)
    this.#oldest += 1
  }

  /** Returns one page of the refused check-outs, newest first. */
  list(after: number | undefined, limit: number, mayUse: MayUse = () => true) {
    const denials: DenialView[] = []
    let id = after === undefined ? this.#last : Math.min(after - 1, this.#last)
    for (; id >= this.#oldest && denials.length < limit; id -= 1) {
      const { view } = this.#ring.get(id)!
      if (mayUse(view.namespace ?? '')) denials.push(view)
    }
    return id >= this.#oldest ? { denials, next: id + 1 } : { denials }
  }

  *all(): Generator<Denial> {
    yield* this.#ring.values()
  }

  /** Restores one stored refusal. Refusals must be restored in the order of their ids. */
  restore(view: DenialView): void {
    const entry = new Denial(view)
    entry.stored = true
    if (this.#ring.size === 0) this.#oldest = entry.view.id
    this.#ring.set(entry.view.id, entry)
    this.#last = entry.view.id
  }
}
