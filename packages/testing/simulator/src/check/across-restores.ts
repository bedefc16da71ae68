import type { Complain } from './checker.ts'

/** What a client got for one document. */
export interface Issued {
  readonly token: number
  readonly session: number
  readonly reservation: number
  readonly number: number
}

/**
 * What the ERP sees across all incarnations of a cluster: no number comes twice, and fencing tokens, the ids of sessions and
 * reservations, and the incarnation only grow. The other checkers know one log only.
 */
export class AcrossRestores {
  readonly #complain: Complain
  readonly #numbers = new Set<number>()
  readonly #last = { token: 0, session: 0, reservation: 0, incarnation: 1 }

  constructor(complain: Complain) {
    this.#complain = complain
  }

  /** The largest number in the ERP's table. */
  get largest(): number {
    return Math.max(0, ...this.#numbers)
  }

  issued(issued: Issued): void {
    this.issuedInOpenSession(issued)
    this.#grows('session', issued.session)
  }

  /** The session may be older than that of the document before. */
  issuedInOpenSession({ number, reservation, token }: Issued): void {
    if (this.#numbers.has(number)) this.#complain(`number ${number} is issued twice`)
    this.#numbers.add(number)
    this.#grows('token', token)
    this.#grows('reservation', reservation)
  }

  /** An old majority has never met the restored cluster. Nothing is promised of it, but the ERP uses its numbers. */
  issuedUnseen({ number }: Issued): void {
    this.#numbers.add(number)
  }

  restored(incarnation: string): void {
    this.#grows('incarnation', Number.parseInt(incarnation, 10))
  }

  #grows(what: 'token' | 'session' | 'reservation' | 'incarnation', value: number): void {
    const last = this.#last[what]
    if (value <= last || !Number.isSafeInteger(value)) this.#complain(`${what} ${value} comes after ${last}`)
    this.#last[what] = value
  }
}
