import type { Ledger } from '@tranca/ledger'
import { KeyMaterialError } from '@tranca/license-key'
import { checkPublicKey, keyIdsOf } from '@tranca/license-key/activation'
import type { VendorService } from '@tranca/license-key/activation-text'
import { newSuccessions, type Succession } from '@tranca/license-key/internal'
import { FieldError } from '@tranca/license-key/shape'
import { expect, expecting } from '@tranca/messages'
import { complaintAboutUrl } from '../config/validation-url.ts'
import { currentKeyIds, type Vendor, vendorInForce, vendorWith } from '../licenses/vendor-key.ts'
import { type Refusal, refuse } from '../parts/refusal.ts'

/** The vendor's public keys and service URLs, as this member's configuration file gives them. */
export interface Configured {
  readonly vendor: Vendor | undefined
  readonly urls: readonly string[]
}

/**
 * The vendor for one request: the URLs that the cluster calls, and the public keys with which it verifies the response.
 */
export interface VendorChoice {
  readonly ok: true
  readonly vendor: Vendor
  readonly urls: readonly string[]
  /**
   * The vendor's URL and public keys, to be stored in the ledger once the vendor has granted the activation. A failed
   * attempt stores nothing.
   */
  readonly toKeep?: VendorService
}

/**
 * Returns the URLs of the vendor's service: those in the configuration or, if it has none, the URL that the ledger
 * stored at the activation.
 */
export function urlsInForce({ urls }: Configured, ledger: Pick<Ledger, 'licenses'>): readonly string[] {
  const { identity } = ledger.licenses
  return urls.length > 0 || identity?.service === undefined ? urls : [identity.service.url]
}

export function knownVendor(configured: Configured, ledger: Ledger): VendorChoice | Refusal {
  const vendor = vendorInForce(configured.vendor, ledger)
  if (vendor === undefined) return refuse('noVendorKey')
  const urls = urlsInForce(configured, ledger)
  return urls.length === 0 ? refuse('noVendorService') : { ok: true, vendor, urls }
}

/**
 * Chooses the vendor for an activation in which an administrator supplies the service's URL and public keys.
 *
 * A person who chooses the public key can sign licenses. So the supplied keys are adopted only once, by a cluster that
 * has neither a vendor nor a license key. After that, only the configuration or a succession (a signed record that a
 * new vendor key replaces an old one) changes the keys. The URL has no effect on which licenses are valid, so a later
 * activation may supply another URL.
 *
 * @param successionsAt fetches the successions from the vendor's service. It is called only if the cluster trusts none
 *   of the supplied keys, because these may be successors of the trusted keys.
 */
export async function offeredVendor(
  configured: Configured,
  ledger: Ledger,
  offered: VendorService,
  successionsAt: (urls: readonly string[]) => Promise<readonly Succession[]>,
): Promise<VendorChoice | Refusal> {
  const { url, publicKeys } = offered
  // The refusal of an invalid URL does not quote the URL, because it may contain a password.
  if (complaintAboutUrl('url', url) !== undefined) {
    const expected = expect('vendorUrl')
    return refuse('invalid', { field: 'service.url', value: '...', ...expecting(expected) })
  }
  const named = readOffered(publicKeys)
  if (named === undefined) {
    const expected = expect('vendorKey')
    return refuse('invalid', { field: 'service.publicKeys', value: '...', ...expecting(expected) })
  }
  const known = vendorInForce(configured.vendor, ledger)
  if (known === undefined && ledger.licenses.licenseKey().body !== '') return refuse('noVendorKey')
  const vendor = known ?? named
  const trusted = currentKeyIds(vendor)
  const isNamed = (keyIds: readonly string[]) =>
    keyIdsOf(named.publicKeyPem).some((keyId) => keyIds.includes(keyId))
  const isSuccessor = async () => {
    const chain = await successionsAt(configured.urls.length > 0 ? configured.urls : [url])
    const successions = [
      ...ledger.licenses.successions,
      ...newSuccessions(ledger.licenses.successions, chain),
    ]
    return isNamed(currentKeyIds({ ...vendor, successions }))
  }
  // Refuse untrusted vendor keys before the activation request is sent. The service would use up the one-time
  // activation code for a response that this cluster cannot verify.
  if (!isNamed(trusted) && !(await isSuccessor())) {
    return refuse('keyOtherVendor', {
      field: 'service.publicKeys',
      value: named.keyId,
      expected: trusted.join(', '),
    })
  }
  if (configured.urls.length > 0) return { ok: true, vendor, urls: configured.urls }
  const kept = known === undefined ? publicKeys : (ledger.licenses.identity?.service?.publicKeys ?? [])
  return { ok: true, vendor, urls: [url], toKeep: { url, publicKeys: kept } }
}

function readOffered(publicKeys: readonly string[]): Vendor | undefined {
  try {
    return vendorWith(publicKeys.map((each) => checkPublicKey(each, 'publicKeys')))
  } catch (error) {
    if (error instanceof FieldError || error instanceof KeyMaterialError) return undefined
    throw error
  }
}
