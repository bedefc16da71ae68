import type { X509Certificate } from 'node:crypto'
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerOptions,
  type ServerResponse,
  STATUS_CODES,
} from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import type { SecureContext, SecureContextOptions } from 'node:tls'
import { type Behalf, parseAddress } from '@tranca/protocol'
import { withTls12 } from '@tranca/protocol/tls'
import { trackConnections } from '@tranca/tool/internal/connections'
import { limits } from './limits.ts'

/** The TLS files of a server, and its rules for the certificates of callers. */
export interface ServerCredentials {
  /** A counter that grows each time the files are read again. */
  readonly version: number
  readonly options: SecureContextOptions
  /** Looks whether the files have changed. */
  refresh(): { readonly version: number; readonly options: SecureContextOptions }
  /**
   * The client of this cluster that a certificate names; undefined: it names none. Without this function nobody is asked for a
   * certificate: a browser that has some would ask its user which one to show.
   */
  readonly identify?: (certificate: X509Certificate) => Behalf | undefined
  /** Another certificate for callers that ask for this host name; undefined: the usual one. */
  readonly contextFor?: (name: string) => SecureContext | undefined
  /** Called for a caller that was refused because TLS did not accept its certificate. */
  readonly refused?: (certificate: X509Certificate, remote: string) => void
}

export interface Listening {
  readonly port: number
  close(): Promise<void>
}

const settings = {
  headersTimeout: limits.headersMs,
  requestTimeout: limits.requestMs,
  keepAliveTimeout: limits.idleMs,
  noDelay: true,
  // Node need not refuse a request without `Host`, because `Safety` does so and says why.
  requireHostHeader: false,
}

/** Creates a server with this package's limits, and with TLS if there are credentials. It does not listen yet. */
export function createHttpServer(
  credentials: ServerCredentials | undefined,
  listener: RequestListener,
  more: ServerOptions = {},
): Server {
  const options = { ...settings, ...more }
  const server = credentials ? secured(credentials, options, listener) : createServer(options, listener)
  server.maxConnections = limits.connectionsMax
  const answers = new WeakMap<Duplex, ServerResponse>()
  server.prependListener('request', ({ socket }: IncomingMessage, answer: ServerResponse) => {
    answers.set(socket, answer)
    if (answer.socket === null) closeWith(socket, answer)
  })
  server.on('clientError', (error: NodeJS.ErrnoException, socket) => {
    refuse(error, socket, answers.get(socket))
  })
  return server
}

/**
 * Closes a queued answer when its connection ends. Node does not do so for an answer that waits behind another, so its
 * caller would keep what it holds, such as a license unit.
 */
function closeWith(socket: Duplex, answer: ServerResponse): void {
  const close = () => void answer.emit('close')
  // The listeners are unlimited, because there is one for each request that the caller has pipelined.
  socket.setMaxListeners(0).once('close', close)
  answer.once('close', () => socket.off('close', close))
}

/** HTTP status by the error of Node's parser; all others are 400. */
const statuses: Readonly<Record<string, number>> = {
  ERR_HTTP_REQUEST_TIMEOUT: 408,
  HPE_CHUNK_EXTENSIONS_OVERFLOW: 413,
  HPE_HEADER_OVERFLOW: 431,
}

/** The parser met a character that must be encoded, or a space, after which it expects the version. */
const isAddress = /^HPE_INVALID_(?:URL|CONSTANT)$/

/** Answers bytes that are no valid request. They have no exchange, so the problem document is written here. */
function refuse(error: NodeJS.ErrnoException, socket: Duplex, last: ServerResponse | undefined): void {
  const isAnswering = last?.headersSent === true && !last.writableFinished
  if (!socket.writable || isAnswering) {
    socket.destroy()
    return
  }
  const status = statuses[error.code ?? ''] ?? 400
  const reason = (error as { reason?: string }).reason ?? error.message
  const advice = isAddress.test(error.code ?? '')
    ? ' Write a space in the address as %20, and ã as %C3%A3.'
    : ''
  const detail = `This is not a complete and valid HTTP request: ${reason}.${advice}`
  const body = JSON.stringify({ type: 'malformed', status, detail })
  const head = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status]}`,
    'content-type: application/problem+json',
    `content-length: ${Buffer.byteLength(body)}`,
    'connection: close',
  ]
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`, () => socket.destroy())
}

/** @throws the system's error if the address cannot be used */
export async function listen(
  address: string,
  credentials: ServerCredentials | undefined,
  listener: RequestListener,
): Promise<Listening> {
  const open = new Set<ServerResponse>()
  const server = createHttpServer(credentials, (request, response) => {
    open.add(response)
    response.once('close', () => open.delete(response))
    listener(request, response)
  })
  const endConnections = trackConnections(server)
  const { host, port } = parseAddress(address, { listen: true })
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(port, host, () => {
      server.off('error', reject)
      resolve()
    })
  })
  return {
    port: (server.address() as AddressInfo).port,
    async close() {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()))
      await closeOf([...open].filter((response) => !response.headersSent))
      endConnections()
      await closed
    },
  }
}

/**
 * Waits briefly for unanswered requests. The cluster may have done what they ask, which only the answer tells the
 * caller.
 */
async function closeOf(unanswered: readonly ServerResponse[]): Promise<void> {
  if (unanswered.length === 0) return
  const all = unanswered.map((response) => new Promise<void>((done) => response.once('close', done)))
  await new Promise<void>((resolve) => {
    const timer = setTimeout(resolve, limits.drainMs)
    void Promise.all(all).then(() => {
      clearTimeout(timer)
      resolve()
    })
  })
}

function secured(credentials: ServerCredentials, options: ServerOptions, listener: RequestListener): Server {
  const { contextFor } = credentials
  const server = createSecureServer(
    {
      ...credentials.options,
      ...withTls12,
      ...options,
      handshakeTimeout: limits.headersMs,
      requestCert: credentials.identify !== undefined,
      // TLS accepts any client certificate, or none. A certificate counts later only if it is valid.
      rejectUnauthorized: false,
      ...(contextFor && { SNICallback: (name, done) => done(null, contextFor(name)) }),
    },
    listener,
  )
  let { version } = credentials
  server.prependListener('connection', () => {
    const now = credentials.refresh()
    if (now.version === version) return
    version = now.version
    server.setSecureContext({ ...now.options, ...withTls12 })
  })
  return server
}
