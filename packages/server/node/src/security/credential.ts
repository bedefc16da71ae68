import { createHash, type X509Certificate } from 'node:crypto'

/**
 * A client's certificate or token, in the form in which the cluster's list of credentials identifies it. See the
 * operation `credential.record` of the protocol.
 */
export interface Credential {
  readonly serial: string
  /**
   * The id (hash) of the certificate's public key. Empty for a token, or if the key is not known.
   */
  readonly keyId: string
  /** The expiry time of the certificate, in epoch milliseconds. It is 0 for a token, or if the time is not known. */
  readonly endMs: number
  /**
   * The fingerprint of the accepted certificate authority that signed the certificate. Absent for a token, or if an
   * intermediate authority signed the certificate.
   */
  readonly authority?: string | undefined
}

const TOKEN = 'token:'

/**
 * Returns the `Credential` that identifies an access token.
 *
 * @param sha256 the SHA-256 hash of the token, in hex
 */
export function tokenCredential(sha256: string): Credential {
  return { serial: `${TOKEN}${sha256.slice(0, 16).toLowerCase()}`, keyId: '', endMs: 0 }
}

export function isToken({ serial }: Pick<Credential, 'serial'>): boolean {
  return serial.startsWith(TOKEN)
}

export function keyIdOf({ publicKey }: X509Certificate): string {
  const key = publicKey.export({ type: 'spki', format: 'der' })
  return createHash('sha256').update(key).digest('hex').slice(0, 32)
}
