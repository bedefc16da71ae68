import { createHash, X509Certificate } from 'node:crypto'

const PEM = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g

/** The SHA-256 of a certificate, as 64 hex digits. Of a text with several certificates, the first one counts. */
export function fingerprintOf(certificate: string | Uint8Array | X509Certificate): string {
  const { raw } = certificate instanceof X509Certificate ? certificate : new X509Certificate(certificate)
  return createHash('sha256').update(raw).digest('hex')
}

/** The host names and IP addresses that a certificate is for. */
export function hostsIn({ subjectAltName = '' }: X509Certificate): string[] {
  return [...subjectAltName.matchAll(/(?:^|, )(?:DNS|IP Address):([^,]+)/g)].map(([, host]) => host!)
}

/** The cluster whose own authority has this certificate; undefined for any other certificate. */
export function clusterOfAuthority({ ca, subjectAltName = '' }: X509Certificate): string | undefined {
  return ca ? /(?:^|, )URI:tranca:\/\/([^/]+)\/authority\//.exec(subjectAltName)?.[1] : undefined
}

/** Each certificate of a text, in PEM. */
export function splitCertificates(text: string): string[] {
  return (text.match(PEM) ?? []).map((pem) => `${pem}\n`)
}

/** The certificates of a text. Like TLS, this ignores what cannot be read. */
export function certificatesIn(text: string): X509Certificate[] {
  return splitCertificates(text).flatMap((pem) => {
    try {
      return [new X509Certificate(pem)]
    } catch {
      return []
    }
  })
}

/**
 * The fingerprint of the authority in `ca` that signed a certificate; undefined if none did. Dates are not checked.
 *
 * @param chain the certificate, followed by its intermediate certificates
 */
export function issuerOf(chain: string, ca: string): string | undefined {
  const authorities = certificatesIn(ca)
  const certificates = certificatesIn(chain)
  let link = certificates[0]
  // A chain has each certificate once at most.
  for (let steps = certificates.length; link !== undefined && steps > 0; steps--) {
    const signed = link
    const hasSigned = (other: X509Certificate) => signed.checkIssued(other) && signed.verify(other.publicKey)
    const authority = authorities.find((each) => each.raw.equals(signed.raw) || hasSigned(each))
    if (authority !== undefined) return fingerprintOf(authority)
    link = certificates.find(hasSigned)
  }
  return undefined
}
