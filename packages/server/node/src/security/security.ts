import { X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { isIP } from 'node:net'
import { dirname } from 'node:path'
import type { ConnectionOptions } from 'node:tls'
import { memberFiles } from '@tranca/certificates'
import type { Logger } from 'pino'
import type { Config } from '../config/schema.ts'
import type { Transport } from '../environment/transport.ts'
import { NodeError } from '../errors.ts'
import { limits } from '../limits.ts'
import { Access } from './access.ts'
import { browserCredentials } from './browser-credentials.ts'
import { Credentials } from './credentials.ts'
import { tlsTransport } from './tls-transport.ts'

/**
 * The security settings of one member, ready for use: how the member connects to others, and which connections it
 * accepts.
 */
export interface Security {
  readonly access: Access
  readonly peerTransport: Transport
  readonly clientTransport: Transport
  /** The TLS certificate and key of the admin port. Undefined without TLS. */
  readonly adminCredentials: Credentials | undefined
  /**
   * Returns the expiry time of each certificate in use, in epoch milliseconds, by purpose (such as `peer` or `client`).
   * Undefined without TLS.
   */
  readonly certificateEnds: (() => Readonly<Record<string, number>>) | undefined
  /**
   * Returns the fields of the `node.certificates` response that describe this member itself: its trusted authorities,
   * the issuer of its certificate, and the notice that its certificate renewal job has written.
   */
  ownCertificates(): object
  /**
   * Returns the TLS options with which this member connects as a client to a client port or an HTTP gateway.
   * `isAccepted` is true if those ports trust the member's certificate. Undefined without TLS.
   */
  readonly asClient: (() => { readonly tls: ConnectionOptions; readonly isAccepted: boolean }) | undefined
  /**
   * Returns this member's certificate and private key, for a server outside the cluster that requires a client
   * certificate. Absent without TLS.
   */
  readonly ownKeys?: () => Pick<ConnectionOptions, 'cert' | 'key'>
  /**
   * Returns true if the certificate that this member presents to clients is valid for the host. Undefined without TLS.
   */
  readonly certifies: ((host: string) => boolean) | undefined
  /** True if members must authenticate each other by certificates (mutual TLS). */
  readonly isMutual: boolean
  /**
   * Applies the tokens, rights and revoked certificates of a new configuration, and reloads the certificate files that
   * have changed.
   */
  reload(config: Config): void
}

/**
 * Builds a member's access control and transports from its configuration. Without the `tls` setting, members and
 * clients both use the `plain` transport.
 *
 * @throws {NodeError} CONFIG_INVALID if the certificate files are unusable, or the certificate belongs to another
 *   member
 */
export function makeSecurity(config: Config, plain: Transport, logger: Logger): Security {
  const access = new Access(config)
  const { tls } = config
  if (tls === undefined) {
    return {
      access,
      peerTransport: plain,
      clientTransport: plain,
      adminCredentials: undefined,
      certificateEnds: undefined,
      ownCertificates: () => ({}),
      asClient: undefined,
      certifies: undefined,
      isMutual: false,
      reload: (next) => access.reload(next),
    }
  }
  const peer = new Credentials('tls', tls, logger)
  const client = tls.client === undefined ? peer : new Credentials('tls.client', tls.client, logger)
  const admin = tls.admin === undefined ? peer : new Credentials('tls.admin', tls.admin, logger)
  access.authorityKeys = () => client.authorityKeys
  const browsers = browserCredentials(tls, logger)
  try {
    access.proveMember(peer.identity, config.id)
  } catch (cause) {
    throw new NodeError('CONFIG_INVALID', `tls.cert: ${tls.cert}: ${(cause as Error).message}`, { cause })
  }
  return {
    access,
    peerTransport: tlsTransport(peer, { mutual: true, logger }),
    clientTransport: tlsTransport(client, { mutual: false, allowTls12: tls.allowTls12, logger }),
    adminCredentials: admin,
    certificateEnds: () => endsOf({ peer, client, admin, ...(browsers && { browsers }) }),
    ownCertificates: () => ({ ...peer.refresh().trust, renewal: readRenewalNotice(tls.cert) }),
    asClient: () => ({
      // The TLS options with which this member probes a client port. The host name is not checked, because ERPs may be
      // configured with any of the names in the server's certificate. The server's certificate is not verified at all
      // if clients or browsers get a separate certificate, because this member may not have the authority that signed
      // it.
      tls: {
        secureContext: peer.refresh().context,
        rejectUnauthorized: client === peer && browsers === undefined,
        checkServerIdentity: () => undefined,
      },
      isAccepted:
        client.refresh().trust.authorities.some(({ fingerprint }) => fingerprint === peer.trust.issuer) ||
        client === peer,
    }),
    ownKeys() {
      const { cert, key } = peer.refresh().options
      return { cert, key }
    },
    certifies(host) {
      const certificate = new X509Certificate(String(client.refresh().options.cert))
      return (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined
    },
    isMutual: true,
    reload(next) {
      access.reload(next)
      for (const credentials of new Set([peer, client, admin])) credentials.refresh()
    },
  }
}

/**
 * Reads the notice that the certificate renewal job writes beside the member's certificate. That job runs as root and
 * listens on no port, so the member passes the notice on to the other members.
 */
function readRenewalNotice(cert: string): string | undefined {
  const file = memberFiles(dirname(cert)).notice
  try {
    return statSync(file).size > limits.renewalNoticeSizeMax ? undefined : readFileSync(file, 'utf8')
  } catch {
    // Without a readable notice from the renewal job, this member is treated as one that does not renew its own
    // certificate.
    return undefined
  }
}

function endsOf(credentials: Readonly<Record<string, Credentials>>): Readonly<Record<string, number>> {
  const ends = Object.entries(credentials).map(([use, one]) => [use, one.refresh().notAfterMs] as const)
  return Object.fromEntries(ends)
}
