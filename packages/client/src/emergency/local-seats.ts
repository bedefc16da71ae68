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
   * Grants a license seat without the cluster, however many licenses the customer has bought. Returns true if the seat
   * is new.
   *
   * @param caller the name of the credential with which the seat was requested. The HTTP gateway passes it, so that
   *   programs with different credentials do not share a seat.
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
   * Ends all seats, and records each release in the emergency journal (the local file of license usage). Call this if
   * emergency mode ends while the cluster is still down. The seats would otherwise count as used until that file can be
   * reported to the cluster.
   */
  releaseAll(): void {
    const seats = [...this.#owners]
    this.clear()
    for (const [owner, line] of seats) this.#write(owner, { what: 'returned', ...line })
  }

  /**
   * Forgets all seats without recording their release in the emergency journal (the local file of license usage). Call
   * this when the cluster is back. The file is then reported to the cluster, and that report counts each unreleased
   * seat as used until the end of the outage.
   */
  clear(): void {
    this.#owners.clear()
  }
}

function lineOf({ feature, product, module, user, group, company, host }: SeatFields, caller: string) {
  const wanted = JSON.stringify(module === undefined ? feature || product || 0 : { module })
  const owner = `seat ${JSON.stringify([wanted, user, group ?? '', company ?? '', host ?? '', caller])}`
  return { owner, wanted, user }
}
