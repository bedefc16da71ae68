import type { Leadership } from '@tranca/node'
import type { Checker, Complain, Serving, Step, Who } from './checker.ts'

/** Until a leader without a dongle gives nothing more: it is looked for each second, and may come back for ten. */
const graceMs = 15_000

/** The facts about the machines, independent of the beliefs of their members. */
export interface Hardlocks {
  /** How long ago a member had one that works; 0: it has one, or none is asked for. */
  missingMs(member: number): number
  nowMs(): number
  /** A majority stored it. */
  strike(serial: string, isStruck: boolean): void
}

/** New units come from a leader that holds a working clone of the hardlock, or did so a moment ago. */
export class LicensedLeader implements Checker {
  readonly name = 'licensed leader'
  readonly #leaders = new Map<number, Who>()
  #term = 0
  /** Of the first key: who leads then has as much time. */
  #installedMs = Number.POSITIVE_INFINITY
  /** Who had each unit last: until it is free for others, that user may take it again without a hardlock. */
  readonly #users = new Map<string, string>()
  readonly #hardlocks: Hardlocks
  readonly #complain: Complain

  constructor(complain: Complain, hardlocks: Hardlocks) {
    this.#complain = complain
    this.#hardlocks = hardlocks
  }

  leadership(_who: Who, { term }: Leadership): void {
    this.#term = Math.max(this.#term, term)
  }

  serving(who: Who, { term }: Serving): void {
    this.#leaders.set(term, who)
  }

  happened(_who: Who, { term, log }: Step): void {
    for (const one of log) {
      if (one.kind !== 'executed' || !one.result?.ok || !('op' in one.command)) continue
      if (one.command.op === 'hardlock.struck')
        this.#hardlocks.strike(one.command.serial, one.command.isStruck)
    }
    const taken = log.filter((one) => this.#isNew(one))
    const leader = this.#leaders.get(term)
    // What a later leader commits was given before, and nobody knows when.
    if (leader === undefined || term < this.#term) return
    for (const one of log) {
      if (one.kind !== 'executed' || !one.result?.ok) continue
      const { command } = one
      if ('op' in command && command.op === 'key.installed')
        this.#installedMs = Math.min(this.#installedMs, this.#hardlocks.nowMs())
      if (!taken.includes(one)) continue
      const ms = this.#hardlocks.missingMs(leader.id)
      if (ms > graceMs && this.#hardlocks.nowMs() > this.#installedMs + graceMs)
        this.#complain(
          `${leader.name} gives a license in term ${term}, ${Math.round(ms)} ms after its dongle`,
        )
    }
  }

  /** A unit that its user did not have before. A shared unit is none more, and a question takes none. */
  #isNew(one: Step['log'][number]): boolean {
    if (one.kind !== 'executed' || !one.result?.ok || !('operation' in one.command)) return false
    const { operation } = one.command
    if (operation.op !== 'license.checkout' || one.result.value.status !== 'inUse') return false
    const unit = `${one.result.value.product} ${one.result.value.unit}`
    const before = this.#users.get(unit)
    // The license keys of the simulator take ANA and ana for one user.
    const user = operation.user.toLowerCase()
    this.#users.set(unit, user)
    return user === '' || before !== user
  }
}
