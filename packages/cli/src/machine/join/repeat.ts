import { join } from 'node:path'
import { fingerprintOf } from '@tranca/certificates'
import type { Config } from '@tranca/node'
import type { Context } from '../../context.ts'
import { usage } from '../../errors.ts'
import { mustBeBare } from '../checks.ts'
import { authorityOf } from '../cluster-settings.ts'
import { type Declared, ownMemberOf } from '../configuration.ts'
import type { MachineOptions } from '../options.ts'
import { mustBeAsGiven } from '../repeat.ts'
import { askEndpoint } from './client.ts'
import type { JoinToken } from './token.ts'

/**
 * Checks a `tranca join` on a machine that is a member already.
 * @throws CliError unless the token is a used or expired one of its cluster, and the options match its settings
 */
export async function repeatedJoin(
  context: Context,
  folder: string,
  token: JoinToken,
  options: MachineOptions & Declared,
): Promise<Config> {
  const { loadConfig } = await import('@tranca/node')
  const config = loadConfig(join(folder, 'node.yml'))
  const { name } = ownMemberOf(config)
  const { current, next } = authorityOf(folder) ?? {}
  if (
    current !== undefined &&
    ![current, next].some((pair) => pair && fingerprintOf(pair.cert).startsWith(token.pin))
  )
    throw usage(context.texts.get('setup.otherAuthority', { name, cluster: config.cluster }))
  // A token that is still valid cannot be the one with which this machine has joined, so it is refused.
  const offer = context.io.now() < token.endsMs && (await askEndpoint(token, 'preview').catch(() => false))
  if (offer) mustBeBare(context, folder, 'say.joinAfterRestore')
  const { data, interface: device, place, tpm, witness } = options
  const given = {
    data,
    interface: device,
    tpm,
    places: place && `${name}=${place}`,
    witness: witness ? name : undefined,
  }
  await mustBeAsGiven(
    context,
    folder,
    Object.fromEntries(Object.entries(given).filter(([, value]) => value)),
    'join',
  )
  return config
}
