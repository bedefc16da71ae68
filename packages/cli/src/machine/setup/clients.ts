import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { dirname, join, parse } from 'node:path'
import { certificateFiles, memberFiles } from '@tranca/certificates'
import { shellWord } from '@tranca/tool/sentences'
import type { Context } from '../../context.ts'
import { record } from '../../credentials.ts'
import { mustBeNew } from '../../given-files.ts'
import {
  type ClientFolder,
  clientCommand,
  credentialOf,
  knownClients,
  writeClient,
} from '../client-folders.ts'
import type { ClusterFacts } from '../comparisons.ts'

const LOCK = 'tranca init --config'
const LOCK_WAIT_MS = 60_000

/**
 * Writes a folder for each client whose name the cluster does not know. A revoked client is known, so it gets none.
 *
 * @param connected a context that reaches the cluster as its administrator
 * @returns whether this member has written a folder
 */
export async function addClients(
  connected: Context,
  folder: string,
  wanted: readonly ClientFolder[],
  before: ClusterFacts['clients'],
): Promise<boolean> {
  const missingIn = (known: ClusterFacts['clients']) =>
    wanted.filter(({ name }) => !known.some((client) => client.name === name))
  if (missingIn(before).length === 0) return false
  return connected.withSession(async (session) => {
    // All members may run this code at once, and the lock lets only one of them issue the certificates. Closing the
    // session frees the lock.
    // A re-entrant lock without hints is also granted at feature level 9, so this works while members are being upgraded.
    await session.owner(connected.owner).lock(LOCK, { waitMs: LOCK_WAIT_MS, reentrant: true, within: null })
    const missing = missingIn(await connected.withAdmin(knownClients))
    for (const client of missing) {
      const kept = certificateFiles(memberFiles(folder).certs).client(client.name)
      // Never overwrite an existing private key. A client that the cluster does not know may still have one, because
      // `tranca cert client` may have written it while the cluster was unreachable.
      mustBeNew([kept.key, ...(existsSync(kept.cert) ? [] : [join(client.folder, `${client.name}.key`)])])
      mkdirSync(dirname(client.folder), { recursive: true, mode: 0o700 })
      await writeClient(connected, folder, client)
      await record(connected, (await credentialOf(client)).credential)
      connected.out.say('say.initClient', { ...client })
    }
    return missing.length > 0
  })
}

/**
 * Warns of clients in the options that are revoked, and of clients that this member once added and that the options no
 * longer list.
 */
export function warnOfClients(
  { out }: Context,
  folder: string,
  wanted: readonly ClientFolder[],
  known: ClusterFacts['clients'],
): void {
  const keptOf = certificateFiles(memberFiles(folder).certs).client
  const keptFolder = dirname(keptOf('any').cert)
  // Find the clients that `tranca init --config` has added. For those, `keptFolder` has a certificate but no private
  // key. For a client from `tranca cert client`, the folder has both files.
  const added = (existsSync(keptFolder) ? readdirSync(keptFolder) : [])
    .map((file) => parse(file).name)
    .filter((name) => !existsSync(keptOf(name).key))
  for (const { credentials, name, revocation } of known) {
    const isValid = credentials.some(({ state }) => state === 'valid')
    const isWanted = wanted.some((client) => client.name === name)
    if (isWanted && !isValid && revocation !== undefined)
      out.warn('setup.clientRevoked', { name, command: `${clientCommand(folder, name)} --force` })
    if (!isWanted && isValid && added.includes(name))
      out.warn('setup.clientStays', { name, command: `tranca cert revoke ${shellWord(name)}` })
  }
}
