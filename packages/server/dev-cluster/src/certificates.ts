import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { certificateFiles, type FilePair, writePair } from '@tranca/certificates'
import type { CertifiedKey, Subject } from '@tranca/certificates/authority'
import { parseAddress } from '@tranca/client/internal'
import type { PlannedMember } from './plan.ts'

/** Files in PEM, as `tranca` and programs take them. */
export interface DevTls {
  /** The authority's certificate. */
  readonly ca: string
  /** Certificates with the roles `admin` and `client`. */
  readonly admin: FilePair
  readonly client: FilePair
  /** The certificate of a member, by its name. A gateway that runs alone uses one, too. */
  readonly member: (name: string) => FilePair
}

const AUTHORITY_DAYS = 3_650
const DAYS = 730

// The certificate library is heavy: only a cluster with TLS carries it.
const library = () => import('@tranca/certificates/authority')

/**
 * Certificates of a development cluster. Its authority stays, so that a program that believes it goes on; all else
 * is made anew at each start and so never ends.
 */
export class DevCertificates {
  readonly tls: DevTls
  #pair: CertifiedKey
  readonly #files: ReturnType<typeof certificateFiles>

  private constructor(pair: CertifiedKey, files: ReturnType<typeof certificateFiles>) {
    this.#pair = pair
    this.#files = files
    const [admin, client] = [files.client('admin'), files.client('app')]
    this.tls = { ca: files.authority.cert, admin, client, member: files.member }
  }

  static async open(directory: string, cluster: string): Promise<DevCertificates> {
    const { makeAuthority } = await library()
    const files = certificateFiles(join(directory, 'certs'))
    const { cert, key } = files.authority
    if (!existsSync(cert) || !existsSync(key)) {
      writePair(
        files.authority,
        await makeAuthority(cluster, { nowMs: Date.now(), days: AUTHORITY_DAYS }, { hosts: [] }),
      )
    }
    const pair = { cert: readFileSync(cert, 'utf8'), key: readFileSync(key, 'utf8') }
    const made = new DevCertificates(pair, files)
    await made.#issue(made.tls.admin, { kind: 'admin', name: 'admin' })
    await made.#issue(made.tls.client, { kind: 'client', name: 'app' })
    return made
  }

  issueMember({ id, name, client, peer }: PlannedMember, moreHosts: readonly string[] = []): Promise<void> {
    const hosts = [...[client, peer].map((address) => parseAddress(address).host), ...moreHosts]
    return this.#issue(this.#files.member(name), { kind: 'member', id, name, hosts })
  }

  /** What the member's configuration says about TLS. */
  filesOf({ name }: PlannedMember): FilePair & { readonly ca: string } {
    return { ca: this.tls.ca, ...this.#files.member(name) }
  }

  async #issue(files: FilePair, subject: Subject): Promise<void> {
    const { Authority, widenAuthority } = await library()
    const pair = await widenAuthority(this.#pair, subject.kind === 'member' ? subject.hosts : [])
    if (pair !== this.#pair) writePair(this.#files.authority, pair)
    this.#pair = pair
    const authority = await Authority.open(pair)
    writePair(files, await authority.issue(subject, { nowMs: Date.now(), days: DAYS }))
  }
}
