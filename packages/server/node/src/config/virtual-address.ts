import { isIP, isIPv4 } from 'node:net'
import { parseAddress } from '@tranca/protocol'
import { canonical } from '@tranca/virtual-address'
import { z } from 'zod'
import { limits } from '../limits.ts'

/**
 * The schema of a program and its arguments. The placeholders `{address}` and `{interface}` are replaced by the
 * configured virtual IP address and network interface.
 */
const command = z.array(z.string().min(1).max(1_000)).min(1).max(100)

export const virtualAddressSchema = z
  .strictObject({
    /** The virtual IP address (IPv4 or IPv6) with the prefix length of its network, such as `10.0.0.10/24`. */
    address: z.string().superRefine((text, context) => {
      const message = complaintAbout(text)
      if (message !== undefined) context.addIssue({ code: 'custom', message })
    }),
    /** The network interface that gets the virtual IP address: the one through which ERP servers reach this machine. */
    interface: z
      .string()
      .regex(/^[A-Za-z0-9_.:@-]{1,15}$/, 'expected the name of a network interface, such as eth0')
      .optional(),
    /**
     * The time after which the virtual IP address expires on a leader's machine unless a majority confirms that leader
     * again. The address expires even if the member's processes hang or have died. The default is 3 seconds; with the
     * default, the leader normally gives up the address even earlier.
     */
    lifetimeSeconds: z.int().min(2).max(30).optional(),
    /**
     * How the virtual IP address moves. With `kernel`, the member's machine adds the address to its network interface.
     * With `command`, the administrator's programs move it, for example through a cloud API.
     */
    mode: z.enum(['kernel', 'command']).default('kernel'),
    onTake: command.optional(),
    onDrop: command.optional(),
    /** The timeout after which a program that moves the virtual IP address (`onTake` or `onDrop`) is killed. */
    commandSeconds: z.int().min(1).max(900).default(20),
  })
  .superRefine(({ mode, interface: device, onTake, onDrop }, context) => {
    const complain = (field: string, message: string) =>
      context.addIssue({ code: 'custom', path: [field], message })
    if (mode === 'kernel' && device === undefined)
      complain('interface', 'expected the interface, such as eth0')
    if (mode === 'kernel' && (onTake ?? onDrop))
      complain('mode', "expected 'command', because onTake or onDrop is configured")
    if (mode === 'command' && onTake === undefined)
      complain('onTake', 'expected the program that takes the address')
  })

export type VirtualAddressConfig = z.infer<typeof virtualAddressSchema>

/**
 * Splits the settings of the virtual IP address into the normalized address, the prefix length and the network
 * interface.
 */
export function addressPlace({ address, interface: device = '' }: VirtualAddressConfig) {
  const [host = '', prefix] = address.split('/')
  return { address: canonical(host), prefix: Number(prefix), interface: device }
}

/**
 * Returns how long a leader may keep the virtual IP address without confirmation by a majority. `lifetimeMs` is the
 * upper limit. `leaseMs` is an optional shorter limit, for a faster failover.
 *
 * `leaseMs` is absent if the lifetime is configured explicitly. It is also absent if the administrator's programs move
 * the address, because they may be slow and cannot detect which machine answers at the address.
 */
export function addressTimes(
  { lifetimeSeconds, mode }: VirtualAddressConfig,
  timing: { readonly electionMs: number },
): { lifetimeMs: number; leaseMs?: number } {
  if (lifetimeSeconds !== undefined) return { lifetimeMs: lifetimeSeconds * 1_000 }
  const lifetimeMs = limits.addressLifetimeMs
  const leaseMs = Math.max(
    limits.addressLeaseMsMin,
    Math.round(limits.addressLeaseElections * timing.electionMs),
  )
  return mode === 'kernel' && leaseMs < lifetimeMs ? { lifetimeMs, leaseMs } : { lifetimeMs }
}

/**
 * Returns true if a connection arrived through the virtual IP address. `local` is the connection's local `host:port`.
 */
export function isVirtual(config: VirtualAddressConfig | undefined, local: string | undefined): boolean {
  if (config === undefined || local === undefined) return false
  return canonical(parseAddress(local).host) === addressPlace(config).address
}

/**
 * Returns the wildcard address of the virtual address's IP family. A member listens on the wildcard from its start, so
 * that no socket has to be bound during a failover.
 */
export function anyAddressFor(config: VirtualAddressConfig): string {
  return isIPv4(addressPlace(config).address) ? '0.0.0.0' : '[::]'
}

function complaintAbout(text: string): string | undefined {
  const [host = '', prefix, ...rest] = text.split('/')
  const family = isIP(host)
  const form = 'expected an address with its prefix, such as 10.0.0.10/24 or fd00::10/64'
  if (family === 0 || prefix === undefined || !/^\d{1,3}$/.test(prefix) || rest.length > 0) return form
  const most = family === 4 ? 32 : 128
  return Number(prefix) < 1 || Number(prefix) > most ? `expected a prefix from 1 to ${most}` : undefined
}
