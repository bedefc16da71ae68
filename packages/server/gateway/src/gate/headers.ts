import type { IncomingMessage } from 'node:http'
import { BlockList, isIP } from 'node:net'
import type { TLSSocket } from 'node:tls'

type Headers = Record<string, string | string[]>

/**
 * The headers that the proxy does not forward, because they apply to one connection and not to the message (RFC 9110,
 * 7.6.1). `Expect` is included because the proxy answers that header itself.
 */
const hopByHop = [
  'connection',
  'expect',
  'http2-settings',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]
const forwarding = ['host', 'x-forwarded-for', 'x-forwarded-host', 'x-forwarded-proto']

/**
 * Returns the headers with which a request is forwarded to the target service. Incoming `X-Forwarded-Proto` and
 * `X-Forwarded-Host` headers are kept only if the request comes from one of the trusted `proxies`.
 */
export function requestHeaders(request: IncomingMessage, proxies: BlockList): Headers {
  const { headers, socket } = request
  const { host, 'x-forwarded-for': before, 'transfer-encoding': encoding } = headers
  const remote = socket.remoteAddress ?? ''
  const said = isIP(remote) !== 0 && proxies.check(remote, familyOf(remote)) ? headers : {}
  return {
    ...(host !== undefined && { Host: host }),
    'X-Forwarded-For': before === undefined ? remote : `${before}, ${remote}`,
    'X-Forwarded-Proto': said['x-forwarded-proto'] ?? ((socket as TLSSocket).encrypted ? 'https' : 'http'),
    'X-Forwarded-Host': said['x-forwarded-host'] ?? host ?? '',
    // Keep `Transfer-Encoding`. Without this header, Node.js would send the body of a GET or DELETE without framing,
    // and the service would parse that body as another request.
    ...(encoding !== undefined && { 'Transfer-Encoding': encoding }),
    ...endToEnd(request, forwarding),
  }
}

export const declaresBody = ({ headers }: IncomingMessage): boolean =>
  headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0

/**
 * Returns the headers of a message that a proxy forwards. The original spelling of names and all repeated values are
 * kept, because some programs compare header names case-sensitively.
 */
export function endToEnd({ headers, rawHeaders }: IncomingMessage, without: readonly string[] = []): Headers {
  const named = (headers.connection ?? '').toLowerCase().split(/\s*,\s*/)
  const dropped = new Set([...hopByHop, ...named, ...without, 'content-length'])
  const kept = new Map<string, [spelled: string, values: string[]]>()
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const [spelled, value] = [rawHeaders[at]!, rawHeaders[at + 1]!]
    const name = spelled.toLowerCase()
    if (dropped.has(name)) continue
    if (!kept.has(name)) kept.set(name, [spelled, []])
    kept.get(name)![1].push(value)
  }
  const length = headers['content-length']
  // Keep `Content-Length` even if the `Connection` header lists it for removal. Put the length last, because Node.js
  // re-encodes a `Content-Disposition` header that comes after `Content-Length`.
  return { ...Object.fromEntries(kept.values()), ...(length !== undefined && { 'Content-Length': length }) }
}

/**
 * Builds a list against which IP addresses can be matched.
 *
 * @throws if an entry is neither an IP address nor a network such as `10.0.0.0/24`
 */
export function addressList(addresses: readonly string[]): BlockList {
  const list = new BlockList()
  for (const text of addresses) {
    const [, address = text, bits] = /^(.+)\/(\d+)$/.exec(text) ?? []
    if (bits === undefined) list.addAddress(address, familyOf(address))
    else list.addSubnet(address, Number(bits), familyOf(address))
  }
  return list
}

const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4')
