import { readFileSync } from 'node:fs'
import { DevCertificates, type DevCluster } from '@tranca/dev-cluster'

/** The files of one end of a connection with mutual TLS. Other processes get the names. */
export interface TlsFiles {
  readonly ca: string
  readonly cert: string
  readonly key: string
}

/** The contents, as the client library and Node take them. */
export type TlsContents = Readonly<Record<keyof TlsFiles, string>>

export function readTls(files: TlsFiles | undefined): TlsContents | undefined {
  if (files === undefined) return undefined
  const read = (file: string): string => readFileSync(file, 'utf8')
  return { ca: read(files.ca), cert: read(files.cert), key: read(files.key) }
}

/** Those of the cluster's administrator; undefined: it has no TLS. */
export function adminTls({ tls }: Pick<DevCluster, 'tls'>): TlsFiles | undefined {
  return tls && { ca: tls.ca, ...tls.admin }
}

/** One certificate for loopback and these hosts, of the same kind as a member's. Servers and clients of a peer all show it. */
export async function makePeerTls(directory: string, hosts: readonly string[] = []): Promise<TlsFiles> {
  const certificates = await DevCertificates.open(directory, 'peer')
  const address = '127.0.0.1:1'
  const member = { id: 1, name: 'peer', client: address, peer: address, admin: address, added: false }
  await certificates.issueMember(member, hosts)
  return certificates.filesOf(member)
}

/** The variables `PREFIX_CA`, `PREFIX_CERT` and `PREFIX_KEY`. */
export function tlsToEnv(prefix: string, files: TlsFiles | undefined): Record<string, string> {
  if (files === undefined) return {}
  return { [`${prefix}_CA`]: files.ca, [`${prefix}_CERT`]: files.cert, [`${prefix}_KEY`]: files.key }
}

/** Undefined unless all three variables are set. */
export function tlsFromEnv(prefix: string): TlsFiles | undefined {
  const [ca, cert, key] = ['CA', 'CERT', 'KEY'].map((name) => process.env[`${prefix}_${name}`])
  return ca && cert && key ? { ca, cert, key } : undefined
}
