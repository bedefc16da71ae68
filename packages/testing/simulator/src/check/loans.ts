import type { ResultOf } from '@tranca/protocol'
import type { Checker, Complain, Happening, Step, Who } from './checker.ts'

/**
 * A unit that went with its user counts until its time is over, by the calendar of the cluster. If it were free before, somebody
 * else would work with it while its token is still good.
 */
export class Loans implements Checker {
  readonly name = 'loans'
  readonly #complain: Complain
  /** When each one ends, by its id. */
  readonly #ends = new Map<string, number>()

  constructor(complain: Complain) {
    this.#complain = complain
  }

  happened(_who: Who, step: Step): void {
    for (const one of step.log) {
      if (one.kind === 'executed') this.#lent(one)
      else if (one.kind === 'event' && one.event.kind === 'license.returned')
        this.#returned(step, one.event.reason ?? '')
    }
  }

  #lent({ command, result }: Happening & { readonly kind: 'executed' }): void {
    if ('op' in command || command.operation.op !== 'license.borrow' || result?.ok !== true) return
    const [id = ''] = (result.value as ResultOf<'license.borrow'>).borrow.split('-', 1)
    this.#ends.set(id, command.operation.untilWallMs)
  }

  #returned({ index, ledger, log }: Step, reason: string): void {
    const [id = '', why] = reason.split(' ')
    const endMs = this.#ends.get(id)
    this.#ends.delete(id)
    // The vendor's word may have set the calendar back after that.
    const isSetBack = log.some(
      (one) => one.kind === 'executed' && 'op' in one.command && sets.has(one.command.op),
    )
    if (endMs === undefined || why !== 'over' || isSetBack) return
    const asked = ledger.query({ op: 'license.validity' })
    const { calendarMs } = (asked.ok ? asked.value : {}) as ResultOf<'license.validity'>
    if (calendarMs < endMs) this.#complain(`entry ${index}: ${id} ends ${endMs - calendarMs} ms too early`)
  }
}

const sets: ReadonlySet<string> = new Set(['license.validated', 'key.installed'])
