import { existsSync } from 'node:fs'
import { certificateFiles, memberFiles, writePair, writeWhole } from '@tranca/certificates'
import type { Authority, CertifiedKey, Scope } from '@tranca/certificates/authority'
import type { CertifiedMember } from '../certified-members.ts'
import { CliError, complaint } from '../errors.ts'
import { readGiven } from '../given-files.ts'

export const AUTHORITY_DAYS = 3_650
export const DAYS = 730

/** The cluster's certificate authority with its private key, as each member stores it in a secret JSON file. */
export interface KeptAuthority {
  readonly version: 1
  readonly current: CertifiedKey
  /** The new authority, during a change of authority. It signs client certificates from the start of the change. */
  readonly next?: CertifiedKey
  /** True once the members use certificates of the new authority, `next`. */
  readonly isSwitched?: boolean
  /** The private key of `next`, encrypted for each member. Only the member that began the change has these. */
  readonly offers?: readonly string[]
}

// Imports the certificate library on demand, because it is large and few commands need it.
export const authorityRoom = () => import('@tranca/certificates/authority')

/** Opens the certificate authority in a folder that `tranca cert init`, `tranca init` or `tranca join` has made. */
export async function openAuthority(folder: string): Promise<Authority> {
  const { Authority } = await authorityRoom()
  const kept = keptIn(folder)
  if (kept !== undefined) return Authority.open(kept.next ?? kept.current)
  const { cert, key } = certificateFiles(folder).authority
  if (!existsSync(cert)) throw complaint('noAuthority', { cert })
  if (!existsSync(key)) throw complaint('noAuthorityKey', { key })
  return Authority.open({ cert: readGiven(folder, cert), key: readGiven(folder, key) })
}

/** Creates the certificate authority of a new cluster, in memory only. */
export async function newKeptAuthority(
  cluster: string,
  nowMs: number,
  scope?: Scope,
): Promise<KeptAuthority> {
  const { makeAuthority } = await authorityRoom()
  return { version: 1, current: await makeAuthority(cluster, { nowMs, days: AUTHORITY_DAYS }, scope) }
}

export const permitOption = ['--permit <list>', 'option.permit'] as const

/** Splits the value of `--permit` into its hosts and networks. They are checked when the authority is created. */
export function permitOf({ permit = '' }: { readonly permit?: string | undefined }): string[] {
  return permit.split(/[\s,]+/).filter((item) => item !== '')
}

/** Throws `HostNotPermittedError` unless the authority, and during a change also the new one, permits the hosts. */
export async function mustPermit({ current, next }: KeptAuthority, hosts: readonly string[]): Promise<void> {
  const room = await authorityRoom()
  for (const pair of [current, next]) if (pair !== undefined) room.mustPermit(pair.cert, hosts)
}

/**
 * Extends the authority to further hosts, for a restore at other addresses.
 * Its keys stay the same, so the certificates of clients stay valid.
 * @returns `kept` itself if it permits the hosts already
 */
export async function widened(kept: KeptAuthority, hosts: readonly string[]): Promise<KeptAuthority> {
  const { widenAuthority } = await authorityRoom()
  const current = await widenAuthority(kept.current, hosts)
  const next = kept.next && (await widenAuthority(kept.next, hosts))
  return current === kept.current && next === kept.next ? kept : { ...kept, current, ...(next && { next }) }
}

/** Reads the authority that a member keeps in its configuration folder. Returns undefined if it keeps none. */
export function readKeptAuthority(config: string): KeptAuthority | undefined {
  return keptIn(memberFiles(config).certs)
}

/** The authority that signs the certificates of members now. */
export function signerOf({ current, isSwitched, next }: KeptAuthority): CertifiedKey {
  return isSwitched === true && next !== undefined ? next : current
}

/**
 * Writes all certificate files of a member, with private keys that are made here. The folder `config` must exist.
 * The caller gives node.key to the user that runs the node.
 *
 * @throws CertificateError before anything is written, if the authority cannot sign
 */
export async function installCertificates(
  config: string,
  wanted: { readonly authority: KeptAuthority; readonly member: CertifiedMember; readonly nowMs: number },
): Promise<void> {
  const { member, nowMs } = wanted
  const files = memberFiles(config)
  const { authority: own, kept: keptFile } = certificateFiles(files.certs)
  const kept = checked(wanted.authority, keptFile)
  const { Authority } = await authorityRoom()
  const signer = await Authority.open(signerOf(kept))
  const validity = { nowMs, days: DAYS }
  const node = await signer.issue({ kind: 'member', ...member }, validity)
  const admin = await signer.issue({ kind: 'admin', name: 'admin' }, validity)
  const trusted = `${kept.current.cert}${kept.next?.cert ?? ''}`
  writeKeptAuthority(config, kept)
  for (const file of [own.cert, files.ca]) writeWhole(file, trusted, 0o644)
  writePair(files.node, node)
  writePair(files.admin, admin)
}

export function writeKeptAuthority(config: string, kept: KeptAuthority): void {
  writeWhole(certificateFiles(memberFiles(config).certs).kept, `${JSON.stringify(kept, null, 2)}\n`, 0o600)
}

function keptIn(folder: string): KeptAuthority | undefined {
  const file = certificateFiles(folder).kept
  if (!existsSync(file)) return undefined
  const text = readGiven(folder, file)
  try {
    return checked(JSON.parse(text), file)
  } catch {
    // The parser's error is dropped, because it may quote the private key.
    throw damaged(file)
  }
}

function checked(value: unknown, file: string): KeptAuthority {
  const { current, next, version } = (value ?? {}) as Partial<KeptAuthority>
  const isPair = (pair?: CertifiedKey) => typeof pair?.cert === 'string' && typeof pair.key === 'string'
  if (version !== 1 || !isPair(current) || (next !== undefined && !isPair(next))) throw damaged(file)
  return value as KeptAuthority
}

function damaged(file: string): CliError {
  return new CliError('AUTHORITY_DAMAGED', `${file}: expected an authority of version 1`, { file })
}
