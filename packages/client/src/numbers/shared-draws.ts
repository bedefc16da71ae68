import { isDeepStrictEqual } from 'node:util'
import { limits } from '@tranca/protocol'
import { InvalidRequestError, RefusedError } from '../errors.ts'
import type { AnyRequest, RequestOf, ResultOf } from '../operations.ts'
import { NO_ID, Pending } from '../session/requests.ts'

/**
 * The fields that must be equal for number reservations to be batched into one request. These are all fields of a
 * single reservation except `owner` and `confirm`.
 */
const TERMS = ['name', 'scope', 'ttlMs', 'spec', 'seedIfAbsent', 'database', 'omitted'] as const

type Reserve = RequestOf<'sequence.reserve'>
type Reserved = ResultOf<'sequence.reserve'>

interface Ports {
  /** Assigns a request id to the request, and sends it. */
  send(pending: Pending): void
  undo(pending: Pending, result: Reserved): void
}

/**
 * Batches the draws (number reservations for database transactions) of one turn of the event loop. The draws are sent
 * in one write anyway, so those with equal parameters can share one request. The cluster serves them in order, as if
 * each had been sent separately. Each draw keeps its own signal, deadline and tracing span.
 */
export class SharedDraws {
  /**
   * The count of number reservations that the session's table of pending requests does not include: those not yet sent,
   * and all but the first of each batch in flight.
   */
  size = 0
  readonly #ports: Ports
  #unsent: Pending[] = []

  constructor(ports: Ports) {
    this.#ports = ports
  }

  add(draw: Pending): void {
    this.#unsent.push(draw)
    this.size++
  }

  /** Removes all unsent number reservations from the queue, and returns those that their callers have not aborted. */
  take(): Pending[] {
    const draws = this.#unsent
    this.#unsent = []
    this.size -= draws.length
    return draws.filter(({ abandoned }) => !abandoned)
  }

  /**
   * Sends the queued number reservations, batched where possible.
   *
   * @param isConnected if false, nothing is batched, so that a reservation that is aborted before the reconnect is
   *   never sent
   */
  flush(isConnected: boolean): void {
    const { send } = this.#ports
    const draws = this.take()
    if (draws.length < 2 || !isConnected) return draws.forEach(send)
    for (const group of groupsOf(draws)) send(group.length === 1 ? group[0]! : this.#share(group))
  }

  #share(draws: readonly Pending[]): Pending {
    const { send, undo } = this.#ports
    const [first, ...others] = draws.map(({ request }) => request as Reserve)
    // The table of pending requests counts a batched request as one. Add the batch's other reservations to `size`, so
    // that the limit on pending requests covers them too.
    this.size += others.length
    const sendAlone = (draw: Pending): void => void (draw.abandoned || send(draw))
    const resolve = (answer: unknown): void => {
      this.size -= others.length
      const { more, ...own } = answer as Reserved
      const { confirmed: _, ...common } = own
      const results = [own, ...(more ?? []).map((number) => ({ ...common, ...number }))]
      for (const [at, draw] of draws.entries()) {
        const result = results[at]
        if (result === undefined) sendAlone(draw)
        else if (draw.abandoned) undo(draw, result)
        else draw.resolve(result)
      }
    }
    const reject = (error: Error): void => {
      this.size -= others.length
      // If the batched request was refused or invalid, no number was reserved. The cause may lie in a single
      // reservation of the batch, so retry each reservation separately.
      if (error instanceof RefusedError || error instanceof InvalidRequestError) draws.forEach(sendAlone)
      else for (const draw of draws) if (!draw.abandoned) draw.reject(error)
    }
    const request = {
      ...first,
      others: others.map(({ owner, confirm }) => ({ owner, confirm })),
    } as AnyRequest
    return new Pending(NO_ID, draws[0]!.operation, request, { resolve, reject }, undefined)
  }
}

/** Returns true if the request reserves exactly one number for a transaction of the application's database. */
export function isSingleDraw(request: Reserve): boolean {
  return request.database !== undefined && request.count === undefined && request.others === undefined
}

/**
 * Groups number reservations that can share one request. A reservation joins only the latest group of its counter, so
 * that it never overtakes another reservation for that counter.
 */
function groupsOf(draws: readonly Pending[]): Pending[][] {
  const groups: Pending[][] = []
  const lastOf = new Map<string, Pending[]>()
  for (const draw of draws) {
    const request = draw.request as Reserve
    const counter = counterOf(request)
    const last = lastOf.get(counter) ?? []
    const fits = last.length > 0 && last.length < limits.numbersPerRequestMax
    if (fits && hasSameTerms(last[0]!.request as Reserve, request)) last.push(draw)
    else lastOf.set(counter, groups[groups.push([draw]) - 1]!)
  }
  return groups
}

function hasSameTerms(one: Reserve, other: Reserve): boolean {
  return TERMS.every((term) => one[term] === other[term] || isDeepStrictEqual(one[term], other[term]))
}

/**
 * Returns a key for the counter (sequence name, company and branch) of a reservation request. Surrounding spaces are
 * ignored, because they do not select a different counter. The fields are not validated yet, so this function must not
 * throw for any type of value.
 */
function counterOf({ name, scope }: Reserve): string {
  return [name, scope?.company, scope?.branch]
    .map((part) => (typeof part === 'string' ? part.trim() : ''))
    .join()
}
