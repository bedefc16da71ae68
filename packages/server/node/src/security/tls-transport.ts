import type { Socket } from 'node:net'
import { connect, createServer, type SecureContextOptions, type TLSSocket } from 'node:tls'
import { parseAddress } from '@tranca/protocol'
import { withTls12 } from '@tranca/protocol/tls'
import type { Logger } from 'pino'
import { systemClock } from '../environment/clock.ts'
import { connectionsMax } from '../environment/descriptors.ts'
import { identityOf } from '../environment/identity.ts'
import { RateLimitedLog } from '../environment/rare-log.ts'
import { keptAlive, listenOn, SocketStream, type Transport } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { certificateTrouble } from './certificate-trouble.ts'
import type { Credentials } from './credentials.ts'

/**
 * Creates a transport that uses TLS 1.3 over TCP. Each side checks that the other side's certificate comes from a
 * trusted authority. Host names are not checked, because members are identified by id, and their addresses may change.
 * The user of the stream must check `Stream.identity` instead.
 *
 * @param options.mutual true if a client must present a valid certificate. If false, the certificate is optional, and
 *   `Stream.distrust` reports an invalid one.
 * @param options.allowTls12 true to also accept clients that support only TLS 1.2
 */
export function tlsTransport(
  credentials: Credentials,
  options: { readonly mutual: boolean; readonly allowTls12?: boolean; readonly logger: Logger },
): Transport {
  const { mutual } = options
  const contextOptions = (): SecureContextOptions => {
    return options.allowTls12 === true ? { ...credentials.options, ...withTls12 } : credentials.options
  }
  const why = (error: unknown): string => String(certificateTrouble(String(error), systemClock.wallMs()))
  const rarely = new RateLimitedLog(options.logger, systemClock)
  return {
    listen(address, onStream, onConnection) {
      const open = new Set<Socket>()
      const server = createServer({
        ...contextOptions(),
        ...keptAlive,
        requestCert: true,
        rejectUnauthorized: mutual,
        handshakeTimeout: limits.helloTimeoutMs,
      })
      server.maxConnections = connectionsMax()
      let version = credentials.version
      // Reload changed certificate files before the TLS handshake of each new connection begins, so that this handshake
      // already uses them.
      server.prependListener('connection', (socket: Socket) => {
        open.add(socket)
        socket.on('close', () => open.delete(socket))
        if (credentials.refresh().version === version) return
        version = credentials.version
        server.setSecureContext(contextOptions())
      })
      server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
        const { authorizationError } = socket
        const reason = authorizationError ? why(authorizationError) : error.code
        // A connection reset during the TLS handshake is normal, so it causes no warning. A client resets a connection
        // that it does not need, because its command has finished or another connection was faster. A member resets one
        // after it has checked that this machine is up.
        if (reason !== 'ECONNRESET')
          rarely.warn('tls', { remote: remoteOf(socket), reason }, 'TLS connection refused')
        else if (!mutual) rarely.info('left', {}, 'a client left during the TLS handshake')
        socket.destroy()
      })
      server.on('secureConnection', (socket) => {
        const remote = remoteOf(socket)
        const stream = new SocketStream(socket, remote)
        socket.on('data', stream.receive)
        const certificate = socket.getPeerX509Certificate()
        if (certificate !== undefined && !socket.authorized) {
          stream.distrust = why(socket.authorizationError)
          stream.refusal = credentials.refusalOf(certificate)
          rarely.warn('certificate', { remote, reason: stream.distrust }, 'certificate refused')
        } else if (certificate !== undefined) {
          stream.identity = identityOf(certificate)
          stream.certificate = credentials.describe(certificate)
        }
        onStream(stream)
      })
      return listenOn(server, parseAddress(address, { listen: true }), open, onConnection)
    },
    dial(address, onOpen) {
      const { host, port } = parseAddress(address, { listen: true })
      const socket: TLSSocket = connect({
        host,
        port,
        secureContext: credentials.refresh().context,
        rejectUnauthorized: true,
        checkServerIdentity: () => undefined,
      })
      const stream = new SocketStream(socket, address)
      socket.on('data', stream.receive)
      socket.on('secureConnect', () => {
        const certificate = socket.getPeerX509Certificate()
        stream.identity = certificate && identityOf(certificate)
        onOpen()
      })
      return stream
    },
  }
}

/** Returns the remote `address:port` of a socket, or 'unknown' if the socket is already closed. */
function remoteOf({ remoteAddress, remotePort }: Socket): string {
  return remoteAddress === undefined ? 'unknown' : `${remoteAddress}:${remotePort}`
}
