import type { Bundle, BundlePart } from '../bundle.ts'
import { RefusedError, SessionLostError } from '../errors.ts'
import { isRevocation } from '../holding/loss.ts'
import { CALL, checkOptions, LICENSE } from '../known-options.ts'
import { checkoutOf, Grant, type LicenseOptions, type Wanted } from '../licenses/license.ts'
import { type AnyRequest, checkEncodable } from '../operations.ts'
import { Owner } from '../owner.ts'
import { checkCallOptions, withNormalizedWait } from '../session/call-options.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import type { Emergency } from './emergency.ts'
import { EmergencyAwareGrant } from './emergency-aware-grant.ts'

/**
 * The owner that a `Connector` with emergency mode gives out. Its licenses stay held while the cluster is unreachable.
 */
export class EmergencyOwner extends Owner {
  readonly #caller: Caller
  readonly #emergency: Emergency

  constructor(caller: Caller, name: string, emergency: Emergency) {
    super(caller, name)
    this.#caller = caller
    this.#emergency = emergency
  }

  override async license(wanted: Wanted, options: LicenseOptions = {}): Promise<Grant> {
    checkOptions('license.checkout', options, LICENSE)
    if (options.mode === 'query') return super.license(wanted, options)
    // Validate the request even if the license is granted locally, because the same check-out is sent to the cluster
    // after the emergency.
    checkEncodable(withNormalizedWait(checkoutOf(this.name, wanted, options)))
    const trouble = checkCallOptions('license.checkout', options)
    if (trouble !== undefined) throw trouble
    const emergencyAware = await this.#emergency.license(this.name, wanted, options)
    const [product, units] = [typeof wanted === 'number' ? wanted : 0, options.units ?? 1]
    const result =
      emergencyAware.live ?? ({ grant: 0, unit: 0, token: 0, status: 'inUse', product, units } as const)
    emergencyAware.view = new Grant(callerOf(emergencyAware, this.#caller), this.name, result)
    return emergencyAware.view
  }

  /**
   * Takes a bundle (several resources in one atomic request) from the cluster. The bundle's licenses stay held through
   * an outage of the cluster, like the owner's other licenses. Its locks and semaphore permits do not.
   */
  override async bundle<const P extends readonly BundlePart[]>(
    parts: P,
    options: CallOptions = {},
  ): Promise<Bundle<P>> {
    const bundle = await super.bundle(parts, options)
    const held = bundle.held as unknown as unknown[]
    for (const [at, part] of parts.entries()) {
      if (part.op !== 'license.checkout' || part.mode === 'query') continue
      const { op: _, feature, product = 0, ...rest } = part
      const grant = held[at] as Grant
      const emergencyAware = new EmergencyAwareGrant(this.name, {
        wanted: feature || product,
        options: rest as LicenseOptions,
        grant,
      })
      emergencyAware.view = new Grant(
        callerOf(this.#emergency.keep(emergencyAware), this.#caller),
        this.name,
        grant,
      )
      held[at] = emergencyAware.view
    }
    return bundle
  }

  override async release(options: CallOptions = {}): Promise<number> {
    checkOptions('owner.release', options, CALL)
    const own = [...this.#emergency.grants].filter(({ owner }) => owner === this.name)
    // The owner's licenses that have no grant in the cluster at the moment. They are ended first, so that they are not
    // checked out again when the cluster returns. The owner's other licenses end when the release request is sent.
    const local = own.filter(({ live }) => live === undefined)
    for (const grant of local) grant.endWithOwner()
    const released = await super.release(options).catch(unlessLost)
    for (const grant of own) if (grant.isHeld) grant.endWithOwner()
    return local.length + (released ?? 0)
  }
}

/**
 * Returns a `Caller` that takes the place of the session for one license grant. It forwards `renew` and `release` to
 * the cluster's current grant for that license, if there is one.
 */
function callerOf(emergencyAware: EmergencyAwareGrant, connector: Caller): Caller {
  const lost = new AbortController()
  const onEnd = () => emergencyAware.lossReason !== undefined && lost.abort(emergencyAware.signal.reason)
  emergencyAware.signal.addEventListener('abort', onEnd)
  onEnd()
  const answer = async ({ op }: AnyRequest, options: CallOptions = {}) => {
    const { live, signal, lossReason } = emergencyAware
    // True if the program is releasing a license that it has lost because the cluster refused to grant it again after
    // an outage. The release then fails with `unknownGrant`, and not with the error of that earlier check-out.
    const wasRefused =
      op === 'license.checkin' && signal.reason instanceof RefusedError && lossReason !== 'expired'
    if (lossReason !== undefined && !isRevocation(signal.reason) && !wasRefused) throw signal.reason
    if (lossReason !== undefined || (signal.aborted && op === 'license.renew'))
      throw new RefusedError(op, 'unknownGrant', signal.reason.detail ?? {})
    const done =
      op === 'license.renew'
        ? live?.renew(options).then(() => undefined)
        : emergencyAware.release().then(() => live?.release())
    return { status: (await done?.catch(unlessLost)) ?? ('released' as const) }
  }
  return {
    namespace: connector.namespace,
    signal: lost.signal,
    within: (promise, what, options) => connector.within(promise, what, options),
    call: (request: object, options: CallOptions, finish?: unknown) =>
      answer(request as AnyRequest, options).then(finish as () => never),
    giveBack: (request) => {
      emergencyAware.live?.releaseSoon()
      return answer(request)
    },
  }
}

/**
 * Ignores a `SessionLostError`, because a lost session has already released everything. Throws any other error again.
 */
function unlessLost(error: unknown): undefined {
  if (!(error instanceof SessionLostError)) throw error
}
