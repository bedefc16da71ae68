import type { LedgerEvent } from '@tranca/ledger'
import type { ResultOf } from '@tranca/protocol'
import type { Checker, Complain, Step, Who } from './checker.ts'
import { type Grant, grantsAfter } from './grants.ts'

/** Units in force by product, as the key of a serial says. */
export type Contract = (serial: number) => ReadonlyMap<number, number>

/**
 * The units in use never exceed the valid units. The check counts them from grants and returns, and compares
 * them with the installed key. Every ledger must show the same count, and its grants no more than that. After
 * a smaller key, nothing is granted until the number fits. This check knows products in production, and borrowed units of
 * users without grants. It leaves out units of named users, which stay with them.
 */
export class Units implements Checker {
  readonly name = 'units'
  readonly #complain: Complain
  readonly #contract: Contract
  readonly #named: number | undefined
  #inForce: ReadonlyMap<number, number> = new Map()
  readonly #used = new Map<number, number>()
  /** Units that went with their users, by the id of the loan. */
  readonly #lent = new Map<string, { readonly product: number; readonly seat: string }>()
  /** Loans whose token was handed out: nobody can call it back. */
  readonly #tokens = new Set<string>()
  /** What was in use after an entry that changed it. */
  readonly #usedAt = new Map<number, ReadonlyMap<number, number>>()
  #last = 0

  constructor(complain: Complain, contract: Contract, named?: number) {
    this.#complain = complain
    this.#named = named
    this.#contract = contract
  }

  applied(who: Who, step: Step): void {
    const { index, log } = step
    for (const one of log) {
      if (one.kind !== 'executed' || one.result?.ok !== true || !('op' in one.command)) continue
      if (one.command.op === 'license.tokenIssued') this.#tokens.add(one.command.borrow.split('-', 1)[0]!)
    }
    const isAbout = log.some((one) => one.kind === 'event' && one.event.kind.startsWith('license.'))
    if (!isAbout) return
    if (index > this.#last) {
      this.#last = index
      this.#count(
        index,
        log.flatMap((one) => (one.kind === 'event' ? [one.event] : [])),
      )
    }
    this.#compare(`${who.name}, entry ${index}`, this.#usedAt.get(index), step)
  }

  #count(index: number, events: readonly LedgerEvent[]): void {
    const grown = new Set<number>()
    const settle = () => {
      for (const product of grown) {
        const [used, inForce] = [this.#used.get(product)!, this.#inForce.get(product) ?? 0]
        if (used > inForce)
          this.#complain(`entry ${index}: ${used} units of ${product} in use, ${inForce} in force`)
      }
      grown.clear()
    }
    for (const { kind, name, value = '', reason = '' } of events) {
      const [product, units] = [Number(name), Number(value)]
      if (product === this.#named) continue
      if (kind === 'license.key') {
        // What a time-out gave away in the same step was given by the key before.
        settle()
        this.#inForce = this.#contract(units)
      } else if (kind === 'license.granted') {
        this.#add(product, units)
        if (units > 0) grown.add(product)
      } else if (kind === 'license.released' || kind === 'license.revoked') this.#add(product, -units)
      else if (kind === 'license.borrowed') {
        if (this.#lend(product, value, reason)) grown.add(product)
      } else if (kind === 'license.returned') this.#takeBack(index, reason)
    }
    settle()
    this.#usedAt.set(index, new Map(this.#used))
  }

  /** Whether one more unit is in use: what one user borrows of a product is one. */
  #lend(product: number, user: string, id: string): boolean {
    const seat = `${product} ${user}`
    const isNew = ![...this.#lent.values()].some((one) => one.seat === seat)
    this.#lent.set(id, { product, seat })
    if (isNew) this.#add(product, 1)
    return isNew
  }

  #takeBack(index: number, reason: string): void {
    const [id, why] = reason.split(' ') as [string, string]
    const lent = this.#lent.get(id)
    if (lent === undefined) return this.#complain(`entry ${index}: ${id} is returned, and nobody has it`)
    this.#lent.delete(id)
    if ([...this.#lent.values()].some(({ seat }) => seat === lent.seat)) return
    this.#add(lent.product, -1)
    if (why === 'returned' && this.#tokens.has(id))
      this.#complain(`entry ${index}: the unit of ${id} is free, and its token is still good`)
  }

  #add(product: number, units: number): void {
    this.#used.set(product, (this.#used.get(product) ?? 0) + units)
  }

  #compare(where: string, counted: ReadonlyMap<number, number> | undefined, step: Step): void {
    const listed = step.ledger.query({ op: 'license.list', installation: 'production' })
    if (!listed.ok || counted === undefined) return
    const held = heldUnits(grantsAfter(step))
    for (const { product, used } of (listed.value as ResultOf<'license.list'>).products) {
      if (product === this.#named) continue
      const expected = counted.get(product) ?? 0
      if (used !== expected)
        this.#complain(`${where}: ${used} units of ${product} in use, by what was granted ${expected}`)
      const byGrants = held.get(product) ?? 0
      if (byGrants > used)
        this.#complain(`${where}: grants hold ${byGrants} units of ${product}, ${used} count`)
    }
  }
}

/** By product. Grants that share a unit have its number; the largest of them counts. */
function heldUnits(grants: readonly Grant[]): Map<number, number> {
  const seats = new Map<string, { product: number; units: number }>()
  for (const { product, unit, units, status } of grants) {
    if (status === 'query') continue
    const key = `${product} ${unit}`
    seats.set(key, { product, units: Math.max(units, seats.get(key)?.units ?? 0) })
  }
  const held = new Map<number, number>()
  for (const { product, units } of seats.values()) held.set(product, (held.get(product) ?? 0) + units)
  return held
}
