import { RefusedError } from '../errors.ts'
import type { RequestOf } from '../operations.ts'
import type { JournalEvent } from './journal.ts'

type SeatFields = Omit<RequestOf<'seat.release'>, 'op'>

/**
 * The limit on the license seats that one process may grant by itself in emergency mode (while the cluster is down).
 */
const SEATS_MAX = 100_000

/**
 * The license seats that one process has granted by itself in emergency mode (while the cluster is down). Each seat is
 * written to the emergency journal once, however often it is acquired. A seat counts as used until this process
 * releases it or the emergency ends.
 */
export class LocalSeats {
  readonly #owners = new Map<string, { readonly wanted: string; readonly user: string | undefined }>()
  readonly #write: (owner: string, event: JournalEvent) => void

  constructor(write: (owner: string, event: JournalEvent) => void) {
    this.#write = write
  }

  /**
   * Grants a seat, regardless of the contract's limits. Returns true if the seat is new.
   *
   * @param caller the name of the credential that asks. A gateway passes it to keep the seats of its callers apart.
   */
  acquire(seat: SeatFields, caller = ''): boolean {
    const { owner, ...line } = lineOf(seat, caller)
    if (this.#owners.has(owner)) return false
    if (this.#owners.size >= SEATS_MAX)
      throw new RefusedError('seat.acquire', 'busy', { field: 'seats', max: SEATS_MAX })
    this.#write(owner, { what: 'license', ...line })
    this.#owners.set(owner, line)
    return true
  }

  /** Ends a seat. Returns false if this process has not granted the seat in the current emergency. */
  release(seat: SeatFields, caller = ''): boolean {
    const { owner, ...line } = lineOf(seat, caller)
    if (!this.#owners.has(owner)) return false
    this.#write(owner, { what: 'returned', ...line })
    return this.#owners.delete(owner)
  }

  /**
   * Ends all seats, and writes their returns to the journal. Call it when an emergency ends before the journal can be
   * reported, because the seats would otherwise count as used until that report.
   */
  releaseAll(): void {
    const seats = [...this.#owners]
    this.clear()
    for (const [owner, line] of seats) this.#write(owner, { what: 'returned', ...line })
  }

  /** Forgets all seats. Call it when the cluster is back, because the report of the journal then ends their usage. */
  clear(): void {
    this.#owners.clear()
  }
}

function lineOf({ feature, product, module, user, group, company, host }: SeatFields, caller: string) {
  const wanted = JSON.stringify(module === undefined ? feature || product || 0 : { module })
  const owner = `seat ${JSON.stringify([wanted, user, group ?? '', company ?? '', host ?? '', caller])}`
  return { owner, wanted, user }
}
