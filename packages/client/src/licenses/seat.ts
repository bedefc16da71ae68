import type { Emergency } from '../emergency/emergency.ts'
import { CALL, checkOptions, SEAT } from '../known-options.ts'
import { checkEncodable, type RequestOf, type ResultOf } from '../operations.ts'
import { checkCallOptions } from '../session/call-options.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import type { GrantStatus, LicenseAbout, LicenseFor, Wanted } from './license.ts'

/** The fields that identify a seat. `acquire` and `release` reach the same seat only with the same values. */
export interface SeatOptions extends LicenseFor {
  readonly user: string
  /**
   * Details that an administrator sees in the list of granted licenses, such as the user's full name. They are stored
   * only when `acquire` takes a new license, and not when it extends the user's existing seat.
   */
  readonly about?: LicenseAbout
}

/** The license grant that a seat has after `acquire`. */
export interface SeatGrant {
  /**
   * True if this call took the license, and false if the user had the seat already. It is also true if the earlier seat
   * had expired, or if an administrator had freed it.
   */
  readonly isNew: boolean
  /** The id of the grant in the cluster, as the operation `license.grants` lists it. */
  readonly grant: number
  readonly product: number
  /**
   * `inUse` if the seat uses up a license unit. `waived` if it needs no further unit, because it shares one that the
   * same user already had.
   */
  readonly status: GrantStatus
  readonly units: number
  /** The serial number of the license unit, which is displayed as L1, L2 and so on. */
  readonly unit: number
  readonly token: number
  /** True if the seat was granted in emergency mode, without the cluster. `grant`, `unit` and `token` are then 0. */
  readonly isEmergency: boolean
  /**
   * Present if the license no longer covers the seat, so that it will end at `latestEndMs` although it is in use. It is the
   * cause: `expired`, `restricted`, `notInContract`, `exhausted`, `metricExceeded` or `notAssigned`. Warn the user.
   */
  readonly limitedBy?: string | undefined
  /** With `limitedBy`: the time beyond which no `acquire` extends the seat, in milliseconds since 1970. */
  readonly latestEndMs?: number | undefined
}

type SeatRequest = RequestOf<'seat.acquire'> | RequestOf<'seat.release'>

/**
 * A license that belongs to a user's name for a time. Any process of the namespace can extend or end it, and it
 * survives `close()` and a crash.
 *
 * ```ts
 * await tranca.seat(4000, { user: 'ana', group: 'sales' }).acquire(30 * 60_000)
 * ```
 */
export class Seat {
  readonly #caller: Caller
  readonly #emergency: Emergency | undefined
  readonly #fields: Omit<RequestOf<'seat.release'>, 'op'>
  readonly #about: LicenseAbout | undefined

  constructor(caller: Caller, emergency: Emergency | undefined, wanted: Wanted, options: SeatOptions) {
    checkOptions('seat', options ?? {}, SEAT)
    const { user, group = '', company = '', host = '', about } = options ?? {}
    const module = typeof wanted === 'object' ? wanted?.module : undefined
    this.#caller = caller
    this.#emergency = emergency
    this.#about = about
    this.#fields = {
      feature: typeof wanted === 'string' ? wanted : '',
      product: typeof wanted === 'number' ? wanted : 0,
      ...(module !== undefined && { module }),
      ...{ user, group, company, host },
    }
  }

  /**
   * Takes the license, or keeps it if the user has the seat already. The seat then ends `durationMs` from now: at least
   * 1 s, and at most 7 days. It ends earlier if the result has `limitedBy`. Call it for each request of the user. After an error other than a refusal, the seat may be
   * held.
   *
   * @throws RefusedError `exhausted`, `coolDown` and the other refusals of a license
   */
  async acquire(durationMs: number, options: CallOptions = {}): Promise<SeatGrant> {
    const request = {
      op: 'seat.acquire',
      ...this.#fields,
      durationMs: typeof durationMs === 'number' ? Math.ceil(durationMs) : durationMs,
      ...(this.#about !== undefined && { about: this.#about }),
    } as const
    const result = await this.#send(request, options, ({ seats }) => ({
      ...{ grant: 0, product: request.product ?? 0, units: 1, unit: 0, token: 0 },
      status: 'inUse' as const,
      isNew: seats.acquire(request),
    }))
    return { ...result, isEmergency: result.grant === 0 }
  }

  /** Ends the seat, whichever process took it. Returns false if the user had no such seat. */
  async release(options: CallOptions = {}): Promise<boolean> {
    const request = { op: 'seat.release', ...this.#fields } as const
    return (await this.#send(request, options, ({ seats }) => ({ wasHeld: seats.release(request) }))).wasHeld
  }

  /**
   * Sends a seat request to the cluster, and returns the answer. In emergency mode (while the cluster is down), calls
   * `locally` to answer the request in this process instead.
   */
  #send<R extends SeatRequest>(
    request: R,
    options: CallOptions,
    locally: (emergency: Emergency) => ResultOf<R['op']>,
  ): Promise<ResultOf<R['op']>> {
    checkOptions(request.op, options, CALL)
    checkEncodable(request)
    const trouble = checkCallOptions(request.op, options)
    if (trouble !== undefined) throw trouble
    const sent: RequestOf<R['op']> = request as never
    const emergency = this.#emergency
    if (emergency === undefined) return this.#caller.call<R['op']>(sent, options)
    return emergency.run(request.op, options, {
      cluster: (session, signal) => session.request<R['op']>(sent, { signal }),
      emergency: async () => locally(emergency),
    })
  }
}
