import type { Checker, Complain, Step, Who } from './checker.ts'
import { type Grant, grantsAfter } from './grants.ts'

/** What makes a consumer of a product, as its license key says. */
export type ConsumerKeys = ReadonlyMap<number, readonly ('user' | 'group' | 'host')[]>

/** One consumer has one unit, however many sessions it works in, and shares it with no other consumer. */
export class Consumers implements Checker {
  readonly name = 'consumers'
  readonly #complain: Complain
  readonly #keys: ConsumerKeys

  constructor(complain: Complain, keys: ConsumerKeys) {
    this.#complain = complain
    this.#keys = keys
  }

  happened(_who: Who, step: Step): void {
    const isGranted = step.log.some((one) => one.kind === 'event' && one.event.kind === 'license.granted')
    if (isGranted) this.#compare(step.index, grantsAfter(step))
  }

  #compare(index: number, grants: readonly Grant[]): void {
    const units = new Map<string, number>()
    const consumers = new Map<string, string>()
    for (const grant of grants) {
      const { product, unit, status, taken } = grant
      const parts = this.#keys.get(product)
      // What a lease has is for others.
      if (status === 'query' || taken !== undefined || parts === undefined) continue
      const consumer = `${product} ${parts.map((part) => grant[part].toLowerCase()).join(' ')}`
      const own = units.get(consumer) ?? unit
      if (own !== unit) this.#complain(`entry ${index}: ${consumer} has the units ${own} and ${unit}`)
      units.set(consumer, unit)
      const other = consumers.get(`${product} ${unit}`) ?? consumer
      if (other !== consumer) this.#complain(`entry ${index}: ${consumer} and ${other} share unit ${unit}`)
      consumers.set(`${product} ${unit}`, consumer)
    }
  }
}
