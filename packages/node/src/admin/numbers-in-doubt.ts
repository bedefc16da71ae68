import { limits } from '../limits.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

/**
 * Numbers whose documents were sent, and nobody has reported the result. They wait for a person or a program, so
 * old ones are reported.
 */
export class NumbersInDoubt implements Part {
  readonly #context: NodeContext

  constructor(context: NodeContext) {
    this.#context = context
    const { ledger, metrics } = context
    metrics.gauge('tranca_numbers_in_doubt', 'Numbers whose documents were sent', () => {
      return ledger().counts().inDoubt
    })
    metrics.gauge('tranca_numbers_in_doubt_oldest_seconds', 'Age of the oldest number in doubt', () => {
      return this.#oldestAgeMs() / 1_000
    })
  }

  warnings(): string[] {
    return [...this.#setAsideWarning(), ...this.#ageWarning()]
  }

  #setAsideWarning(): string[] {
    const count = this.#context.ledger().numbersSetAside
    if (count === 0) return []
    return [
      `numbers set aside: ${count}. A program died with them, and nobody could use them since: confirm those that are on a document, roll back the others (tranca sequence list --in-doubt)`,
    ]
  }

  #ageWarning(): string[] {
    const ageMs = this.#oldestAgeMs()
    if (ageMs < limits.doubtAgeMs) return []
    const hours = Math.floor(ageMs / 3_600_000)
    const { inDoubt } = this.#context.ledger().counts()
    return [
      `numbers in doubt: ${inDoubt}, the oldest for ${hours} h: ask whether their documents were accepted (tranca sequence list --in-doubt)`,
    ]
  }

  #oldestAgeMs(): number {
    const { environment, ledger } = this.#context
    const sinceMs = ledger().oldestDoubtMs
    return sinceMs === undefined ? 0 : Math.max(0, environment.clock.wallMs() - sinceMs)
  }
}
