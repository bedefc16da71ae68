import { Ending } from '../holding/ending.ts'
import { Held } from '../holding/held.ts'
import type { Holding } from '../holding/holding.ts'
import { holdingsOf } from '../holding/holdings.ts'
import { CALL, checkOptions } from '../known-options.ts'
import type { RequestOf, ResultOf } from '../operations.ts'
import { releaseAtEnd } from '../runtime/disposal.ts'
import type { Caller, CallOptions } from '../session/caller.ts'

/** The thing that a license is requested for: a feature (by name), a product (by number), or a module of the ERP. */
export type Wanted = string | number | { readonly module: number }

/**
 * The fields that identify the consumer of a license. The product's entry in the license key defines which of these
 * fields distinguish one consumer from another.
 */
export interface LicenseFor {
  readonly user?: string
  /**
   * The consumer's business group. If the license key defines modules, the group normally comes from the key instead of
   * this field.
   */
  readonly group?: string
  readonly company?: string
  readonly host?: string
}

export interface LicenseOptions extends CallOptions, LicenseFor {
  /**
   * The number of license units to take in one step. For products that are licensed per core, pass the number of cores
   * of the host. Default: 1.
   */
  readonly units?: number
  /**
   * `use` takes a license unit. `query` only asks whether a unit is available: the request is recorded, but takes no
   * unit and never waits. Default: `use`.
   */
  readonly mode?: 'use' | 'query'
  /**
   * How long to wait in the queue for a license unit, at most 24 h. With -1, the call waits until a unit is granted or
   * `signal` fires. Default: 0, which does not wait, so that a refused user learns immediately who has the units.
   */
  readonly waitMs?: number
  /**
   * The priority of the request in the queue for license units. A larger value is served first, and equal values are
   * served in order of arrival. Default: 0.
   */
  readonly priority?: number
  /** How long the license unit stays reserved for the same consumer after it is released. */
  readonly lingerMs?: number
  /**
   * The idle timeout of the license. If the license is not renewed within this time, the cluster takes the unit back:
   * see {@link Grant.renew}.
   */
  readonly idleMs?: number
  readonly about?: LicenseAbout
  /**
   * True if the license unit is for a request to a service, and not for a person. Such a unit is never shared with
   * another check-out, and is never a unit assigned to a named user.
   */
  readonly isRequest?: boolean
  /**
   * The IP address of `host`, to which license rules for hosts and networks are applied. Used only with `isRequest`.
   */
  readonly hostAddress?: string
}

/**
 * Descriptive information about a license check-out, such as the user's full name. It is shown in lists of grants, and
 * does not affect how units are counted.
 */
export type LicenseAbout = NonNullable<RequestOf<'license.checkout'>['about']>

export function checkoutOf(
  owner: string,
  wanted: Wanted,
  options: LicenseOptions,
): RequestOf<'license.checkout'> {
  const { user = '', group = '', company = '', host = '', lingerMs, idleMs, about } = options
  const { isRequest, hostAddress } = options
  const module = typeof wanted === 'object' ? wanted.module : undefined
  return {
    op: 'license.checkout',
    owner,
    feature: typeof wanted === 'string' ? wanted : '',
    product: typeof wanted === 'number' ? wanted : 0,
    user,
    group,
    company,
    host,
    units: options.units ?? 1,
    mode: options.mode ?? 'use',
    waitMs: options.waitMs ?? 0,
    priority: options.priority ?? 0,
    ...(lingerMs === undefined ? {} : { lingerMs }),
    ...(idleMs === undefined ? {} : { idleMs }),
    ...(module === undefined ? {} : { module }),
    ...(about === undefined ? {} : { about }),
    ...(isRequest === undefined ? {} : { isRequest }),
    ...(hostAddress === undefined ? {} : { hostAddress }),
  }
}

export type GrantStatus = ResultOf<'license.checkout'>['status']
/**
 * The state of a license unit after its release: free (`released`), still used by other grants (`shared`), in a queue
 * for reuse by any consumer (`resting`), or still reserved for the same consumer (`lingering`).
 */
export type Returned = ResultOf<'license.checkin'>['status']

/** The base class of `Grant` and `Lease`, which both hold license units. */
class HeldUnits extends Held {
  readonly owner: string
  /** The id of this grant in the cluster, as the operation `license.grants` lists it. */
  readonly grant: number
  /**
   * The number of the product whose units were granted. If a feature was requested, this is the product that the
   * cluster chose from the feature's list.
   */
  readonly product: number
  /** The number of license units that the consumer uses after this grant. For a lease, the number of leased units. */
  readonly units: number
  readonly token: number
  readonly #caller: Caller
  readonly #holding: Holding
  readonly #ending = new Ending<Returned>()

