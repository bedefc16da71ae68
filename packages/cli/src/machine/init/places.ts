import { networkInterfaces } from 'node:os'
import { checkName, membersOfList } from '../../certified-members.ts'
import type { Context } from '../../context.ts'
import { complaint } from '../../errors.ts'
import { wholeNumber } from '../../numbers.ts'
import { type Declared, declaredOf, type MemberLocation } from '../configuration.ts'
import { findOwn } from '../host-names.ts'
import { interfaceFor } from '../network.ts'
import { type InitOptions, listOf } from '../options.ts'

/** Returns the member that this machine is to become: the one that `--id` names, or else the one with its address. */
export async function ownPlace(
  context: Context,
  options: InitOptions,
  members: readonly MemberLocation[],
): Promise<MemberLocation> {
  const id = wholeNumber('--id', options.id, 1, members.length)
  const self = id === undefined ? await findOwn(context, members) : members[id - 1]
  if (self !== undefined) return self
  throw complaint('noOwnAddress', { count: members.length })
}

/** Parses `--members`, and adds to each member what `--places` and `--witness` say about it. */
export function placesOf(
  list: string,
  options: Pick<InitOptions, 'places' | 'witness'> = {},
): (MemberLocation & Declared)[] {
  const members = membersOfList(list)
  const known = (flag: string, text: string) => {
    if (members.some(({ name }) => name === text)) return text
    throw complaint('notAmong', { flag, text, allowed: members.map(({ name }) => name).join(', ') })
  }
  const places = new Map<string, string>()
  for (const item of listOf(options.places)) {
    const [name = '', ...place] = item.split('=')
    if (place.length === 0 || places.has(name)) throw complaint('notPlace', { item: JSON.stringify(item) })
    places.set(known('--places', name), checkName('--places', place.join('=')))
  }
  const witnesses = listOf(options.witness).map((name) => known('--witness', name))
  if (witnesses.length === members.length) throw complaint('onlyWitnesses')
  return members.map(({ id, name, hosts }) => ({
    id,
    name,
    host: hosts[0]!,
    ...declaredOf({ place: places.get(name), witness: witnesses.includes(name) || undefined }),
  }))
}

export function virtualAddressOf(options: InitOptions): { address: string; interface: string } | undefined {
  const { address } = options
  if (address === undefined) return undefined
  if (options.balancer !== undefined) throw complaint('onlyOne', { flags: '--address, --balancer' })
  const [host = '', prefix] = address.split('/')
  if (!/^\d+$/.test(prefix ?? '')) {
    throw complaint('noPrefix', { address: JSON.stringify(address) })
  }
  const device = options.interface ?? interfaceFor(networkInterfaces(), host)
  if (device !== undefined) return { address, interface: device }
  throw complaint('noInterface', { host })
}
