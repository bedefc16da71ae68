import type { RequestOf, ResultOf } from '@tranca/protocol'
import type { Checker, Complain, Step, Who } from './checker.ts'
import { type Grant, grantsAfter } from './grants.ts'
import type { Contract } from './units.ts'

type Rule = RequestOf<'license.rules'>['rules'][number]

/**
 * Whoever gets a unit gets it by the administrator's rules: nobody who is excluded, nobody beyond a maximum, and nobody of
 * what is kept for others.
 */
export class Rules implements Checker {
  readonly name = 'rules'
  readonly #complain: Complain
  readonly #contract: Contract
  #rules: readonly Rule[] = []
  #inForce: ReadonlyMap<number, number> = new Map()

  constructor(complain: Complain, contract: Contract) {
    this.#complain = complain
    this.#contract = contract
  }

  happened(_who: Who, step: Step): void {
    const { index, log, ledger } = step
    /** Tokens with which more units than before came into use. */
    const given = new Set<number>()
    let isChanged = false
    for (const one of log) {
      if (one.kind === 'event') {
        const { kind, value, token = 0 } = one.event
        if (kind === 'license.granted' && Number(value) > 0) given.add(token)
        else if (kind.startsWith('license.') && kind !== 'license.queued') isChanged = true
        if (kind === 'license.key') this.#inForce = this.#contract(Number(value))
      } else if (one.kind === 'executed' && 'operation' in one.command && one.result?.ok === true) {
        const { operation } = one.command
        if (operation.op === 'license.rules') this.#rules = operation.rules
      }
    }
    // Within one entry, other things than grants may have changed what the rules allow.
    if (isChanged || given.size === 0 || this.#rules.length === 0) return
    const grants = grantsAfter(step).filter((one) => one.status !== 'query')
    for (const grant of grants) {
      if (!given.has(grant.token)) continue
      for (const rule of this.#rules) {
        if (rule.product !== 0 && rule.product !== grant.product) continue
        const broken = this.#broken(rule, grant, grants, ledger)
        if (broken !== undefined)
          this.#complain(
            `entry ${index}: ${grant.user} gets ${grant.product} against ${rule.kind}: ${broken}`,
          )
      }
    }
  }

  #broken(rule: Rule, grant: Grant, grants: readonly Grant[], ledger: Step['ledger']): string | undefined {
    const { kind, amount = 0 } = rule
    const used = unitsOf(grants.filter((one) => one.product === grant.product && isAbout(rule, one)))
    if (kind === 'exclude') return isAbout(rule, grant) ? 'it is excluded' : undefined
    if (kind === 'max') return isAbout(rule, grant) && used > amount ? `${used} of ${amount}` : undefined
    if (kind !== 'reserve' || isAbout(rule, grant)) return undefined
    const got = ledger.query({ op: 'license.list', installation: 'production' })
    const all = got.ok ? (got.value as ResultOf<'license.list'>).products : []
    const product = all.find((one) => one.product === grant.product)
    // A unit that stays with its user for a while has no grant, and counts as one that is kept.
    if (product === undefined || product.lingering > 0) return undefined
    const left = (this.#inForce.get(grant.product) ?? 0) - product.used
    return left < amount - used ? `${left} left, and ${amount - used} kept for others` : undefined
  }
}

function isAbout({ subject: { type, value } }: Rule, grant: Grant): boolean {
  if (type === 'all') return true
  return type !== 'network' && grant[type] === value
}

/** Those who share a unit use one. */
function unitsOf(grants: readonly Grant[]): number {
  return new Set(grants.map(({ unit }) => unit)).size
}
