import type { LedgerEvent } from '@tranca/ledger'
import type { ResultOf } from '@tranca/protocol'
import type { Checker, Complain, Step, Who } from './checker.ts'

const PASSED_OVER_AFTER = 2

type Fate = 'issued' | 'reserved' | 'inDoubt' | 'confirmed' | 'free' | 'gap'

/**
 * No number is issued twice, except after it came back. The smallest that came back goes before all others, unless one
 * of them has come back repeatedly and may be passed over. Each number
 * is in one state, and the counts of the ledger fit these states. This check knows only sequences of decimal digits, each
 * with one scope.
 */
export class Numbers implements Checker {
  readonly name = 'numbers'
  readonly #complain: Complain
  readonly #sequences = new Map<string, Map<number, Fate>>()
  /** Numbers that came back, by sequence. */
  readonly #free = new Map<Map<number, Fate>, Set<number>>()
  /** How often each number came back, by sequence and number. It ends when the number is settled. */
  readonly #rollbacks = new Map<Map<number, Fate>, Map<number, number>>()
  /** A number that came back may be in none of the ranges any more. */
  readonly #withRanges = new Set<string>()

  constructor(complain: Complain) {
    this.#complain = complain
  }

  happened(_who: Who, { index, log }: Step): void {
    for (const one of log) {
      if (one.kind === 'event' && one.event.kind.startsWith('sequence.')) this.#event(index, one.event)
      else if (one.kind === 'executed' && 'operation' in one.command) {
        const { operation } = one.command
        if (operation.op === 'sequence.authorize') this.#withRanges.add(operation.name)
      }
    }
  }

  /** At rest: the ledger's own view of a sequence. */
  matches(namespace: string, view: ResultOf<'sequence.get'>): void {
    const fates = this.#of(namespace, view.name)
    const count = (...wanted: Fate[]) => [...fates.values()].filter((one) => wanted.includes(one)).length
    if (view.spec.kind === 'gapless') {
      const free = count('free')
      const reserved = count('reserved', 'issued')
      const inDoubt = count('inDoubt')
      if (inDoubt !== view.inDoubt)
        this.#complain(`${view.name}: ${inDoubt} numbers are in doubt; the ledger says ${view.inDoubt}`)
      if (free !== view.free || reserved !== view.reserved.length)
        this.#complain(
          `${view.name}: ${free} numbers came back and ${reserved} are reserved; the ledger says ${view.free} and ${view.reserved.length}`,
        )
    }
    const last = Number(view.last ?? 0)
    for (let number = Number(view.spec.start); number <= last; number++)
      if (!fates.has(number)) this.#complain(`${view.name}: nobody knows what became of ${number}`)
  }

  #event(index: number, event: LedgerEvent): void {
    const { kind, namespace, name, value = '' } = event
    if (kind === 'sequence.low') return
    const [from = 0, to = from] = value.split('..').map(Number)
    const fates = this.#of(namespace, name)
    const free = this.#free.get(fates)!
    const rollbacks = this.#rollbacks.getOrInsert(fates, new Map<number, number>())
    if (kind === 'sequence.returned') rollbacks.set(from, (rollbacks.get(from) ?? 0) + 1)
    if (kind === 'sequence.confirmed' || kind === 'sequence.gap') {
      for (const number of rollbacks.keys()) if (from <= number && number <= to) rollbacks.delete(number)
    }
    const mayPassOver = [...rollbacks.values()].some((count) => count >= PASSED_OVER_AFTER)
    if (kind === 'sequence.issued' && free.size > 0 && !mayPassOver && !this.#withRanges.has(name)) {
      const first = Math.min(...free)
      if (from > first)
        this.#complain(`entry ${index}: ${from} of ${name} is issued before ${first}, which came back`)
    }
    for (let number = from; number <= to; number++) {
      const before = fates.get(number)
      if (before === 'free') free.delete(number)
      if (kind === 'sequence.undone' && before === 'gap') {
        fates.delete(number)
        continue
      }
      const after = fateOf(event, before)
      if (after === undefined)
        this.#complain(`entry ${index}: ${kind} of ${number} of ${name}, which is ${before ?? 'not issued'}`)
      else fates.set(number, after)
      if (after === 'free') free.add(number)
    }
  }

  #of(namespace: string, name: string): Map<number, Fate> {
    const key = `${namespace} ${name}`
    let fates = this.#sequences.get(key)
    if (fates === undefined) {
      fates = new Map()
      this.#sequences.set(key, fates)
      this.#free.set(fates, new Set())
    }
    return fates
  }
}

/** What becomes of a number; undefined: this must not happen. A fast one is issued once and stays so. */
function fateOf({ kind, reason }: LedgerEvent, before: Fate | undefined): Fate | undefined {
  switch (kind) {
    case 'sequence.issued':
      return before === undefined ? 'issued' : before === 'free' ? 'reserved' : undefined
    case 'sequence.departed':
      return before === 'reserved' || before === 'issued' ? 'inDoubt' : undefined
    case 'sequence.confirmed':
      return before === 'reserved' || before === 'issued' || before === 'inDoubt' ? 'confirmed' : undefined
    case 'sequence.returned':
      if (reason === 'undone') return before === 'gap' ? 'free' : undefined
      // O25: only somebody who has evidence gives it back.
      if (before === 'inDoubt') return reason === 'rolledBack' ? 'free' : undefined
      return before === 'reserved' || before === 'issued' ? 'free' : undefined
    case 'sequence.undone':
      return undefined
    case 'sequence.gap':
      return before === undefined || before === 'free' || before === 'inDoubt' ? 'gap' : undefined
    default:
      return before ?? 'issued'
  }
}
