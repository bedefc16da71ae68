import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { PeerAnswer } from '../peers/ask.ts'
import type { Hello } from '../peers/greeting.ts'

/** The state of the check whether a member's process answers at the new address that it claims. */
interface AddressCheck {
  readonly run: string
  readonly address: string
  isMet: boolean
  /** The earliest time at which the address is contacted again. */
  againMs: number
}

/**
 * Verifies a member's new address before it is written into the ledger. The address is accepted only after the member's
 * process has answered there. Otherwise a mistake in a configuration would make the member unreachable for all others.
 */
export class Moves {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #ask: (address: string, answered: (answer: PeerAnswer) => void) => void
  readonly #addressChecks = new Map<number, AddressCheck>()
  #nextLogMs = 0

  constructor(options: {
    clock: Clock
    logger: Logger
    ask: (address: string, answered: (answer: PeerAnswer) => void) => void
  }) {
    this.#clock = options.clock
    this.#logger = options.logger
    this.#ask = options.ask
  }

  /**
   * Returns true once the process that sent this handshake has answered at the address that it claims. Until then,
   * contacts that address in the background, with a pause between attempts.
   */
  isProved({ id, run, name, peer: address }: Hello): boolean {
    const nowMs = this.#clock.nowMs()
    const known = this.#addressChecks.get(id)
    const isSame = known?.run === run && known.address === address
    if (isSame && (known.isMet || nowMs < known.againMs)) return known.isMet
    const look: AddressCheck = { run, address, isMet: false, againMs: nowMs + limits.moveRetryMs }
    this.#addressChecks.set(id, look)
    this.#ask(address, (answer) => {
      look.isMet = 'who' in answer && answer.who.id === id && answer.who.run === run
      if (look.isMet || this.#clock.nowMs() < this.#nextLogMs) return
      this.#nextLogMs = this.#clock.nowMs() + limits.troubleLogMs
      const found = 'who' in answer ? `member ${answer.who.id}, run ${answer.who.run}` : answer.failure
      this.#logger.warn(
        { id, name, address, found },
        'a member claims a new address, but does not answer there: the address in the ledger stays',
      )
    })
    return false
  }

  forget(id: number): void {
    this.#addressChecks.delete(id)
  }
}
