import { isIPv6 } from 'node:net'

/** An address of an interface. */
export interface InterfaceAddress {
  readonly address: string
  readonly prefix: number
  /** Seconds after which the kernel removes it; `undefined`: it stays. */
  readonly lifetimeSeconds: number | undefined
  /** Whether an earlier IPv4 address of the interface has the same subnet and prefix. That one is the primary address. */
  readonly isSecondary: boolean
}

/** An interface, as `ip -json address show` reports it. */
export interface InterfaceView {
  readonly name: string
  /** It is switched on and has a link. */
  readonly isUp: boolean
  readonly hardware: string
  readonly addresses: readonly InterfaceAddress[]
}

const FOREVER = 4_294_967_295

interface IpInterface {
  readonly ifname?: string
  readonly flags: readonly string[]
  readonly address?: string
  readonly addr_info?: readonly {
    readonly local?: string
    readonly prefixlen: number
    readonly valid_life_time: number
    readonly secondary?: boolean
  }[]
}

export function interfacesOf(table: readonly unknown[] | undefined): InterfaceView[] {
  return ((table ?? []) as readonly IpInterface[]).flatMap(({ ifname, flags, address, addr_info }) => {
    if (ifname === undefined) return []
    const addresses = (addr_info ?? []).flatMap(
      ({ local, prefixlen, valid_life_time, secondary = false }) => {
        if (local === undefined) return []
        const lifetimeSeconds = valid_life_time === FOREVER ? undefined : valid_life_time
        return [{ address: local, prefix: prefixlen, lifetimeSeconds, isSecondary: secondary }]
      },
    )
    const isUp = flags.includes('UP') && flags.includes('LOWER_UP')
    return [{ name: ifname, isUp, hardware: address ?? '', addresses }]
  })
}

/** Writes an address in one form. A socket for both families reports 10.0.0.1 as `::ffff:10.0.0.1`. */
export function canonical(address: string): string {
  const plain = address.replace(/%.*$/, '').replace(/^::ffff:(?=\d+\.)/i, '')
  return isIPv6(plain) ? new URL(`http://[${plain}]/`).hostname.slice(1, -1) : plain
}
