import { RefusedError } from '../errors.ts'
import { Ending } from '../holding/ending.ts'
import { Held } from '../holding/held.ts'
import type { Holding } from '../holding/holding.ts'
import { type Holdings, holdingsOf } from '../holding/holdings.ts'
import { refusalOfLost } from '../holding/loss.ts'
import { CALL, checkOptions } from '../known-options.ts'
import { releaseAtEnd } from '../runtime/disposal.ts'
import type { Caller, CallOptions } from '../session/caller.ts'

/**
 * The pending calls of {@link takeCode}, which reserve record codes (keys of new ERP records). They are grouped by
 * session, and then by owner and code.
 */
const pendingReservations = new WeakMap<Holdings, Map<string, Set<Promise<Code>>>>()

export function takeCode(caller: Caller, owner: string, code: string, options: CallOptions): Promise<Code> {
  const holdings = holdingsOf(caller)
  const byKey = pendingReservations.get(holdings) ?? new Map<string, Set<Promise<Code>>>()
  const key = keyOf(owner, code)
  const calls = byKey.get(key) ?? new Set()
  const call: Promise<Code> = caller
    .call({ op: 'code.reserve', owner, code }, options, () => new Code(caller, owner, code))
    .finally(() => {
      calls.delete(call)
      if (calls.size === 0) byKey.delete(key)
    })
  pendingReservations.set(holdings, byKey.set(key, calls.add(call)))
  return call
}

function keyOf(owner: string, code: string): string {
  return `${owner}\0${code}`
}

/**
 * A reserved record code (the key of a new ERP record). If an owner has several of these objects for the same code, the
 * code stays reserved until the last object is released.
 */
export class Code extends Held {
  readonly owner: string
  readonly code: string
  readonly #caller: Caller
  readonly #holding: Holding
  readonly #ending = new Ending<void>()

  constructor(caller: Caller, owner: string, code: string) {
    const holding = holdingsOf(caller).add({ kind: 'code', owner, keys: [code] })
    super(holding)
    this.#holding = holding
    this.#caller = caller
    this.owner = owner
    this.code = code
  }

  /**
   * Releases this reservation of the record code.
   *
   * @throws RefusedError `notHolder` if the reservation was lost, SessionLostError
   */
  async release(options: CallOptions = {}): Promise<void> {
    checkOptions('code.release', options, CALL)
    const { owner, code } = this
    const released = this.#ending.once(async () => {
      const holdings = holdingsOf(this.#caller)
      // Before releasing the record code, wait for this owner's pending requests that reserve the same code. The
      // cluster does not count repeated reservations of a code, so the release would end those reservations too.
      const calls = () => pendingReservations.get(holdings)?.get(keyOf(owner, code))
      for (let open = calls(); open !== undefined; open = calls()) await Promise.allSettled(open)
      const { error } = this.#holding
      if (error !== undefined) throw refusalOfLost('code.release', error)
      this.#holding.giveBack()
      if (holdings.holdsCode(owner, code)) return
      const answer = await this.#caller.call({ op: 'code.release', owner, code }, {})
      if (!answer.released) throw new RefusedError('code.release', 'notHolder', { code })
    })
    return this.#caller.within(released, 'code.release', options)
  }

  /** Calls {@link release} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await releaseAtEnd(() => this.release(), this.#ending)
  }
}
