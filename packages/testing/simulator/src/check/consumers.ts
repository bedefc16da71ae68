import type { Checker, Complain, Step, Who } from './checker.ts'
import { type Grant, grantsAfter } from './grants.ts'

/** What makes a consumer of a product, as its license key says. */
export type ConsumerKeys = ReadonlyMap<number, readonly ('user' | 'group' | 'host')[]>

/** From this level on, the ledger takes ANA and ana for one user. */
const spellingLevel = 3

/** One consumer has one unit, however many sessions it works in, and shares it with no other consumer. */
export class Consumers implements Checker {
  readonly name = 'consumers'
  readonly #complain: Complain
  readonly #keys: ConsumerKeys
  /** Earlier grants counted by other rules. */
  #sinceToken = Number.POSITIVE_INFINITY
  #lastToken = 0

  constructor(complain: Complain, keys: ConsumerKeys) {
    this.#complain = complain
    this.#keys = keys
  }

  happened(_who: Who, step: Step): void {
    let isGranted = false
    for (const one of step.log) {
      if (one.kind === 'event' && one.event.kind === 'license.granted') {
        isGranted = true
        this.#lastToken = one.event.token ?? 0
      } else if (one.kind === 'executed' && 'op' in one.command && one.command.op === 'level.raised') {
        if (one.command.level >= spellingLevel && this.#sinceToken > this.#lastToken)
          this.#sinceToken = this.#lastToken
      }
    }
    if (isGranted) this.#compare(step.index, grantsAfter(step))
  }

  #compare(index: number, grants: readonly Grant[]): void {
    const units = new Map<string, number>()
    const consumers = new Map<string, string>()
    for (const grant of grants) {
      const { product, unit, status, token, taken } = grant
      const parts = this.#keys.get(product)
      // What a lease has is for others.
      if (status === 'query' || taken !== undefined || token <= this.#sinceToken || parts === undefined)
        continue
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
