import { limits } from '@tranca/protocol'
import { type AnyRequest, operationNamed, type RequestOf, type ResultOf } from '../operations.ts'
import type { Clock, Timer } from '../runtime/clock.ts'
import type { Caller, CallOptions, Committed } from '../session/caller.ts'

/**
 * The longest time that the confirmation of a number is held back, so that it can be sent inside the next reservation
 * request for the same counter.
 */
const WAIT_MS = 100

type Reserve = RequestOf<'sequence.reserve'>
type Finish = ((result: never) => unknown) | undefined

interface Entry {
  readonly number: Committed
  readonly dueMs: number
  readonly done: Promise<void>
  readonly resolve: () => void
  state: 'waiting' | 'carried' | 'sent'
}

interface Ports {
  readonly clock: Clock
  call(request: AnyRequest, options: CallOptions, finish: Finish): Promise<unknown>
  within: Caller['within']
  /** Keeps the Node.js process from exiting until `work` has finished. */
  keep(work: Promise<void>): void
}

/**
 * Sends a session's confirmations of committed numbers in the background. While numbers are reserved in quick
 * succession, a confirmation is attached to the next reservation request for the same counter, so each document costs
 * only one command. If the process dies before that, the table `tranca_numbers` still records the commit.
 *
 * Apart from such reservations, the session's commands are sent after the pending confirmations, and its reads wait
 * until these have been answered.
 */
export class Confirmations {
  readonly #ports: Ports
  /** The confirmations that the cluster has not answered yet, oldest first. */
  readonly #entries = new Set<Entry>()
  #timer: Timer | undefined
  #addedMs = Number.NEGATIVE_INFINITY
  /**
   * True if the last number was reserved soon after a commit. Another reservation is then likely to follow soon, so
   * confirmations are held back to be sent with it.
   */
  #isBusy = false
  #isSending = false

  constructor(ports: Ports) {
    this.#ports = ports
  }

  get size(): number {
    return this.#entries.size
  }

  /**
   * Queues the confirmation of a committed number. Returns false if too many confirmations are pending: the caller must
   * then confirm the number itself and wait for the response.
   */
  add(number: Committed): boolean {
    if (this.#entries.size >= limits.confirmationsMax) return false
    const nowMs = this.#ports.clock.now()
    let resolve!: () => void
    const done = new Promise<void>((given) => {
      resolve = given
    })
    const entry: Entry = { number, dueMs: nowMs + WAIT_MS, done, resolve, state: 'waiting' }
    this.#entries.add(entry)
    this.#ports.keep(done)
    this.#addedMs = nowMs
    if (this.#isBusy) this.#timer ??= this.#ports.clock.setTimer(this.#sendDue, WAIT_MS)
    else this.#send(entry)
    return true
  }

  /**
   * Returns true if the request must be sent through {@link call}: either it reserves a number and can carry
   * confirmations, or it must not overtake pending confirmations.
   */
  concerns(request: AnyRequest): boolean {
    return isDraw(request) || (this.#entries.size > 0 && !this.#isSending)
  }

  call(request: AnyRequest, options: CallOptions, finish: Finish): Promise<unknown> {
    const { clock, call, within } = this.#ports
    if (isDraw(request)) return this.#reserve(request as Reserve, options, finish)
    this.flush()
    if (operationNamed(request.op)?.kind === 'command') return call(request, options, finish)
    const sinceMs = clock.now()
    const answers = Promise.all([...this.#entries].map(({ done }) => done))
    return within(answers, request.op, options).then(() =>
      call(request, this.#remainingOptions(options, sinceMs), finish),
    )
  }

  /**
   * Sends all pending confirmations now, including those already attached to a reservation request. That reservation
   * may be refused, and a duplicate confirmation is harmless.
   */
  flush(): void {
    for (const entry of this.#entries) this.#send(entry)
    if (this.#timer !== undefined) this.#ports.clock.clearTimer(this.#timer)
    this.#timer = undefined
  }

  #reserve(request: Reserve, options: CallOptions, finish: Finish): Promise<unknown> {
    const { clock, call } = this.#ports
    this.#isBusy = clock.now() - this.#addedMs < WAIT_MS
    const carried: Entry[] = []
    for (const entry of this.#entries)
      if (entry.state === 'waiting' && isSameCounter(entry.number, request)) carried.push(entry)
    if (carried.length === 0 || request.confirm !== undefined)
      return call(request as AnyRequest, options, finish)
    for (const entry of carried) entry.state = 'carried'
    const confirm = carried.map(({ number: { value, id } }) => ({ value, id }))
    const onAnswer = (result: ResultOf<'sequence.reserve'>): unknown => {
      for (const entry of carried) {
        if (result.confirmed === carried.length) this.#end(entry)
        else this.#send(entry)
      }
      return finish === undefined ? result : finish(result as never)
    }
    return call({ ...request, confirm } as AnyRequest, options, onAnswer).catch((error: unknown) => {
      for (const entry of carried) this.#send(entry)
      throw error
    })
  }

  readonly #sendDue = (): void => {
    const { clock } = this.#ports
    this.#timer = undefined
    for (const entry of this.#entries) {
      if (entry.state !== 'waiting') continue
      const leftMs = entry.dueMs - clock.now()
      if (leftMs <= 0) this.#send(entry)
      else this.#timer ??= clock.setTimer(this.#sendDue, leftMs)
    }
  }

  #send(entry: Entry): void {
    if (entry.state === 'sent') return
    entry.state = 'sent'
    this.#isSending = true
    void entry.number.confirm().then(() => this.#end(entry))
    this.#isSending = false
  }

  #end(entry: Entry): void {
    entry.state = 'sent'
    this.#entries.delete(entry)
    entry.resolve()
  }

  #remainingOptions(options: CallOptions, sinceMs: number): CallOptions {
    if (options.deadlineMs === undefined) return options
    return {
      ...options,
      deadlineMs: Math.max(1, Math.ceil(sinceMs + options.deadlineMs - this.#ports.clock.now())),
    }
  }
}

function isDraw(request: AnyRequest): boolean {
  return request.op === 'sequence.reserve' && request.database !== undefined
}

function isSameCounter({ name, scope }: Committed, request: Reserve): boolean {
  const { company, branch, period } = request.scope ?? {}
  return (
    name === request.name &&
    scope?.company === company &&
    scope?.branch === branch &&
    scope?.period === period
  )
}
