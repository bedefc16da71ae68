import { join } from 'node:path'
import { certificatesIn, memberFiles } from '@tranca/certificates'
import { clusterOfAuthority } from '@tranca/certificates/internal'
import { openAdmin, type ResultOf, TrancaError } from '@tranca/client'
import { factsOf } from '@tranca/health'
import type { Context } from '../../context.ts'
import { complaint } from '../../errors.ts'
import { readGiven } from '../../given-files.ts'
import { installedConnection } from '../../installed.ts'
import { networkOptions } from '../../network-options.ts'

export interface MemberReport {
  readonly name: string
  readonly peer: string
  readonly client: string
  /** The member's certificates. Undefined if it does not answer, or if its version is too old to tell. */
  readonly certificates: ResultOf<'node.certificates'>['certificates'] | undefined
}

/** Asks each member about its certificates, as this machine's administrator. The list is empty if none answers. */
export async function survey({ client }: Context, config: string): Promise<MemberReport[]> {
  const file = join(config, 'connection.json')
  const connection = installedConnection({ TRANCA_CONNECTION: file })
  if (connection === undefined) throw complaint('noConnectionFile', { file })
  // Verify the name `localhost`, because a member that has moved may not have its new address in its certificate yet.
  const tls = { ...(hasOnlyOwnAuthorities(config) && { serverName: 'localhost' }), ...connection.tls }
  const admin = openAdmin(connection.addresses, { ...networkOptions(tls, {}), client })
  try {
    const reports = await admin.statusOfAll()
    const ask = async (id: number): Promise<MemberReport['certificates']> => {
      const address = reports.find((report) => report.ok && report.status.node === id)?.address
      try {
        return address === undefined
          ? undefined
          : (await admin.ask(address, 'node.certificates')).certificates
      } catch (error) {
        if (error instanceof TrancaError) return undefined
        throw error
      }
    }
    const members = factsOf(reports)?.best.members ?? []
    return await Promise.all(
      members.map(async ({ id, name, peer, client }) => ({
        name,
        peer,
        client,
        certificates: await ask(id),
      })),
    )
  } finally {
    await admin.close()
  }
}

/** Returns true if ca.crt has only Tranca's own authorities. Every member's certificate then names `localhost`. */
function hasOnlyOwnAuthorities(config: string): boolean {
  return certificatesIn(readGiven(config, memberFiles(config).ca)).every(
    (each) => clusterOfAuthority(each) !== undefined,
  )
}
