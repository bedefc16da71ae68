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

// This module gives the HTTP gateway that runs beside a member its settings from that member's configuration. The
// gateway loads the module in a separate thread, without the rest of the member's code.

export { PROBE_NAME }

export interface GatewayRefusal {
  readonly arrival: Arrival
  readonly reason: RefusalReason
}

/**
 * Creates the logger for another component of a member's process, such as the HTTP gateway. `fd` is the file descriptor
 * to which the log lines are written.
 */
export function logFor(config: Pick<Config, 'id' | 'log' | 'members'>, part: string, fd = 1): Logger {
  const node = config.members.find(({ id }) => id === config.id)?.name ?? `n${config.id}`
  return pino({ level: config.log.level }, new LogDestination(fd)).child({ node, part })
}

/**
 * Returns the addresses at which the members serve clients. This member's address comes first, because it is on the
 * same machine.
 */
export function clientAddresses(
  config: Pick<Config, 'id' | 'members'> & Partial<Pick<Config, 'listen'>>,
): string[] {
  const { id, listen, members } = config
  const own = members.find((member) => member.id === id)?.client ?? reachable(listen?.client)
  const others = members.filter((member) => member.id !== id).map(({ client }) => client)
  return own === undefined ? others : [own, ...others]
}

/**
 * Turns a listen address into an address to connect to, by replacing a wildcard host with loopback. Member certificates
 * include the loopback addresses. This is needed for a member that was added later, which is missing from the member
 * list in its own configuration.
 */
function reachable(listen: string | undefined): string | undefined {
  if (listen === undefined || !isWildcard(listen)) return listen
  const { host, port } = parseAddress(listen, { listen: true })
  return `${isIPv6(host) ? '[::1]' : '127.0.0.1'}:${port}`
}

/**
 * Loads the certificates of the HTTP gateway that runs beside a member. To its callers, the gateway presents the
 * certificate that the member presents to clients. To the cluster, it authenticates as that member.
 *
 * @throws {NodeError} CONFIG_INVALID if the certificate files are unusable
 */
export function gatewayCredentials(
  { cluster, tls }: Pick<Config, 'cluster' | 'tls'>,
  logger: Logger,
  onRefused?: (refusal: GatewayRefusal) => void,
) {
  if (tls === undefined) return undefined
  const member = new Credentials('tls', tls, logger)
  const shown = tls.client === undefined ? member : new Credentials('tls.client', tls.client, logger)
  const browsers = browserCredentials(tls, logger)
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
        // Report the refusal only for the certificate of a Tranca client, because a browser may offer any unrelated
        // certificate that it has.
        if (name !== undefined)
          onRefused?.({ arrival: { certified: name, client: 'gateway', remote }, reason })
      },
      /**
       * Returns the name and role of the client that a certificate identifies, or undefined if the certificate is not
       * for this cluster. The certificate's authority must already have been verified.
       */
      identify(certificate: X509Certificate) {
        const identity = identityOf(certificate)
        if (identity?.cluster !== cluster) return undefined
        // A caller with a member's certificate is the health probe of another member, and gets only the role `monitor`.
        if (identity.kind === 'member')
          return { name: PROBE_NAME, role: 'monitor' as const, serial: identity.serial }
        const { name, role, serial } = identity
        return { name, role, serial, certificate: shown.describe(certificate) }
      },
    },
    /**
     * The TLS certificates and key for a new connection from the gateway to the cluster. The files are checked on each
     * access, because they may have changed since the last connection.
     */
    get cluster() {
      const { ca, cert, key } = member.refresh().options as Record<'ca' | 'cert' | 'key', string>
      return { ca: shown === member ? ca : `${ca}\n${shown.options.ca}`, cert, key }
    },
    /** The DNS names in the certificates that the gateway presents to its callers. */
    hosts: [shown, browsers].flatMap((each) => (each ? dnsNames(String(each.options.cert)) : [])),
  }
}

function dnsNames(pem: string): string[] {
  const names = new X509Certificate(pem).subjectAltName?.split(', ') ?? []
  return names.filter((name) => name.startsWith('DNS:')).map((name) => name.slice('DNS:'.length))
}
