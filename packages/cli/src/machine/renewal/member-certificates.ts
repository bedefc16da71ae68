import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import {
  certificateFiles,
  certificatesIn,
  type FilePair,
  fingerprintOf,
  issuerOf,
  memberFiles,
} from '@tranca/certificates'
import { CliError, complaint } from '../../errors.ts'
import { readGiven, rewriteFile } from '../../given-files.ts'
import { authorityRoom, DAYS, type KeptAuthority, signerOf, writeKeptAuthority } from '../authority-folder.ts'
import { publishNotice } from './notice.ts'

export interface Update {
  /** The authorities that the member has stored now. */
  readonly kept: KeptAuthority
  /** The authorities that the member is to store. The default is `kept`. */
  readonly wanted?: KeptAuthority
  readonly nowMs: number
  /** If given, all certificates are renewed for this many days, even those that are not due. */
  readonly days?: number
}

/**
 * Brings a member's files in line with its authority, and renews its certificates if they are due. Only what differs is
 * written. The authority is written after the files that follow from it, so the next run completes an interrupted one.
 *
 * @param config the folder of the member's configuration
 * @returns the certificates that were renewed
 */
export async function updateMember(config: string, update: Update): Promise<string[]> {
  const { kept, wanted = kept } = update
  const files = memberFiles(config)
  if (issuerOf(signerOf(kept).cert, readGiven(config, files.ca)) === undefined)
    throw notAccepted(files.certs, files.ca)
  const ours = [...authoritiesOf(kept), ...authoritiesOf(wanted)]
  const renewed: string[] = []
  for (const pair of [files.node, files.admin]) {
    if (await renewPair(pair, ours.join(''), { ...update, wanted })) renewed.push(pair.cert)
  }
  for (const file of [files.ca, certificateFiles(files.certs).authority.cert]) accept(file, ours, wanted)
  if (wanted !== kept) writeKeptAuthority(config, wanted)
  publishNotice(config, wanted)
  return renewed
}

/** Returns the error for a member whose CA file `ca` does not accept the authority in `folder`. */
export function notAccepted(folder: string, ca: string): CliError {
  return new CliError('CERT_NOT_ACCEPTED', `${ca} does not accept the authority in ${folder}`, { folder, ca })
}

function authoritiesOf({ current, next }: KeptAuthority): string[] {
  return next === undefined ? [current.cert] : [current.cert, next.cert]
}

/** Writes the wanted authorities into a CA file. Other authorities that an administrator has added there stay. */
function accept(file: string, ours: readonly string[], wanted: KeptAuthority): void {
  const own = new Set(ours.map(fingerprintOf))
  const before = certificatesIn(readGiven('ca', file)).map(String)
  const after = [...authoritiesOf(wanted), ...before.filter((pem) => !own.has(fingerprintOf(pem)))]
  const listOf = (all: readonly string[]) => all.map(fingerprintOf).sort().join()
  if (listOf(before) !== listOf(after)) rewriteFile(file, after.join(''))
}

/**
 * Renews one certificate if needed, and returns true if it did.
 * A new authority also means a new private key, so a stolen old key is of no use.
 */
async function renewPair(
  pair: FilePair,
  ours: string,
  { days, nowMs, wanted }: Update & { readonly wanted: KeptAuthority },
): Promise<boolean> {
  const pem = readGiven('certificate', pair.cert)
  if (certificatesIn(pem).length === 0) throw complaint('noCertificate', { cert: pair.cert })
  const issuer = issuerOf(pem, ours)
  // Skip a certificate from another authority, which the administrator has installed and renews there.
  if (issuer === undefined) return false
  const signer = signerOf(wanted)
  const certificate = new X509Certificate(pem)
  const needsKey = issuer !== fingerprintOf(signer.cert) || !hasKey(certificate, pair.key)
  if (!needsKey && days === undefined && !isDue(certificate, signer.cert, nowMs)) return false
  const { Authority } = await authorityRoom()
  const authority = await Authority.open(signer)
  const validity = { nowMs, days: days ?? DAYS }
  if (needsKey) {
    const { cert, key } = await authority.rekey(pem, pair.cert, validity)
    rewriteFile(pair.key, key)
    rewriteFile(pair.cert, cert)
  } else rewriteFile(pair.cert, await authority.renew(pem, pair.cert, validity))
  return true
}

/** Returns true if the key file fits the certificate. It may not, after a power cut between writing the two. */
function hasKey(certificate: X509Certificate, file: string): boolean {
  const key = readFileSync(file)
  try {
    return certificate.checkPrivateKey(createPrivateKey(key))
  } catch {
    return false
  }
}

/** Returns true if a certificate has less than a third of its time left, or is dated in the future by a wrong clock. */
function isDue({ validFrom, validTo }: X509Certificate, authority: string, nowMs: number): boolean {
  const [fromMs, untilMs] = [Date.parse(validFrom), Date.parse(validTo)]
  if (nowMs < fromMs) return true
  // Renewing is pointless if the certificate already ends with its authority, which it cannot outlast.
  const canLastLonger = untilMs < Date.parse(new X509Certificate(authority).validTo)
  return canLastLonger && untilMs - nowMs < (untilMs - fromMs) / 3
}
