import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { issuerOf } from '@tranca/certificates'
import { clusterOfAuthority, hostsIn } from '@tranca/certificates/internal'
import { parseAddress } from '@tranca/client/internal'
import { membersOfConfig } from '../../certified-members.ts'
import { CliError } from '../../errors.ts'
import type { KeptAuthority } from '../authority-folder.ts'
import type { MemberReport } from './survey.ts'

const HANDSHAKE_MS = 10_000

/**
 * Returns all hosts that a new authority must permit: those in the configuration, and those in the members'
 * certificates, which are issued again with the same names.
 * @param config the folder of the member's configuration
 */
export async function hostsInUse(
  config: string,
  kept: KeptAuthority,
  members: readonly MemberReport[],
): Promise<string[]> {
  const { members: listed, shared = [] } = await membersOfConfig(join(config, 'node.yml'))
  const addresses = members.flatMap(({ client, peer }) => [client, peer])
  return [
    ...listed.flatMap(({ hosts }) => hosts),
    ...shared,
    ...addresses.map((address) => parseAddress(address).host),
    ...(await hostsShown(kept, members)),
  ]
}

/** Returns the hosts in the members' certificates, except the cluster's name, which each authority handles itself. */
export async function hostsShown(kept: KeptAuthority, members: readonly MemberReport[]): Promise<string[]> {
  const cluster = clusterOfAuthority(new X509Certificate(kept.current.cert))?.toLowerCase()
  const shown = await Promise.all(members.map((member) => hostsShownBy(member, kept)))
  return shown.flat().filter((host) => host.toLowerCase() !== cluster)
}

/**
 * Returns the hosts in one member's certificate. It tries the client port first, because the peer port logs such
 * visits. The peer port is needed if the client port uses another authority.
 */
async function hostsShownBy({ client, name, peer }: MemberReport, kept: KeptAuthority): Promise<string[]> {
  const ours = `${kept.current.cert}${kept.next?.cert ?? ''}`
  for (const address of [client, peer]) {
    // TLS need not verify the certificate, because nothing is sent and its issuer is checked below.
    const socket = connect({ ...parseAddress(address), rejectUnauthorized: false })
    try {
      await once(socket, 'secureConnect', { signal: AbortSignal.timeout(HANDSHAKE_MS) })
      const certificate = socket.getPeerX509Certificate()
      if (certificate !== undefined && issuerOf(String(certificate), ours) !== undefined)
        return hostsIn(certificate)
    } catch (error) {
      throw new CliError('AUTHORITY_MEMBERS_ABSENT', `${address}: ${String(error)}`, { names: name })
    } finally {
      socket.on('error', () => undefined).destroy()
    }
  }
  return []
}
