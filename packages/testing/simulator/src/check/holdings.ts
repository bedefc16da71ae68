import type { LedgerEvent } from '@tranca/ledger'
import type { ResultOf } from '@tranca/protocol'
import type { Checker, Complain, Step, Who } from './checker.ts'

/**
 * Events tell everything: anybody who follows them knows who holds each lock, each semaphore and each code, and has the
 * same list as the ledger.
 */
export class Holdings implements Checker {
  readonly name = 'holdings'
  readonly #complain: Complain
  /** Holders by kind, namespace and name, as the events tell it. */
  readonly #held = new Map<string, Set<string>>()
  /** For each lock and holder, the tokens of its grants. Several calls of one owner can share a lock. */
  readonly #tokens = new Map<string, number[]>()

  constructor(complain: Complain) {
    this.#complain = complain
  }

  happened(_who: Who, { index, log, ledger }: Step): void {
    const touched = new Map<string, LedgerEvent>()
    for (const one of log) {
      if (one.kind !== 'event') continue
      const { kind, namespace, name, session, owner } = one.event
      const [thing, what] = kind.split('.')
      if (thing !== 'lock' && thing !== 'semaphore' && thing !== 'code') continue
      const key = `${thing} ${namespace} ${name}`
      const holders = this.#held.getOrInsert(key, new Set())
      const holder = `${session} ${owner}`
      if (thing === 'code') this.#code(`entry ${index}: code ${name}`, what, holders, holder)
      else touched.set(key, one.event)
      const hasMore = thing === 'lock' && this.#count(`${key} ${holder}`, what, one.event, ledger) > 0
      if (what === 'granted' || what === 'reserved') holders.add(holder)
      else if (what === 'released' && !hasMore) holders.delete(holder)
    }
    for (const [key, event] of touched) this.#compare(index, key, event, ledger)
  }

  /** Follows one event of a lock, and returns how many other grants of that lock the event's owner has afterwards. */
  #count(
    key: string,
    what: string | undefined,
    { namespace, name, owner, token = 0 }: LedgerEvent,
    ledger: Step['ledger'],
  ): number {
    let others = (this.#tokens.get(key) ?? []).filter((each) => each !== token)
    if (what === 'released' && others.length > 0) {
      // A re-entrant lock is released under its latest token, so keep only the grants that still exist.
      const got = ledger.query({ op: 'lock.get', namespace, name, owner })
      const { holders } = got.ok ? (got.value as ResultOf<'lock.get'>) : { holders: [] }
      others = others.filter((each) => holders.some((hold) => (hold.firstToken ?? hold.token) === each))
    }
    if (what === 'released' && others.length === 0) this.#tokens.delete(key)
    else if (what !== 'downgraded') this.#tokens.set(key, what === 'granted' ? [...others, token] : others)
    return others.length
  }

  /** It has one holder, or none. */
  #code(where: string, what: string | undefined, holders: ReadonlySet<string>, holder: string): void {
    const [has = 'nobody'] = holders
    if (what === 'reserved' && holders.size > 0)
      this.#complain(`${where} is reserved for ${holder}, and ${has} has it`)
    if (what === 'released' && has !== holder)
      this.#complain(`${where} is released by ${holder}, and ${has} has it`)
  }

  #compare(index: number, key: string, { kind, namespace, name }: LedgerEvent, ledger: Step['ledger']): void {
    const isLock = kind.startsWith('lock.')
    const got = ledger.query({ op: isLock ? 'lock.get' : 'semaphore.get', namespace, name })
    const { holders } = got.ok ? (got.value as ResultOf<'lock.get' | 'semaphore.get'>) : { holders: [] }
    const reported = this.#held.get(key)!
    const real = new Set(holders.map(({ session, owner }) => `${session} ${owner}`))
    // Some of a holder's permits may have come back, and it has others still.
    if (!isLock) for (const holder of real) reported.add(holder)
    if (reported.size === real.size && [...real].every((holder) => reported.has(holder))) return
    const list = (some: ReadonlySet<string>) => [...some].join(' and ') || 'nobody'
    this.#complain(`entry ${index}: ${list(real)} has ${key}; by the events it is ${list(reported)}`)
  }
}
