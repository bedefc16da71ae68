import { limits } from '@tranca/protocol'
import type { AnyRequest, RequestOf, ResultOf } from '../operations.ts'
import type { Clock, Timer } from '../runtime/clock.ts'
import type { Holding } from './holding.ts'

export type AskHeld = (
  held: NonNullable<RequestOf<'session.get'>['held']>,
) => Promise<ResultOf<'session.get'>>

type Asked = readonly [holding: Holding, key: string | number]

const retryDelayMs = 500
/**
 * The longest time that the check for lost grants waits for the requests that were resent after a reconnection. A limit
 * is needed, because a resent request may wait in a queue of the cluster for hours.
 */
const postponeMaxMs = 250

/**
 * Asks the cluster whether the session still holds its locks, licenses and other grants, and reports each lost one to
 * `onLost`. At most one such request is in flight.
 */
export class HeldCheck {
  readonly #clock: Clock
  readonly #ask: AskHeld
  readonly #onLost: (...asked: Asked) => void
  readonly #due = new Set<Holding>()
  /** The grants that the request in flight is checking. If that request fails, they are queued to be checked again. */
  readonly #inFlight = new Set<Holding>()
  #status: 'idle' | 'busy' | 'stopped' = 'idle'
  #timer: Timer | undefined
  #postponed: { readonly requests: Set<AnyRequest>; readonly timer: Timer } | undefined

  constructor(clock: Clock, ask: AskHeld, onLost: (...asked: Asked) => void) {
    this.#clock = clock
    this.#ask = ask
    this.#onLost = onLost
  }

  add(holding: Holding): void {
    this.#due.add(holding)
    this.#start()
  }

  /**
   * Delays the check for lost grants until these resent requests have their responses, or until a short timeout. One
   * check then covers whatever the requests have granted, and skips whatever they have released.
   */
  postpone(requests: readonly AnyRequest[]): void {
    if (requests.length === 0 || this.#status === 'stopped') return
    const timer = this.#postponed?.timer ?? this.#clock.setTimer(() => this.#proceed(), postponeMaxMs)
    this.#postponed = { requests: new Set(requests), timer }
  }

  answered(request: AnyRequest): void {
    if (this.#postponed?.requests.delete(request) && this.#postponed.requests.size === 0) this.#proceed()
  }

  #proceed(): void {
    if (this.#postponed !== undefined) this.#clock.clearTimer(this.#postponed.timer)
    this.#postponed = undefined
    this.#start()
  }

  #start(): void {
    if (this.#status !== 'idle') return
    this.#status = 'busy'
    this.#clock.defer(() => this.#next())
  }

  remove(holding: Holding): void {
    this.#due.delete(holding)
    this.#inFlight.delete(holding)
  }

  stop(): void {
    this.#status = 'stopped'
    this.#due.clear()
    this.#proceed()
    if (this.#timer !== undefined) this.#clock.clearTimer(this.#timer)
  }

  #next(): void {
    if (this.#status === 'stopped') return
    const asked = this.#postponed === undefined ? this.#take() : []
    if (asked.length === 0) {
      this.#status = 'idle'
      return
    }
    const held = asked.map(([{ granted }, key]) => {
      const { kind, owner, isOfCall, lockToken = 0 } = granted
      return typeof key === 'string'
        ? { kind, owner, name: key, id: isOfCall ? lockToken : 0 }
        : { kind, owner, id: key }
    })
    this.#askInPages(held, asked).then(
      () => {
        this.#next()
      },
      () => {
        if (this.#status === 'stopped') return
        for (const holding of this.#inFlight) this.#due.add(holding)
        this.#timer = this.#clock.setTimer(() => this.#next(), retryDelayMs)
      },
    )
  }

  /**
   * Asks the cluster whether the listed resources are still held, in as many requests as needed. A single lock may have
   * more names than fit into one request.
   */
  async #askInPages(held: Parameters<AskHeld>[0], asked: readonly Asked[]): Promise<void> {
    for (let from = 0; from < held.length; from += limits.heldAskedMax) {
      const to = from + limits.heldAskedMax
      const answer = await this.#ask(held.slice(from, to))
      for (const one of lostIn(answer, asked.slice(from, to))) this.#onLost(...one)
    }
  }

  #take(): Asked[] {
    const asked: Asked[] = []
    this.#inFlight.clear()
    for (const holding of this.#due) {
      const { keys } = holding.granted
      if (asked.length > 0 && asked.length + keys.length > limits.heldAskedMax) break
      this.#due.delete(holding)
      this.#inFlight.add(holding)
      for (const key of keys) asked.push([holding, key])
    }
    return asked
  }
}

/** Returns the entries of `asked` that the cluster's response shows as lost. */
function lostIn(answer: ResultOf<'session.get'>, asked: readonly Asked[]): Asked[] {
  const lost = new Set(answer.lost)
  return asked.filter((_, at) => lost.has(at))
}
