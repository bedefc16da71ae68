import { withoutBlankEnds } from '@tranca/protocol'
import { RefusedError } from '../errors.ts'
import type { SeatInUse } from '../licenses/seats-in-use.ts'
import type { RequestOf, ResultOf } from '../operations.ts'
import { notModeled } from './not-modeled.ts'

type Asked = RequestOf<'seat.acquire'> | RequestOf<'seat.release'>

interface Kept {
  readonly seat: SeatInUse
  readonly grant: number
  readonly unit: number
}

/** The seats of a `MemoryConnector`. As with the sample license key, one unit serves one user of one group. */
export class MemorySeats {
  readonly #products: Readonly<Record<number, number>>
  readonly #now: () => number
  readonly #kept = new Map<string, Kept>()
  #lastGrant = 0

  constructor(products: Readonly<Record<number, number>>, now: () => number) {
    this.#products = { ...products }
    this.#now = now
  }

  acquire(request: RequestOf<'seat.acquire'>): ResultOf<'seat.acquire'> {
    const holder = holderOf(request)
    const { product, user, group } = holder
    const others = this.#current(product)
    const key = JSON.stringify(holder)
    const known = this.#kept.get(key)
    const shared = others.find(({ seat }) => seat.user === user && seat.group === group)
    if (shared === undefined && !(product in this.#products && this.free(product) > 0)) {
      const holders = others.map(({ seat }) => seat)
      const cause = product in this.#products ? 'exhausted' : 'notInContract'
      throw new RefusedError(request.op, cause, { holders, ticket: 'TEST-0000' })
    }
    const grant = known?.grant ?? ++this.#lastGrant
    const unit = shared?.unit ?? grant
    const userName = request.about?.userName
    const seat = known?.seat ?? {
      ...holder,
      ...(userName !== undefined && { userName }),
      status: shared === undefined ? ('inUse' as const) : ('waived' as const),
      sinceMs: this.#now(),
    }
    this.#kept.set(key, { seat: { ...seat, endsMs: this.#now() + request.durationMs }, grant, unit })
    return { grant, product, status: seat.status, units: 1, unit, token: grant, isNew: known === undefined }
  }

  release(request: RequestOf<'seat.release'>): ResultOf<'seat.release'> {
    this.#current()
    return { wasHeld: this.#kept.delete(JSON.stringify(holderOf(request))) }
  }

  list(product?: number): SeatInUse[] {
    return this.#current(product).map(({ seat }) => ({ ...seat }))
  }

  free(product: number): number {
    const total = this.#products[product]
    if (total === undefined) throw new RefusedError('seat.free', 'unknownProduct', { product })
    return total - new Set(this.#current(product).map(({ unit }) => unit)).size
  }

  /** Ends the seats whose time is over, and returns the others. */
  #current(product?: number): Kept[] {
    for (const [key, { seat }] of this.#kept) if (seat.endsMs <= this.#now()) this.#kept.delete(key)
    return [...this.#kept.values()].filter(({ seat }) => product === undefined || seat.product === product)
  }
}

function holderOf({ op, product, user, group = '', company = '', host = '' }: Asked) {
  if (!product) throw notModeled(op, 'features and modules')
  return {
    user: withoutBlankEnds(user).normalize().toLowerCase(),
    group: withoutBlankEnds(group),
    company: withoutBlankEnds(company),
    host: withoutBlankEnds(host),
    product,
  }
}
