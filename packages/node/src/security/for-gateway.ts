import { X509Certificate } from 'node:crypto'
import { isIPv6 } from 'node:net'
import { isWildcard, parseAddress } from '@tranca/protocol'
import { type Logger, pino } from 'pino'
import type { Config } from '../config/schema.ts'
import { identityOf } from '../environment/identity.ts'
import { LogDestination } from '../environment/log-destination.ts'
import { PROBE_NAME } from '../environment/probe-endpoint.ts'
import { browserCredentials, isForBrowsers } from './browser-credentials.ts'
import { Credentials } from './credentials.ts'
import type { Arrival, RefusalReason } from './refused-clients.ts'

// What a gateway beside a node takes from the node's configuration. It is loaded in a thread without the node itself.

export { PROBE_NAME }

export interface GatewayRefusal {
  readonly arrival: Arrival
  readonly reason: RefusalReason
}

/** The log of another part of a node's process; `fd`: where its lines go. */
export function logFor(config: Pick<Config, 'id' | 'log' | 'members'>, part: string, fd = 1): Logger {
  const node = config.members.find(({ id }) => id === config.id)?.name ?? `n${config.id}`
  return pino({ level: config.log.level }, new LogDestination(fd)).child({ node, part })
}

/** Where the members serve clients: this node first, because it is on this machine. */
export function clientAddresses(
  config: Pick<Config, 'id' | 'members'> & Partial<Pick<Config, 'listen'>>,
): string[] {
  const { id, listen, members } = config
  const own = members.find((member) => member.id === id)?.client ?? reachable(listen?.client)
  const others = members.filter((member) => member.id !== id).map(({ client }) => client)
  return own === undefined ? others : [own, ...others]
}

/** A member that was added later is not in its own list. The certificates of members name the loopback addresses. */
function reachable(listen: string | undefined): string | undefined {
  if (listen === undefined || !isWildcard(listen)) return listen
  const { host, port } = parseAddress(listen, { listen: true })
  return `${isIPv6(host) ? '[::1]' : '127.0.0.1'}:${port}`
}

/**
 * The certificates of a gateway: to its callers it shows what the node shows to clients, to the cluster it is this
 * member.
 *
 * @throws {NodeError} CONFIG_INVALID
 */
export function gatewayCredentials(
  { cluster, tls }: Pick<Config, 'cluster' | 'tls'>,
  logger: Logger,
  onRefused?: (refusal: GatewayRefusal) => void,
) {
  if (tls === undefined) return undefined
  const member = new Credentials('tls', tls, logger)
  const shown = tls.client === undefined ? member : new Credentials('tls.client', tls.client, logger)
  const browsers = browserCredentials(tls, shown, logger)
  return {
    server: {
      get version() {
        return shown.version
      },
      get options() {
        return shown.options
      },
      refresh: () => shown.refresh(),
      ...(browsers && {
        contextFor: (name: string) =>
          isForBrowsers(name, browsers.refresh(), shown) ? browsers.context : undefined,
      }),
      refused(certificate: X509Certificate, remote: string) {
        const { name, reason } = shown.refusalOf(certificate)
        // A browser may offer any certificate that it has.
        if (name !== undefined)
          onRefused?.({ arrival: { certified: name, client: 'gateway', remote }, reason })
      },
      /** The client that a certificate names, whose authority was checked. */
      identify(certificate: X509Certificate) {
        const identity = identityOf(certificate)
        if (identity?.cluster !== cluster) return undefined
        // Another member's probe.
        if (identity.kind === 'member')
          return { name: PROBE_NAME, role: 'monitor' as const, serial: identity.serial }
        const { name, role, serial } = identity
        return { name, role, serial, certificate: shown.describe(certificate) }
      },
    },
    /** For a connection that is made now: files may have changed since the last one. */
    get cluster() {
      const { ca, cert, key } = member.refresh().options as Record<'ca' | 'cert' | 'key', string>
      return { ca: shown === member ? ca : `${ca}\n${shown.options.ca}`, cert, key }
    },
    /** Host names in the certificates. */
    hosts: [shown, browsers].flatMap((each) => (each ? dnsNames(String(each.options.cert)) : [])),
  }
}

function dnsNames(pem: string): string[] {
  const names = new X509Certificate(pem).subjectAltName?.split(', ') ?? []
  return names.filter((name) => name.startsWith('DNS:')).map((name) => name.slice('DNS:'.length))
}
