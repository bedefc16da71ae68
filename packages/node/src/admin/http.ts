import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { parseAddress } from '@tranca/protocol'
import { withTls12 } from '@tranca/protocol/tls'
import { trackConnections } from '@tranca/tool/internal/connections'
import { identityOf } from '../environment/identity.ts'
import { limits } from '../limits.ts'
import type { Access, Principal } from '../security/access.ts'
import type { Credentials } from '../security/credentials.ts'
import { ANONYMOUS, type Restriction } from '../security/rights.ts'
import { Seats } from './seats.ts'

export interface AdminPage {
  /** HTTP status. */
  readonly status: number
  readonly type: string
  readonly body: string
}

/**
 * Pages by their exact path. Load balancers have no credentials, so the open pages give them the facts that
 * they need.
 */
export interface AdminPages {
  readonly [path: string]: {
    readonly isOpen: boolean
    readonly make: (restriction?: Restriction) => AdminPage | Promise<AdminPage>
  }
}

interface AdminSecurity {
  readonly access: Access
  readonly adminCredentials: Credentials | undefined
}

export interface AdminServer {
  readonly port: number
  close(): Promise<void>
}

/**
 * Serves pages by exact path, GET and HEAD only. Health answers by meaning (leader, commit, disk),
 * not by an open port. With credentials: HTTPS. Where access is restricted, pages that are
 * not open ask for a client certificate or `Authorization: Bearer TOKEN`, of any role.
 *
 * @param options.allowTls12 the open pages also answer TLS 1.2, which is all that the health checks of some clouds speak
 */
export async function startAdminServer(
  address: string,
  pages: AdminPages,
  security: AdminSecurity,
  { allowTls12 = false } = {},
): Promise<AdminServer> {
  const { host, port } = parseAddress(address, { listen: true })
  const seats = new Seats(limits.adminConnectionsMax)
  const server = serverFor(security.adminCredentials, allowTls12, (request, response) => {
    seats.busy(request.socket)
    response.on('close', () => seats.idle(request.socket))
    const path = (request.url ?? '/').split('?', 1)[0]!
    const page = Object.hasOwn(pages, path) ? pages[path] : undefined
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      return send(response, { status: 405, type: 'text/plain', body: 'expected GET or HEAD\n' })
    }
    if (!page) {
      const body = `there is no page '${path}'; the pages are: ${Object.keys(pages).join(' ')}\n`
      return send(response, { status: 404, type: 'text/plain', body })
    }
    const { socket } = request
    const isOldTls = socket instanceof TLSSocket && socket.getProtocol() !== 'TLSv1.3'
    if (!page.isOpen && isOldTls) {
      const body = `the page '${path}' was asked with ${socket.getProtocol()}, expected TLSv1.3\n`
      return send(response, { status: 403, type: 'text/plain', body })
    }
    const isAnonymous = page.isOpen && (isOldTls || !security.access.isRequired)
    const principal = isAnonymous ? undefined : principalOf(request, security)
    if (!page.isOpen && principal === undefined) {
      response.setHeader('www-authenticate', 'Bearer')
      const body = 'expected a client certificate, or a token: Authorization: Bearer TOKEN\n'
      return send(response, { status: 401, type: 'text/plain', body })
    }
    Promise.resolve()
      .then(() => page.make(principal ? security.access.rights.restrictionOf(principal) : ANONYMOUS))
      .then(
        (made) => send(response, made),
        (error: unknown) => send(response, { status: 500, type: 'text/plain', body: `${String(error)}\n` }),
      )
      .catch(() => response.destroy())
  })
  const endConnections = trackConnections(server)
  server.prependListener('connection', (socket: Socket) => seats.taken(socket))
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(port, host, () => {
      server.off('error', reject)
      resolve()
    })
  })
  const bound = server.address()
  return {
    port: typeof bound === 'object' && bound !== null ? bound.port : port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve())
        endConnections()
      }),
  }
}

const timeouts = {
  headersTimeout: limits.adminHeadersMs,
  requestTimeout: limits.adminRequestMs,
  keepAliveTimeout: limits.adminIdleMs,
  connectionsCheckingInterval: limits.adminLookMs,
}

function serverFor(credentials: Credentials | undefined, allowTls12: boolean, listener: RequestListener) {
  if (credentials === undefined) return createServer(timeouts, listener)
  const secure = () => ({ ...credentials.options, ...(allowTls12 && withTls12) })
  const options = {
    ...secure(),
    ...timeouts,
    handshakeTimeout: limits.adminHeadersMs,
    requestCert: true,
    rejectUnauthorized: false,
  }
  const server = createSecureServer(options, listener)
  let version = credentials.version
  server.prependListener('connection', () => {
    if (credentials.refresh().version === version) return
    version = credentials.version
    server.setSecureContext(secure())
  })
  return server
}

function principalOf(
  request: IncomingMessage,
  { access, adminCredentials }: AdminSecurity,
): Principal | undefined {
  const [, token] = /^Bearer +(\S+)$/i.exec(request.headers.authorization ?? '') ?? []
  const { socket } = request
  const certificate =
    socket instanceof TLSSocket && socket.authorized ? socket.getPeerX509Certificate() : undefined
  const shown = certificate && {
    identity: identityOf(certificate),
    certificate: adminCredentials?.describe(certificate),
  }
  const judged = access.judge({ identity: undefined, ...shown, token })
  return typeof judged === 'string' ? undefined : judged
}

function send(response: ServerResponse, page: AdminPage): void {
  response.writeHead(page.status, {
    'content-type': `${page.type}; charset=utf-8`,
    'cache-control': 'no-store',
  })
  response.end(page.body)
}
