import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { type Grant, RefusedError, type Wanted } from '@tranca/client'
import { limits } from '../limits.ts'
import type { GateUri } from './config.ts'
import { declaresBody } from './headers.ts'
import { digestAhead, digestInPassing } from './repetition.ts'
import type { Unit, Units } from './units.ts'

/** The license unit that one HTTP request is using. */
export interface Seat {
  readonly grant: Grant
  /** Reports that the HTTP request has ended, so that its license unit can be reused or returned. */
  leave(): void
}

/** Assigns license units to the HTTP requests of one route. A refusal is thrown as a `TrancaError`. */
export interface Seats {
  /**
   * Returns a license unit for a request.
   *
   * @param head the digest from `headDigestOf`, which detects retries, or undefined if the request cannot be a retry
   */
  take(request: IncomingMessage, head: string | undefined): Promise<Seat>
}

/** A license unit that one request shares with its retries, and the number of requests that use the unit. */
interface SharedUnit {
  readonly unit: Promise<Unit>
  users: number
  /**
   * The digest of the body of the requests that share this license unit. While the digest is undefined, no retry can
   * share the unit.
   */
  body?: string | undefined
}

/** The running requests that have the same id, method, URL and headers, and so may be retries of each other. */
interface SameHeadRequests {
  readonly byBody: Map<string, SharedUnit>
  /**
   * Resolves when the digest of the first request's body is known. That digest is computed while the body streams to
   * the service, so the first request is not delayed.
   */
  firstRead: Promise<unknown> | undefined
  users: number
}

/**
 * Gives each HTTP request a license unit until its response has ended. A few retries that arrive while the request is
 * still running share its unit.
 */
export class RequestSeats implements Seats {
  readonly #units: Units
  readonly #wanted: Wanted
  readonly #byHead = new Map<string, SameHeadRequests>()

  constructor(units: Units, uri: GateUri) {
    this.#units = units
    this.#wanted = wantedBy(uri)
  }

  async take(request: IncomingMessage, head: string | undefined): Promise<Seat> {
    if (head === undefined) return this.#joinUnit(this.#newPlace(), () => undefined)
    const alike = this.#byHead.get(head) ?? { byBody: new Map(), firstRead: undefined, users: 0 }
    this.#byHead.set(head, alike)
    alike.users += 1
    const isFirst = alike.users === 1
    const body = !declaresBody(request) ? '' : isFirst ? undefined : await retryBodyDigest(alike, request)
    const shared = body === undefined ? undefined : alike.byBody.get(body)
    const place = shared !== undefined && shared.users < limits.unitSharersMax ? shared : this.#newPlace()
    const offer = (digest: string | undefined) => {
      if (digest === undefined || alike.byBody.has(digest)) return
      place.body = digest
      alike.byBody.set(digest, place)
    }
    offer(body)
    if (isFirst && body === undefined) {
      alike.firstRead = digestInPassing(request).then((digest) => place.users > 0 && offer(digest))
    }
    return this.#joinUnit(place, () => {
      if (place.users === 0 && place.body !== undefined) alike.byBody.delete(place.body)
      if (isFirst) alike.firstRead = undefined
      if (--alike.users === 0) this.#byHead.delete(head)
    })
  }

  #newPlace(): SharedUnit {
    return { unit: this.#units.take(this.#wanted), users: 0 }
  }

  async #joinUnit(place: SharedUnit, onLeft: () => void): Promise<Seat> {
    place.users += 1
    let unit: Unit | undefined
    const leave = () => {
      place.users -= 1
      onLeft()
      if (place.users === 0 && unit !== undefined) this.#units.leave(unit)
    }
    try {
      unit = await place.unit
      return { grant: unit.grant, leave }
    } catch (error) {
      leave()
      throw error
    }
  }
}

/**
 * Returns the digest of the body of a request that may be a retry. Waits, up to a time limit, until the first request's
 * body has been read too, so that the two digests can be compared.
 */
async function retryBodyDigest(
  { firstRead }: SameHeadRequests,
  request: IncomingMessage,
): Promise<string | undefined> {
  const late = AbortSignal.timeout(limits.repeatedBodyMs)
  const digest = await digestAhead(request, late)
  if (digest !== undefined && !late.aborted) await Promise.race([firstRead, once(late, 'abort')])
  return digest
}

/**
 * Assigns license units for a service with a fixed number of threads. Each thread serves one request at a time, and
 * keeps its unit from its first request until the reverse proxy stops.
 */
export class ThreadSeats implements Seats {
  readonly #units: Units
  readonly #uri: GateUri
  readonly #idle: { readonly name: string; grant: Grant | undefined }[]

  constructor(units: Units, uri: GateUri) {
    this.#units = units
    this.#uri = uri
    const { path, threads } = uri
    this.#idle = Array.from({ length: threads }, (_, number) => ({
      name: `${path}-${threads - number}`,
      grant: undefined,
    }))
  }

  async take(): Promise<Seat> {
    const thread = this.#idle.pop()
    const { threads } = this.#uri
    if (thread === undefined)
      throw new RefusedError('license.checkout', 'busy', { field: 'threads', max: threads })
    try {
      if (!thread.grant?.isHeld) {
        // After the machine has slept, the thread's license grant may be neither confirmed as held nor known to be
        // lost. Release such a grant before checking out a new one.
        if (thread.grant?.signal.aborted === false) thread.grant.releaseSoon()
        thread.grant = await this.#units.checkOut(wantedBy(this.#uri), thread.name)
      }
      return { grant: thread.grant, leave: () => void this.#idle.push(thread) }
    } catch (error) {
      // Put the thread that got no license unit at the bottom of the idle stack, so that threads that have a unit are
      // used first.
      this.#idle.unshift(thread)
      throw error
    }
  }
}

const wantedBy = ({ feature, product, module }: GateUri): Wanted => feature ?? product ?? { module: module! }
