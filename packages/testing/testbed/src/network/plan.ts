/** Names of namespaces and interfaces begin with this and the number of the process that made them. */
export const PREFIX = 'tranca'

/** A hardware address, administered locally, that no host has. */
export const NOBODY = '02:74:72:00:00:ff'

export function hardwareAddressOf(host: number): string {
  return `02:74:72:00:00:${host.toString(16).padStart(2, '0')}`
}

/** The member in a third place, and the delay of its packets in each direction. */
export const distantMember = { name: 'n3', delayMs: 15 } as const

const SUBNETS = 512

/** Of 198.18.0.0/15, which RFC 2544 sets aside for tests of networks. */
export function addressOf(subnet: number, host: number): string {
  return `198.${18 + (subnet >> 8)}.${subnet & 255}.${host}`
}

/** The same host in a local network of IPv6 (RFC 4193). */
export function addressV6Of(subnet: number, host: number): string {
  return `fd74:7261:6e63:${(subnet + 1).toString(16)}::${host.toString(16)}`
}

export function subnetsToTry(id: number): number[] {
  return Array.from({ length: SUBNETS }, (_, step) => (id + step) % SUBNETS)
}

/** Number of the process that made a namespace of ours, `undefined` for somebody else's. */
export function makerOf(namespace: string): number | undefined {
  const found = new RegExp(`^${PREFIX}(\\d+)-`).exec(namespace)
  return found === null ? undefined : Number(found[1])
}

/**
 * Rules of nftables for a host that loses so many percent of the packets from others. It drops them where they arrive: a
 * sender would notice what its own machine drops, and send it again at once.
 */
export function lossRules(from: readonly string[], percent: number): string {
  const rule = `ip saddr { ${from.join(', ')} } numgen random mod 100 < ${percent} drop`
  const chain = `chain in { type filter hook input priority 0; ${rule}\n }`
  // Declared first, so that there is something to delete.
  return `table inet loss; delete table inet loss; table inet loss { ${chain}\n }`
}
