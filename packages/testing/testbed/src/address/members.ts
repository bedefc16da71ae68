import { plain, Rig, type RigOptions } from '../rig.ts'
import type { DrillContext } from '../runner.ts'
import type { Lab } from './lab.ts'

/** Starts three members on the hosts of a lab, and returns them with the ports that all of them have. */
export async function openMembers(
  lab: Lab,
  { directory, signal, defer }: Pick<DrillContext, 'directory' | 'signal' | 'defer'>,
  options: RigOptions,
) {
  const rig = await Rig.open(directory, signal, { ...plain, ...lab.members, ...options })
  defer(() => rig.close())
  const portOf = (address: string): string => address.split(':').at(-1)!
  const { client, admin } = rig.members.members[0]!
  return { rig, ports: { client: portOf(client), admin: portOf(admin) } }
}
