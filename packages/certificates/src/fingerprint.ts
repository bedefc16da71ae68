import { createHash, X509Certificate } from 'node:crypto'

/** The SHA-256 of a certificate, as 64 hex digits. Of a text with several certificates, the first one counts. */
export function fingerprintOf(certificate: string | Uint8Array | X509Certificate): string {
  const { raw } = certificate instanceof X509Certificate ? certificate : new X509Certificate(certificate)
  return createHash('sha256').update(raw).digest('hex')
}
