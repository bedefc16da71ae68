import { X509Certificate } from 'node:crypto'
import { expect, expecting } from '@tranca/messages'
import { type Address, isLoopback, parseAddress, type RequestOf } from '@tranca/protocol'
import { formatAddress } from '@tranca/protocol/internal'

export interface Endpoint extends Address {
  readonly isTls: boolean
  /**
   * How the syslog server finds the end of a message: by a newline (`lines`) or by a length prefix (`octets`). If
   * absent, the usual framing for the format and the transport is used.
   */
  readonly framing?: 'lines' | 'octets'
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g

/**
 * Parses the URL of a syslog server: `tls://HOST:PORT` or `tcp://HOST:PORT`, optionally with `?framing=`. The ports
 * default to those of syslog. Returns undefined for any other text.
 */
export function endpointOf(url: string): Endpoint | undefined {
  const [, scheme, address = '', framing] =
    /^(tls|tcp):\/\/([^?]*)(?:\?framing=(lines|octets))?$/.exec(url) ?? []
  try {
    return {
      ...parseAddress(address, { defaultPort: scheme === 'tls' ? 6_514 : 514 }),
      isTls: scheme === 'tls',
      ...((framing === 'lines' || framing === 'octets') && { framing }),
    }
  } catch {
    return undefined
  }
}

/**
 * Validates the syslog URL and the certificate authority in a request to export the audit trail. Returns the detail for
 * an `invalid` refusal, or undefined if both are acceptable.
 */
export function faultOfTarget({ target, ca, insecure }: RequestOf<'history.export'>): object | undefined {
  if (target === '') return undefined
  const endpoint = endpointOf(target)
  if (endpoint === undefined) {
    const value = target.replace(/\/\/.*@/, '//...@')
    return { field: 'target', value, ...expecting(expect('historyTarget')) }
  }
  if (!endpoint.isTls && !insecure && !isLoopback(formatAddress(endpoint))) {
    return { field: 'target', value: target, ...expecting(expect('historyPlain')) }
  }
  if (ca === '' || (endpoint.isTls && areCertificates(ca))) return undefined
  return { field: 'ca', value: `${ca.length} characters`, ...expecting(expect('historyCa')) }
}

function areCertificates(pem: string): boolean {
  try {
    const certificates = (pem.match(CERTIFICATE) ?? []).map((one) => new X509Certificate(one))
    return certificates.length > 0 && !pem.includes('PRIVATE KEY')
  } catch {
    return false
  }
}
