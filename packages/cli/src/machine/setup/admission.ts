import { join } from 'node:path'
import { parseAddress } from '@tranca/client/internal'
import type { Context } from '../../context.ts'
import { CliError } from '../../errors.ts'
import { explain } from '../../explain.ts'
import { addressOf, PORTS } from '../configuration.ts'
import { invite } from '../join/invite.ts'
import { connectedTo } from '../service.ts'
import { mayTakePlace, type Report } from './decision.ts'
import { type Admission, askReport } from './exchange.ts'
import type { SetupStore } from './store.ts'

/**
 * Gives a join token to a machine that has proved the set-up secret.
 * The cluster must list its member, and the machine must answer at that member's address.
 */
export async function admit(
  context: Context,
  store: SetupStore,
  { machine, name }: Pick<Report, 'machine' | 'name'>,
): Promise<Admission> {
  const { folder } = store
  const { loadConfig } = await import('@tranca/node')
  try {
    const connected = connectedTo(context, folder, loadConfig(join(folder, 'node.yml')))
    const member = (await connected.ask({ op: 'member.list' })).members.find((each) => each.name === name)
    if (member === undefined) throw new CliError('setupNotListed', 'no such member', { name })
    const { host } = parseAddress(member.peer)
    if (!mayTakePlace(machine, await askReport(store.read('identity')!.key, { host, name })))
      throw new CliError('setupElsewhere', 'not at its address', {
        name,
        address: addressOf(host, PORTS.join),
      })
    const [invited] = await invite(context, folder, [{ name }])
    return { token: invited!.token }
  } catch (error) {
    const { code, detail, text } = explain(error, context.texts)
    return { refused: code, message: text, detail }
  }
}
