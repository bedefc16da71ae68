import type { Ledger } from '@tranca/ledger'
import type { Sentence } from '@tranca/tool/sentences'
import { limits } from '../limits.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { say } from '../texts/reports.ts'
import { cachedWhenSlow } from './rested.ts'

/**
 * Reports the numbers in doubt: invoice numbers whose documents may have been issued, but that no client has confirmed
 * or rolled back. A person or a program must resolve each of them, so old ones cause a warning.
 */
export class NumbersInDoubt implements Part {
  readonly #context: NodeContext
  readonly #neverReconciled: () => ReturnType<typeof neverReconciledOf>
  readonly #troubledDatabases: () => readonly object[]

  constructor(context: NodeContext) {
    this.#context = context
    const { environment, ledger, metrics } = context
    const { clock } = environment
    this.#neverReconciled = cachedWhenSlow(clock, () => neverReconciledOf(ledger()))
    this.#troubledDatabases = cachedWhenSlow(clock, () => ledger().numbers.troubledDatabases(clock.wallMs()))
    metrics.gauge('tranca_numbers_in_doubt', 'Numbers whose documents were sent', () => {
      return ledger().counts().inDoubt
    })
    metrics.gauge('tranca_numbers_in_doubt_oldest_seconds', 'Age of the oldest number in doubt', () => {
      return this.#oldestAgeMs() / 1_000
    })
  }

  warnings(): Sentence[] {
    return [...this.#setAsideWarning(), ...this.#lostWarning(), ...this.#ageWarning()]
  }

  examine(): object {
    const { ledger, replica } = this.#context
    if (!replica()?.isServing) return {}
    const neverReconciled = this.#neverReconciled()
    const databases = this.#troubledDatabases()
    const closed = ledger().recovery.closedNamespaces()
    return {
      ...(closed.length > 0 && { newCountersHeld: { count: closed.length, namespace: closed[0] } }),
      ...(neverReconciled && { neverReconciled }),
      ...(databases.length > 0 && { databases }),
    }
  }

  #lostWarning(): Sentence[] {
    const count = this.#context.ledger().numbers.numbersOfLostTransactions
    return count === 0 ? [] : [say('transactionLost', { count })]
  }

  #setAsideWarning(): Sentence[] {
    const count = this.#context.ledger().numbers.numbersSetAside
    return count === 0 ? [] : [say('failedNumbers', { count })]
  }

  #ageWarning(): Sentence[] {
    const ageMs = this.#oldestAgeMs()
    if (ageMs < limits.doubtAgeMs) return []
    const hours = Math.floor(ageMs / 3_600_000)
    const { inDoubt } = this.#context.ledger().counts()
    return [say('inDoubt', { inDoubt, hours })]
  }

  #oldestAgeMs(): number {
    const { environment, ledger } = this.#context
    const sinceMs = ledger().numbers.oldestDoubtMs
    return sinceMs === undefined ? 0 : Math.max(0, environment.clock.wallMs() - sinceMs)
  }
}

function neverReconciledOf(ledger: Ledger) {
  let found: { count: number; readonly namespace: string; readonly sequence: string } | undefined
  for (const { namespace, name } of ledger.numbers.neverReconciled()) {
    found ??= { count: 0, namespace, sequence: name }
    found.count += 1
  }
  return found
}
