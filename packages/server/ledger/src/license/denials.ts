import type { DenialView, MayUse } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Session } from '../graph.ts'
import { TRUE_REFUSALS_LEVEL } from '../levels.ts'
import type { Row, RowKey } from '../rows.ts'
import type { LicenseRequest } from './asked.ts'
import { keptFromMs, type UsageRetention } from './keeping.ts'
import { ticketOf } from './ticket.ts'

/** The record of a refused license check-out. Stored as row `e/<id>`. */
class Denial implements Row {
  view: DenialView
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
  /** The refusals whose user has not got the license since, by {@link demandKey}. Each set has the oldest first. */
  readonly #unserved = new Map<string, Set<Denial>>()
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
    this.#keep(entry)
    this.#core.rows.mark(entry)
    this.forgetOld()
    while (this.#ring.size > denialsMax) this.#forgetOldest()
    return ticket
  }

  #keep(entry: Denial): void {
    this.#ring.set(entry.view.id, entry)
    if (entry.view.isServed) return
    const key = demandKey(entry.view)
    this.#unserved.set(key, (this.#unserved.get(key) ?? new Set<Denial>()).add(entry))
  }

  /** Marks the earlier refusals of a request that is being granted, so that its user no longer counts as blocked. */
  noteServed({ session, subject, owner, feature, module, callerGroup, pools }: LicenseRequest): void {
    if (this.#unserved.size === 0 || this.#core.level < TRUE_REFUSALS_LEVEL) return
    const { installation, namespace } = session
    const product = pools[0]?.product ?? 0
    const key = demandKey({
      ...subject,
      installation,
      namespace,
      owner,
      feature,
      module,
      product,
      callerGroup,
    })
    for (const entry of this.#unserved.get(key) ?? []) {
      entry.view = { ...entry.view, isServed: true }
      this.#core.rows.mark(entry)
    }
    this.#unserved.delete(key)
  }

  /** Returns each user's latest refusal of each license that the user has not got since, oldest first. */
  unserved(fromMs: number, mayUse: MayUse): DenialView[] {
    return [...this.#unserved.values()]
      .map((attempts) => [...attempts].at(-1)!.view)
      .filter(({ atMs, namespace = '' }) => atMs >= fromMs && mayUse(namespace))
      .sort((a, b) => a.id - b.id)
  }

  forgetOld(): void {
    const fromMs = keptFromMs(this.#core, this.#keeping)
    while (this.#ring.size > 0 && this.#ring.get(this.#oldest)!.view.atMs < fromMs) this.#forgetOldest()
  }

  #forgetOldest(): void {
    const oldest = this.#ring.get(this.#oldest)!
    this.#ring.delete(this.#oldest)
    const key = demandKey(oldest.view)
    const attempts = this.#unserved.get(key)
    if (attempts?.delete(oldest) && attempts.size === 0) this.#unserved.delete(key)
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
    this.#keep(entry)
    this.#last = entry.view.id
  }
}

type Demand = Pick<
  DenialView,
  'installation' | 'user' | 'group' | 'host' | 'owner' | 'feature' | 'product'
> & {
  readonly namespace?: string | undefined
  readonly module?: number | undefined
  readonly callerGroup?: string | undefined
}

/** Returns the text that is equal for all attempts of one user to get one license in one business group. */
function demandKey(demand: Demand): string {
  const { installation, namespace, user, host, owner, group, callerGroup = group } = demand
  const { module, feature, product } = demand
  const wanted = `${module}\0${feature}\0${feature === '' ? product : 0}`
  return `${installation}\0${namespace}\0${user || host || owner}\0${group}\0${callerGroup}\0${wanted}`
}
