import { X509Certificate } from 'node:crypto'
import type { Ledger } from '@tranca/ledger'
import { keyIdOf } from '@tranca/license-key'
import { keyIdsOf, pemOfPublicKey } from '@tranca/license-key/activation'
import { keyIdOfLine, type Succession, trustedKeysOf } from '@tranca/license-key/internal'
import { readPem, readSecret } from '@tranca/tool/saved-file'
import { refuseFile } from '../config/refuse-file.ts'
import type { Config } from '../config/schema.ts'
import type { HttpProxy } from '../environment/fetch.ts'
import { NodeError } from '../errors.ts'

/**
 * The public key of the vendor whose license keys this member accepts, and the id of the installation that those
 * license keys must name.
 */
export interface Vendor {
  readonly publicKeyPem: string
  /**
   * The id of the vendor's public key: the first digits of its hash. License key files name their signer by this id.
   */
  readonly keyId: string
  /**
   * The id of the installation that license keys must name. If undefined, the first license key that is installed sets
   * the id.
   */
  readonly installationId: string | undefined
  /** The HTTP proxy through which this member reaches the vendor. Undefined for a direct connection. */
  readonly proxy?: HttpProxy | undefined
  /** The changes of the vendor's signing key that the cluster has accepted. */
  readonly successions?: readonly Succession[]
}

/**
 * Reads the vendor's public key from the file that the configuration names. Returns undefined if the configuration has
 * no `license` section.
 *
 * @throws {NodeError} CONFIG_INVALID if a configured file is unusable
 */
export function readVendor(license: Config['license']): Vendor | undefined {
  if (license === undefined) return undefined
  const { vendorPublicKey: file, installationId } = license
  try {
    const publicKeyPem = readPem(file)
    return {
      publicKeyPem,
      keyId: keyIdOf(publicKeyPem),
      installationId,
      proxy: readProxy(license.validation),
    }
  } catch (cause) {
    if (cause instanceof NodeError) throw cause
    // The error message never quotes the content of the file, because the file may contain the private key by mistake.
    throw refuseFile('license.vendorPublicKey', file, cause)
  }
}

/**
 * Returns the vendor whose signatures this member trusts. That is the vendor in the configuration or, if there is none,
 * the vendor whose public keys the cluster stored at its online activation.
 */
export function vendorInForce(
  configured: Vendor | undefined,
  { licenses: { identity, successions } }: Pick<Ledger, 'licenses'>,
): Vendor | undefined {
  const kept = identity?.service?.publicKeys ?? []
  const vendor = configured ?? (kept.length === 0 ? undefined : vendorWith(kept))
  return vendor && { ...vendor, successions }
}

/** Returns the ids of the vendor's signing keys that are trusted and not retired. */
export function currentKeyIds({ publicKeyPem, successions }: Vendor): string[] {
  return trustedKeysOf(publicKeyPem, successions).current.map(keyIdOfLine)
}

/**
 * Builds a `Vendor` that trusts the given public keys, and requires no particular installation.
 *
 * @param publicKeys each key as the base64 line of its PEM file
 * @throws {KeyMaterialError} if a public key is invalid
 */
export function vendorWith(publicKeys: readonly string[]): Vendor {
  const publicKeyPem = publicKeys.map(pemOfPublicKey).join('')
  return { publicKeyPem, keyId: keyIdsOf(publicKeyPem)[0]!, installationId: undefined }
}

function readProxy(validation: NonNullable<Config['license']>['validation']): HttpProxy | undefined {
  const { proxy: url, proxyCa, proxyLoginFile } = validation ?? {}
  if (url === undefined && proxyCa === undefined) return undefined
  return {
    url,
    ca: readValidationFile('proxyCa', proxyCa, (file) => {
      const ca = readPem(file)
      // Parse the certificate only to validate it: the constructor throws if the text is not a certificate.
      new X509Certificate(ca)
      return ca
    }),
    login: readValidationFile('proxyLoginFile', proxyLoginFile, (file) => {
      const login = readSecret(file, { ownerOnly: true }).trim()
      if (!/^[^:\p{Cc}]+:\P{Cc}*$/u.test(login)) throw new Error('expected one line, user:password')
      return login
    }),
  }
}

/**
 * Reads the file that a `license.validation` setting names, and reports a failure as a configuration error. Returns
 * undefined if the setting is absent. The error messages of `read` must never quote the content of the file.
 */
function readValidationFile(
  field: string,
  file: string | undefined,
  read: (file: string) => string,
): string | undefined {
  if (file === undefined) return undefined
  try {
    return read(file)
  } catch (cause) {
    throw refuseFile(`license.validation.${field}`, file, cause)
  }
}
