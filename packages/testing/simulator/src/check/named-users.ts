import type { ResultOf } from '@tranca/protocol'
import type { Checker, Complain, Step, Who } from './checker.ts'
import { grantsAfter } from './grants.ts'
import type { Contract } from './units.ts'

/**
 * A named unit is its user's until somebody unassigns it, and there are no more users than units. Events tell who has one.
 */
export class NamedUsers implements Checker {
  readonly name = 'named users'
  readonly #complain: Complain
  readonly #contract: Contract
  readonly #product: number
  readonly #users = new Set<string>()
  #inForce = 0

  constructor(complain: Complain, { product, contract }: { product: number; contract: Contract }) {
    this.#complain = complain
    this.#product = product
    this.#contract = contract
  }

  happened(_who: Who, step: Step): void {
    let isTouched = false
    let isGiven = false
    for (const one of step.log) {
      if (one.kind === 'executed' && !('op' in one.command))
        isTouched ||= one.command.operation.op === 'license.unassign'
      if (one.kind !== 'event') continue
      const { kind, name, value = '' } = one.event
      if (kind === 'license.key') this.#inForce = this.#contract(Number(value)).get(this.#product) ?? 0
      if (name !== String(this.#product)) continue
      if (kind === 'license.assigned') this.#users.add(value)
      else if (kind === 'license.unassigned') this.#users.delete(value)
      else if (kind === 'license.granted') isGiven ||= Number(value) > 0
      isGiven ||= kind === 'license.assigned'
      isTouched = true
    }
    if (isTouched) this.#compare(step, isGiven)
  }

  #compare(step: Step, isGiven: boolean): void {
    const { index, ledger } = step
    const got = ledger.query({ op: 'license.named', product: this.#product, limit: 1_000 })
    const { named } = got.ok ? (got.value as ResultOf<'license.named'>) : { named: [] }
    const users = named.filter(({ assigned }) => assigned).map(({ user }) => user)
    const reported = [...this.#users].sort().join(' ')
    const real = users.sort().join(' ')
    if (reported !== real)
      this.#complain(`entry ${index}: ${this.#product} is for ${real}; by the events it is for ${reported}`)
    if (!isGiven) return
    const working = grantsAfter(step).filter(
      ({ product, status }) => product === this.#product && status !== 'query',
    )
    const all = new Set([...users, ...working.map(({ user }) => user)])
    if (all.size > this.#inForce)
      this.#complain(`entry ${index}: ${[...all].join(' ')} have ${this.#inForce} units of ${this.#product}`)
  }
}
