import type { Facts } from '../facts.ts'
import { bad, type Finding, ok, outage, warn } from '../finding.ts'
import { okIfAllSeen } from './unknown.ts'
import { worst } from './worst.ts'

const DAY_MS = 86_400_000
const CERTIFICATE_WARN_MS = 30 * DAY_MS
const CERTIFICATE_BAD_MS = 7 * DAY_MS
/**
 * The warning period before the cluster's certificate authority expires. It is long, because replacing the authority
 * requires a new certificate on every client.
 */
const AUTHORITY_WARN_MS = 180 * DAY_MS

export function checkCertificates({ best, nowMs, patients }: Facts): Finding[] {
  const all = patients.flatMap(({ status: { name }, examination, certificates }) =>
    (examination?.certificates ?? []).map(({ use, endMs }) => ({
      values: { endMs, name, use },
      leftMs: endMs - nowMs,
      // Automatic renewal covers only the certificates that expire together with the member's peer certificate. It does
      // not cover a certificate from another authority that the member presents to clients.
      renewsItself: certificates?.renewal !== undefined && endMs === ownEndMs(examination?.certificates),
    })),
  )
  const ending = all.filter(({ leftMs }) => leftMs < CERTIFICATE_WARN_MS)
  if (ending.length > 0) {
    return ending.map(({ leftMs, renewsItself, values }) => {
      if (leftMs <= 0) return bad('certificateEnded', values)
      return (leftMs < CERTIFICATE_BAD_MS ? bad : warn)(
        renewsItself ? 'certificateNotRenewed' : 'certificateEnds',
        values,
      )
    })
  }
  const endMs = Math.min(...all.map(({ values }) => values.endMs))
  return okIfAllSeen(
    { best },
    new Set(all.map(({ values }) => values.name)).size,
    ok('certificates', { endMs }),
  )
}

function ownEndMs(
  certificates: readonly { readonly use: string; readonly endMs: number }[] = [],
): number | undefined {
  return certificates.find(({ use }) => use === 'peer')?.endMs
}

/**
 * Reports client certificates that expire soon or have expired. For each client, checks the certificates of its open
 * connections, and the certificate that it used last at any member.
 */
export function checkClientCertificates({ nowMs, patients }: Facts): Finding[] {
  const seen = patients
    .flatMap(({ certificates }) =>
      (certificates?.clients ?? [])
        // Skip the `admin` certificate at a member with automatic renewal, because the member renews that certificate
        // together with its own.
        .filter(
          ({ name, role }) => name !== 'admin' || role !== 'admin' || certificates?.renewal === undefined,
        ),
    )
    .toSorted((one, other) => one.seenMs - other.seenMs)
  const last = new Map(seen.map((client) => [`${client.role} ${client.name}`, client]))
  const inUse = new Set([...seen.filter(({ isConnected }) => isConnected), ...last.values()])
  const ending = [...inUse]
    .filter(({ endMs }) => endMs - nowMs < CERTIFICATE_WARN_MS)
    .toSorted((one, other) => one.endMs - other.endMs)
  const found = ending
    .filter(
      (client) => ending.find(({ name, role }) => name === client.name && role === client.role) === client,
    )
    .map(({ endMs, name, role }) => {
      const values = { endMs, name, role }
      if (endMs <= nowMs) return outage('clientCertificateEnded', values)
      return (endMs - nowMs < CERTIFICATE_BAD_MS ? bad : warn)('clientCertificateEnds', values)
    })
  return worst(found, 'moreClientCertificates')
}

/**
 * Reports that the cluster's certificate authority expires soon. While the authority is being replaced, the members
 * accept two, and only the later expiry is checked.
 */
export function checkAuthority({ nowMs, patients }: Facts): Finding[] {
  const ends = patients
    .flatMap(({ certificates }) => certificates?.authorities ?? [])
    .map(({ endMs }) => endMs)
  const endMs = Math.max(...ends)
  if (ends.length === 0 || endMs - nowMs >= AUTHORITY_WARN_MS) return []
  return [(endMs - nowMs < CERTIFICATE_WARN_MS ? bad : warn)('authorityEnds', { endMs })]
}
