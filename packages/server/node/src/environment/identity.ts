import { type Role, roles } from '@tranca/protocol'

/** The identity that a Tranca certificate states: a member of a cluster, or a client of a cluster with its role. */
export type Identity =
  | { readonly kind: 'member'; readonly cluster: string; readonly id: number; readonly serial: string }
  | {
      readonly kind: 'client'
      readonly cluster: string
      readonly role: Role
      readonly name: string
      readonly serial: string
    }

/** The facts that administrators need about a certificate that a client has presented. */
export interface ShownCertificate {
  readonly endMs: number
  /**
   * The fingerprint of the trusted authority that signed the certificate. It is empty if an intermediate authority
   * signed it.
   */
  readonly authority: string
  /** The id of the certificate's public key. It stays the same when the certificate is renewed. */
  readonly keyId?: string | undefined
}

/** The reason why a client's TLS certificate was refused. */
export interface CertificateRefusal {
  readonly reason: 'certificateEnded' | 'certificateNotYetValid' | 'unknownAuthority'
  /** The client name that the refused certificate claims, or undefined if it is not a Tranca client certificate. */
  readonly name: string | undefined
}

const NAME = '[A-Za-z0-9][A-Za-z0-9._-]{0,63}'
const SHAPE = new RegExp(`^URI:tranca://(${NAME})/(member|${roles.join('|')})/(${NAME})$`)
const SCHEME = 'URI:tranca://'

/**
 * Reads the identity from a certificate's single subject alternative name of one of these forms:
 *
 * - `tranca://CLUSTER/member/ID` for a member, with its numeric id
 * - `tranca://CLUSTER/{monitor|client|admin}/NAME` for a client, with its role
 *
 * The issuer is not checked. The caller must already have verified that the certificate is trusted.
 *
 * @param subjectAltName the names as Node formats them: `DNS:n1, URI:tranca://erp/member/1`
 * @returns undefined if the certificate has no `tranca://` name, more than one, or a malformed one
 */
export function identityOf(certificate: {
  readonly subjectAltName: string | undefined
  readonly serialNumber: string
}): Identity | undefined {
  const { subjectAltName: names = '', serialNumber } = certificate
  // Reject a list of alternative names that contains quotes. Node quotes a value that could be mistaken for several
  // names, and a valid `tranca://` name never needs quoting.
  if (names.includes('"')) return undefined
  const ours = names.split(', ').filter((name) => name.startsWith(SCHEME))
  const [, cluster, kind, name] = (ours.length === 1 && SHAPE.exec(ours[0]!)) || []
  if (cluster === undefined || kind === undefined || name === undefined) return undefined
  const serial = plainSerial(serialNumber)
  if (kind !== 'member') return { kind: 'client', cluster, role: kind as Role, name, serial }
  return /^[1-9]\d{0,4}$/.test(name) ? { kind, cluster, id: Number(name), serial } : undefined
}

/** Normalizes a certificate's serial number to lowercase hexadecimal, without colons and leading zeros. */
export function plainSerial(text: string): string {
  return text.toLowerCase().replaceAll(':', '').replace(/^0+/, '')
}
