import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Config } from '@tranca/node'
import type { Context } from '../../context.ts'
import { usage } from '../../errors.ts'
import type { Declared } from '../configuration.ts'
import { forbidFounding } from '../founded.ts'
import { keepingOwner } from '../keep-owner.ts'
import { startMember } from '../service.ts'
import { askEndpoint } from './client.ts'
import { declareOwn } from './declare-own.ts'
import { parseToken } from './token.ts'

/**
 * Brings back a member that was away during a restore. Its configuration stays, and its data is set aside.
 * @returns false unless the member has met the restored cluster, and so knows that its data is outdated
 */
export async function rejoin(
  context: Context,
  dir: string,
  given: string,
  declared: Declared,
): Promise<boolean> {
  const { out, texts } = context
  const folder = resolve(dir)
  const config = await outdatedMember(join(folder, 'node.yml'))
  if (config === undefined) return false
  const token = parseToken(given.replace(/\s/g, ''))
  if (token === undefined) throw usage(texts.get('say.tokenDamaged'))
  const { cluster, data, generation = 0, hardlock } = config
  const offer = await askEndpoint(token, 'preview')
  const { client, id, name, peer } = offer.members.find((member) => member.id === offer.id)!
  const isHere = config.members.every((member) => member.id !== id || member.peer === peer)
  if (id !== config.id || !isHere || (offer.generation ?? 0) > generation)
    throw usage(texts.get('say.rejoinOther', { name, peer }))
  // Redeem the token only to use it up. This machine has the cluster's secrets already.
  await askEndpoint(token, 'redeem')
  const { repairNode } = await import('@tranca/node')
  const { revokedIn } = await import('@tranca/node/internal')
  const { setAside } = await keepingOwner(data, () => repairNode(config))
  if (setAside !== undefined) {
    out.say('say.restoredAside', { setAside })
    const revoked = await revokedIn(setAside)
    if (revoked.length > 0) out.warn('say.repairRevoked', { names: revoked.join(', ') })
  }
  await forbidFounding(join(folder, 'node.yml'))
  await startMember(context, folder)
  await declareOwn(context, folder, config, declared)
  out.data({ changed: true, cluster, id, name, peer, client, folder, hardlocks: hardlock.devices }, () =>
    out.say('say.joinedCluster', { name, cluster }),
  )
  return true
}

async function outdatedMember(file: string): Promise<Config | undefined> {
  if (!existsSync(file)) return undefined
  const { loadConfig, readSource } = await import('@tranca/node')
  try {
    const config = loadConfig(file)
    return (await readSource(config.data)).supersededBy === undefined ? undefined : config
  } catch {
    // The member is running, or its files are missing or damaged. An ordinary join reports those cases.
    return undefined
  }
}