  constructor(
    caller: Caller,
    owner: string,
    product: number,
    result: Pick<HeldUnits, 'grant' | 'units' | 'token'>,
  ) {
    const { grant, units, token } = result
    const holding = holdingsOf(caller).add({ kind: 'license', owner, keys: [grant] })
    super(holding)
    this.#holding = holding
    this.#caller = caller
    this.owner = owner
    this.product = product
    this.grant = grant
    this.units = units
    this.token = token
  }

  /**
   * Releases the license, and resolves with the state of the unit afterwards. A second call waits for the response to
   * the first call, and releases nothing more. The options limit only the wait: the release itself continues.
   *
   * @throws RefusedError `unknownGrant` if an administrator or a timeout has already ended the grant, SessionLostError
   */
  async release(options: CallOptions = {}): Promise<Returned> {
    checkOptions('license.checkin', options, CALL)
    this.#holding.giveBack()
    const released = this.#ending.once(() =>
      this.#caller.call(
        { op: 'license.checkin', owner: this.owner, grant: this.grant },
        {},
        (result) => result.status,
      ),
    )
    return this.#caller.within(released, 'license.checkin', options)
  }

  /**
   * Releases the license without waiting for the cluster's response, for example after a web-service request has been
   * answered. The release survives broken connections and changes of leader. At the latest, the end of the session
   * frees the unit. If the cluster refuses the release, the session emits `unreturned`. You may still call
   * {@link release} to wait for the result.
   */
  releaseSoon(): void {
    if (this.#ending.isSent) return
    this.#holding.giveBack()
    const request = { op: 'license.checkin', owner: this.owner, grant: this.grant } as const
    const returned = this.#ending.once(() => this.#caller.giveBack(request).then(({ status }) => status))
    returned.catch(() => undefined)
  }

  /** Reports to the cluster that the license is still in use, which restarts its idle timeout (`idleMs`). */
  async renew(options: CallOptions = {}): Promise<void> {
    checkOptions('license.renew', options, CALL)
    return this.#caller.call(
      { op: 'license.renew', owner: this.owner, grant: this.grant },
      options,
      () => undefined,
    )
  }

  /** Calls {@link release} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await releaseAtEnd(() => this.release(), this.#ending)
  }
}

/**
 * A license that an owner holds. The license ends when its owner is released or its session ends, and it survives a
 * failover. If the cluster ends only this license, its `signal` fires with a reason whose code is `unknownGrant`.
 */
export class Grant extends HeldUnits {
  /**
   * How the license was granted. `inUse`: the grant uses a license unit. `waived`: the grant shares a unit that the
   * consumer already has. `query`: the request only asked, and took no unit.
   */
  readonly status: GrantStatus
  /**
   * The serial number of the license unit, which is displayed as L1, L2 and so on. A reused or shared unit keeps its
   * number.
   */
  readonly unit: number

  constructor(caller: Caller, owner: string, result: ResultOf<'license.checkout'>) {
    super(caller, owner, result.product, result)
    this.status = result.status
    this.unit = result.unit
  }

  /**
   * True if the license was granted in emergency mode (without the cluster), and the cluster has not taken it over yet.
   * Until then, `grant`, `unit` and `token` are 0.
   */
  get isEmergency(): boolean {
    return this.grant === 0 && this.status === 'inUse'
  }
}

/**
 * The usage of a lease on license units: how many units are handed out (`taken`), and how many the lease has in total
 * (`units`).
 */
export interface LeaseUse {
  readonly taken: number
  readonly units: number
}

/**
 * A lease on several license units of one product. The owner of the lease hands the units out itself. An example is the
 * master server of DBAccess, the ERP's database gateway.
 */
export class Lease extends HeldUnits {
  readonly #caller: Caller

  constructor(caller: Caller, owner: string, product: number, result: ResultOf<'license.lease'>) {
    super(caller, owner, product, result)
    this.#caller = caller
  }

  /**
   * Hands one license unit of the lease to a holder. A holder that already has a unit gets no second one. The call can
   * be aborted only before its request is sent. To make sure that a holder has no unit, call {@link give}.
   *
   * @throws RefusedError `exhausted` when all units of the lease are handed out
   */
  async take(holder: string, options: CallOptions = {}): Promise<LeaseUse> {
    checkOptions('license.leaseTake', options, CALL)
    return this.#caller.call(
      { op: 'license.leaseTake', owner: this.owner, grant: this.grant, holder },
      options,
      useOf,
    )
  }

  /** Takes the license unit back from a holder, so that the unit is free within the lease again. */
  async give(holder: string, options: CallOptions = {}): Promise<LeaseUse> {
    checkOptions('license.leaseGive', options, CALL)
    return this.#caller.call(
      { op: 'license.leaseGive', owner: this.owner, grant: this.grant, holder },
      options,
      useOf,
    )
  }
}

function useOf({ taken, units }: ResultOf<'license.leaseTake'>): LeaseUse {
  return { taken, units }
}
