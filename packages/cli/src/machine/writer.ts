import { join } from 'node:path'
import { writeWhole } from '@tranca/certificates'
import type { CertifiedMember } from '../certified-members.ts'
import type { Context } from '../context.ts'
import { INSTALLED, type InstalledConnection } from '../installed.ts'
import { installCertificates } from './authority-folder.ts'
import { ALARM_CA_FILE, ALARM_FILE, nodeFiles, type Secrets } from './cluster-settings.ts'
import { giveTo, makeMachineFolder, syncFolder } from './files.ts'
import { forbidFounding } from './founded.ts'
import { keepingOwner } from './keep-owner.ts'
import { certifiedHosts, type Machine } from './plan.ts'
import { allowFolders } from './service.ts'
import { closedFolder, runWindows } from './windows/service.ts'

interface Contents<T> {
  /** The folder to write to, if the files are copied to the member's machine later. */
  readonly target?: string
  /** Writes ca.crt, and the certificates and keys of member and administrator. Not called without TLS. */
  certify(member: CertifiedMember): Promise<void>
  readonly files?: Secrets['files']
  /** The addresses for the machine's connection.json. The default is those of the members in node.yml. */
  readonly addresses?: readonly string[] | undefined
  /** Creates whatever else the member needs. It runs before node.yml is written, which lets the service start. */
  prepare?(): Promise<T>
}

/** Creates this machine's configuration folder. On Windows, it restricts access before any secret is written there. */
export async function openFolder(folder: string): Promise<void> {
  makeMachineFolder(folder)
  if (process.platform === 'win32') await runWindows(closedFolder(folder))
}

/** Writes all files of a member. Each step can be repeated. node.yml comes last: the service starts only when it exists. */
export async function writeMember<T>(machine: Machine, contents: Contents<T>): Promise<T | undefined> {
  const { config, folder, self, text } = machine
  const { target = folder, addresses = config.members.map(({ client }) => client) } = contents
  if (target === folder) await openFolder(folder)
  else makeMachineFolder(target)
  if (config.tls !== undefined) {
    await contents.certify({ id: self.id, name: self.name, hosts: certifiedHosts(machine) })
    if (target === folder) giveTo(INSTALLED.user, join(folder, 'node.key'))
  }
  writeClusterFiles(target, contents.files ?? {})
  writeWhole(join(target, 'connection.json'), connectionText(addresses, config.tls && folder), 0o644)
  const prepared = await contents.prepare?.()
  syncFolder(target)
  writeWhole(join(target, 'node.yml'), text, 0o644)
  syncFolder(target)
  return prepared
}

/**
 * Writes the member of this machine, which keeps the authority.
 *
 * @param makeDirectory creates the member's data directory
 */
export async function installMachine<T extends { readonly setAside?: string | undefined }>(
  { io }: Context,
  machine: Machine,
  { authority, files }: Secrets,
  makeDirectory: () => Promise<T>,
): Promise<T> {
  const { config, folder } = machine
  const made = await writeMember(machine, {
    files,
    certify: (member) => installCertificates(folder, { authority, member, nowMs: io.now() }),
    async prepare() {
      await allowFolders(folder, config)
      const directory = await keepingOwner(config.data, makeDirectory)
      await forbidFounding(join(folder, 'node.yml'))
      return directory
    },
  })
  return made!
}

/** Writes the files that all members share. Files with unknown names are ignored. */
export function writeClusterFiles(folder: string, files: Secrets['files']): void {
  for (const [name, { isSecret }] of Object.entries(nodeFiles)) {
    if (files[name] === undefined) continue
    writeWhole(join(folder, name), files[name], isSecret ? 0o600 : 0o644)
    if (isSecret) giveTo(INSTALLED.user, join(folder, name))
  }
  for (const name of [ALARM_CA_FILE, ALARM_FILE])
    if (files[name] !== undefined) writeWhole(join(folder, name), files[name], 0o600)
}

/** Returns the text of connection.json. `folder` has the administrator's certificate, and is undefined without TLS. */
export function connectionText(addresses: readonly string[], folder: string | undefined): string {
  const tls = { ca: `${folder}/ca.crt`, cert: `${folder}/admin.crt`, key: `${folder}/admin.key` }
  const connection: InstalledConnection = { version: 1, addresses, ...(folder !== undefined && { tls }) }
  return `${JSON.stringify(connection, null, 2)}\n`
}
