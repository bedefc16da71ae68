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
  /** Undefined: the member does not answer, or its version does not know the question. */
  readonly certificates: ResultOf<'node.certificates'>['certificates'] | undefined
}

/** Asks each member about its certificates, as the administrator of this machine. Empty: no member answers. */
export async function survey({ client }: Context, config: string): Promise<MemberReport[]> {
  const file = join(config, 'connection.json')
  const connection = installedConnection({ TRANCA_CONNECTION: file })
  if (connection === undefined) throw complaint('noConnectionFile', { file })
  // A member that has moved may wait for a new authority to get its address into its certificate.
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

/** Then each member's certificate names `localhost`. */
function hasOnlyOwnAuthorities(config: string): boolean {
  return certificatesIn(readGiven(config, memberFiles(config).ca)).every(
    (each) => clusterOfAuthority(each) !== undefined,
  )
}
