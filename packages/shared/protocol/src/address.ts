import { isIPv4, isIPv6 } from 'node:net'
import { limits } from './limits.ts'

/** A network address (host and port) on which a server listens, or to which a client connects. */
export interface Address {
  readonly host: string
  readonly port: number
}

export interface AddressUse {
  /** The port for an address that names none. Without this option, the address must have a port. */
  readonly defaultPort?: number
  /**
   * True for an address to listen on. The host may then be a wildcard such as `0.0.0.0`, and the port may be 0, which
   * lets the operating system choose one.
   */
  readonly listen?: boolean
}

/**
 * Parses an address of the form `host:port`, such as `10.0.0.1:5555` or `[fd00::1]:5555`. Use this function wherever an
 * address is parsed.
 *
 * @throws RangeError if the address is invalid; the message names the address and the expected form
 */
export function parseAddress(text: string, use: AddressUse = {}): Address {
  const read = readAddress(text, use)
  if (typeof read !== 'string') return read
  throw new RangeError(`address ${JSON.stringify(text)}: expected ${read}`)
}

/**
 * Formats an address as `host:port`, with brackets around an IPv6 host. Use this function wherever an address is
 * formatted.
 */
export function formatAddress({ host, port }: Address): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

/** Returns true for a loopback address, which can be reached only from the same machine. */
export function isLoopback(text: string, use: AddressUse = {}): boolean {
  const { host } = parseAddress(text, use)
  return host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'))
}

/**
 * Returns true if the host of the address is a wildcard (`0.0.0.0` or `::`). A server can listen on such an address,
 * but clients cannot use it to connect.
 */
export function isWildcard(text: string): boolean {
  return isAnyHost(parseAddress(text, { listen: true }).host)
}

function isAnyHost(host: string): boolean {
  return host === '0.0.0.0' || (isIPv6(host) && /^[0:.]+$/.test(host))
}

/** Parses an address without throwing. For an invalid address, returns a string that describes the expected form. */
export function readAddress(text: string, { defaultPort, listen = false }: AddressUse): Address | string {
  if (text.length > limits.addressSizeMax) return `at most ${limits.addressSizeMax} characters`
  if (/[^!-~]/.test(text)) return 'no blanks, and ASCII only'
  if (text.includes('/')) return 'host:port, without a scheme or path'
  const match = /^(?:\[([^[\]]*)\]|([^:[\]]*))(?::(.*))?$/.exec(text)
  if (match === null || match[3]?.includes(':')) {
    return text.includes(':') && !text.startsWith('[') ? 'IPv6 in brackets, such as [fd00::1]:5555' : FORM
  }
  const [, bracketed, plain = '', digits] = match
  const host = bracketed ?? plain
  const hostFault =
    bracketed === undefined ? faultOfHost(plain) : isIPv6(host) ? undefined : 'IPv6 in the brackets'
  if (hostFault !== undefined) return hostFault
  if (!listen && isAnyHost(host)) {
    return 'the address of one machine: all addresses are for listening only'
  }
  const portMin = listen ? 0 : 1
  const port = digits === undefined ? defaultPort : /^\d{1,5}$/.test(digits) ? Number(digits) : -1
  if (port === undefined) return `${FORM}: it has no port`
  if (port < portMin || port > 65_535) return `a port from ${portMin} to 65535`
  return { host, port }
}

/** Returns true if the text is a valid host name or IPv4 address. */
export function isHost(text: string): boolean {
  return faultOfHost(text) === undefined
}

const FORM = 'host:port, such as 10.0.0.1:5555, n1.example.com:5555 or [fd00::1]:5555'
const HOST_LENGTH_MAX = 253
const LABEL = /^[A-Za-z0-9_](?:[A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?$/

function faultOfHost(host: string): string | undefined {
  // A fully qualified domain name may end with a dot. Remove that dot, because no other DNS label may be empty.
  const labels = host.replace(/\.$/, '').split('.')
  if (/^\d+$/.test(labels.at(-1) ?? '')) {
    return isIPv4(host) ? undefined : 'four numbers from 0 to 255, where a host is given as numbers'
  }
  if (host.length > HOST_LENGTH_MAX || !labels.every((label) => LABEL.test(label))) return FORM
  return undefined
}
