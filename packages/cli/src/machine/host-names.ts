import dns from 'node:dns/promises'
import { isIP, isIPv6 } from 'node:net'
import { hostname, networkInterfaces } from 'node:os'
import { isLoopback } from '@tranca/protocol'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { addressOf, type MemberLocation, PORTS } from './configuration.ts'
import { type Interfaces, isOwn } from './network.ts'

// Debian's installer writes the machine's name into /etc/hosts as 127.0.1.1. A member that listened at that name would be
// reached by nobody, so it listens at all addresses. The name stays in node.yml and in the certificate.

/** Returns true if a host is a DNS name other than `localhost`, and not an IP address. */
export function isName(host: string): boolean {
  return isIP(host) === 0 && !/(^|\.)localhost$/i.test(host)
}

/** Returns true if the host leads to a loopback address, or to another address of this machine. */
export async function isThisMachine(host: string): Promise<boolean> {
  const interfaces = networkInterfaces()
  return (await addressesOf(host)).some((address) => isLocal(address) || isOwn(interfaces, address))
}

/** Finds out which of the members this machine is, from its IP addresses and from what their names resolve to here. */
export async function findOwn(
  context: Context,
  places: readonly MemberLocation[],
): Promise<MemberLocation | undefined> {
  const interfaces = networkInterfaces()
  const plain = places.find(({ host }) => isOwn(interfaces, host))
  if (plain !== undefined) return plain
  const all = await resolved(places.filter(({ host }) => isIP(host) === 0))
  const own =
    all.find(({ addresses }) => addresses.some((each) => !isLocal(each) && isOwn(interfaces, each))) ??
    all.find(({ addresses }) => addresses.some(isLocal))
  if (own !== undefined) return own.place
  for (const { addresses, place } of all) {
    if (addresses.length === 0) context.out.warn('say.nameUnknown', { ...place })
    else context.out.warn('say.nameIs', { ...place, addresses: addresses.join(', ') })
  }
  return undefined
}

/**
 * Finds this machine among the members in an unattended set-up. Its addresses and host name must fit exactly one.
 * @throws CliError `USAGE` that lists the members that fit each of them
 */
export async function onlyOwn<T extends MemberLocation>(
  { texts }: Pick<Context, 'texts'>,
  places: readonly T[],
  machine: { name: string; interfaces: Interfaces } = { name: hostname(), interfaces: networkInterfaces() },
): Promise<T> {
  const all = await resolved(places)
  const byAddress = places.filter((_, at) =>
    all[at]!.addresses.some((each) => isOwn(machine.interfaces, each)),
  )
  const label = (name: string) => name.toLowerCase().split('.')[0]
  const byName = places.filter(({ host, name }) =>
    [name, ...(isName(host) ? [host] : [])].map(label).includes(label(machine.name)),
  )
  const signs = [byAddress, byName].filter((found) => found.length > 0)
  const [own, second] = signs[0]?.filter((place) => signs.at(-1)!.includes(place)) ?? []
  if (own !== undefined && second === undefined) return own
  const names = (found: readonly MemberLocation[]) => found.map(({ name }) => name).join(', ') || '-'
  const members = all
    .map(({ addresses, place }) => `${place.name} (${addresses.join(', ') || `${place.host}: ENOTFOUND`})`)
    .join(', ')
  const values = {
    host: machine.name,
    byAddress: names(byAddress),
    byName: names(byName),
    members,
    count: places.length,
  }
  throw usage(texts.get(signs.length === 0 ? 'setup.noMatch' : 'setup.ambiguous', values))
}

/**
 * Returns a wildcard address at which this machine's member must listen, if its host name resolves to loopback here.
 * It also warns of other members' names that do not resolve, but those machines may not exist yet.
 */
export async function anyHostHere(
  { out, texts }: Context,
  self: MemberLocation,
  places: readonly MemberLocation[],
): Promise<string | undefined> {
  const all = await resolved(places)
  const own = all.find(({ place }) => place.id === self.id)!
  if (own.addresses.length === 0) throw usage(texts.get('say.nameUnknown', { ...self }))
  const isHere = ({ addresses: [first] }: Resolved) => first !== undefined && isLocal(first)
  // If all members resolve to loopback, the cluster is a trial on one machine, and needs no wildcard address.
  if (all.length > 1 && all.every(isHere)) return undefined
  for (const other of all.filter((each) => each !== own && isName(each.place.host))) {
    if (other.addresses.length === 0) out.warn('say.nameUnknown', { ...other.place })
    else if (isHere(other)) out.warn('say.nameLoopback', { ...other.place, address: other.addresses[0] })
  }
  if (!isName(self.host) || !isHere(own)) return undefined
  out.say('say.listensEverywhere', { ...self, address: own.addresses[0] })
  return anyHostFor(all.flatMap(({ addresses }) => addresses))
}

/** Returns a wildcard address for another machine's member that is given by name, which may be loopback there. */
export async function anyHostThere(place: MemberLocation): Promise<string | undefined> {
  return isName(place.host) ? anyHostFor(await addressesOf(place.host)) : undefined
}

interface Resolved {
  readonly place: MemberLocation
  /** The IP addresses of the member's host. The list is empty if the name does not resolve. */
  readonly addresses: readonly string[]
}

function resolved(places: readonly MemberLocation[]): Promise<Resolved[]> {
  return Promise.all(places.map(async (place) => ({ place, addresses: await addressesOf(place.host) })))
}

async function addressesOf(host: string): Promise<string[]> {
  if (isIP(host) > 0) return [host]
  const found = await dns.lookup(host, { all: true }).catch(() => [])
  return found.map(({ address }) => address)
}

function isLocal(address: string): boolean {
  return isLoopback(addressOf(address, PORTS.client))
}

/** Returns the wildcard address `::` if a member uses IPv6, and otherwise `0.0.0.0`, which every machine has. */
function anyHostFor(addresses: readonly string[]): string {
  return addresses.some((each) => isIPv6(each) && !isLocal(each)) ? '::' : '0.0.0.0'
}
