import { BlockList, createServer, isIP } from 'node:net'
import type { NetworkInterfaceInfo } from 'node:os'
import { listenerOf } from './configuration.ts'

export type Interfaces = Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>

/** Whether this machine has the address. */
export function isOwn(interfaces: Interfaces, host: string): boolean {
  return Object.values(interfaces).some((all) => all?.some(({ address }) => address === host))
}

/**
 * Returns the name of the interface whose network contains the address, such as eth0.
 * It ignores the address itself, which an earlier member may have left on an interface.
 */
export function interfaceFor(interfaces: Interfaces, address: string, wanted?: string): string | undefined {
  return Object.entries(interfaces).find(
    ([name, all]) =>
      (wanted ?? name) === name &&
      all?.some(
        (own) =>
          (!own.internal || name === wanted) &&
          own.address !== address &&
          isInNetwork(address, own.cidr ?? ''),
      ),
  )?.[0]
}

/** Returns the local network whose network or broadcast address this is, such as 10.0.0.0/24 for 10.0.0.255. */
export function networkThatReserves(interfaces: Interfaces, address: string): string | undefined {
  if (isIP(address) !== 4) return undefined
  const bytes = address.split('.').map(Number)
  const number = bytes.reduce((sum, byte) => sum * 256 + byte)
  for (const own of Object.values(interfaces).flat()) {
    if (!own?.cidr || !isInNetwork(address, own.cidr)) continue
    const prefix = Number(own.cidr.split('/')[1])
    const size = 2 ** (32 - prefix)
    const offset = number % size
    // A /31 or /32 network has no reserved addresses.
    if (size <= 2 || (offset !== 0 && offset !== size - 1)) continue
    return `${[24, 16, 8, 0].map((shift) => ((number - offset) >>> shift) & 255).join('.')}/${prefix}`
  }
  return undefined
}

/** Returns true if `host` is an IP address in a network such as `10.0.0.0/24`. Invalid input gives false. */
function isInNetwork(host: string, network: string): boolean {
  const [address = '', prefix = ''] = network.split('/')
  const version = isIP(host)
  if (version === 0 || version !== isIP(address) || !/^\d+$/.test(prefix)) return false
  const family = version === 6 ? 'ipv6' : 'ipv4'
  if (Number(prefix) > (version === 6 ? 128 : 32)) return false
  const list = new BlockList()
  list.addSubnet(address, Number(prefix), family)
  return list.check(host, family)
}

/**
 * Returns a member, other than a witness, whose host is outside the virtual address's network. If all are outside, they
 * use another network among themselves, and none is returned: each machine then checks itself when it joins.
 */
export function outsideOf<T extends { readonly host: string; readonly witness?: boolean | undefined }>(
  network: string,
  all: readonly T[],
): T | undefined {
  const members = all.filter(({ witness }) => !witness)
  if (!members.some(({ host }) => isInNetwork(host, network))) return undefined
  return members.find(
    ({ host }) => isIP(host) === isIP(network.split('/')[0]!) && !isInNetwork(host, network),
  )
}

/** Tries to listen at an address, and returns the system's error code if that fails. */
export function listenFailure(address: string): Promise<string | undefined> {
  const { host, port } = listenerOf(address)
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy())
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message))
    server.listen(port, host, () => server.close(() => resolve(undefined)))
  })
}
