import {
  Agent,
  type ClientRequest,
  type IncomingMessage,
  type Server,
  type ServerResponse,
  request as send,
} from 'node:http'
import { type AddressInfo, isIPv6 } from 'node:net'
import { type Duplex, pipeline } from 'node:stream'
import type { Session } from '@tranca/client'
import { badField, certificateFiles, createHttpServer, Exchange, type Explain, HttpError } from '@tranca/http'
import { type Log, loggerOf } from '@tranca/http/log'
import { parseAddress } from '@tranca/protocol'
import { limits } from '../limits.ts'
import type { GateConfig, GateUri } from './config.ts'
import { addressOf, type Forwarded, forward, forwarded, TargetError, withoutConnection } from './forward.ts'
import { RequestSeats, type Seat, type Seats, ThreadSeats } from './seats.ts'
import { Units } from './units.ts'

export interface GateOptions {
  readonly config: GateConfig
  /** Opens a session: the first time, and again when one was lost. */
  readonly connect: () => Promise<Session>
  readonly explain: Explain
  /** Gets a line when something is wrong that no caller sees. */
  readonly log: Log
}

/** A part `.` or `..`, as services may read it: encoded, with parameters, or beside an encoded slash. */
const hasDots = /(?:[/\\]|%2f|%5c)(?:\.|%2e){1,2}(?:[/\\;]|%2f|%5c|$)/i

interface Route {
  readonly uri: GateUri
  readonly seats: Seats
}

/** A running gate: a reverse proxy in which each request has a unit of a license. */
export class Gate {
  readonly #options: GateOptions
  readonly #routes: readonly Route[]
  readonly #units: Units
  /** Its time-out also makes Node close an idle connection before the service does. */
  readonly #agent = new Agent({ keepAlive: true, noDelay: true, timeout: limits.targetIdleMs })
  readonly #server: Server
  /** The server forgets them, but waits for their end. */
  readonly #webSockets = new Set<Duplex>()
  #session: Promise<Session> | undefined

  constructor(options: GateOptions) {
    this.#options = options
    const { tls, uris } = options.config
    const session = () => this.#connected()
    this.#units = new Units(session)
    // The longest path first.
    this.#routes = [...uris]
      .sort((a, b) => b.path.length - a.path.length)
      .map((uri) => ({
        uri,
        seats: uri.stateless ? new RequestSeats(this.#units, uri) : new ThreadSeats(session, uri),
      }))
    this.#server = createHttpServer(
      tls && certificateFiles(tls, (line) => loggerOf(options.log).warn(line)),
      (request, response) => void this.#answer(request, response),
    )
    // A large upload may take longer than the default.
    this.#server.requestTimeout = 0
    this.#server.on('upgrade', (request, socket, head) => void this.#upgrade(request, socket, head))
  }

  /** Where it listens, with the real port. */
  get url(): string {
    const { address, port } = this.#server.address() as AddressInfo
    return `http${this.#options.config.tls ? 's' : ''}://${isIPv6(address) ? `[${address}]` : address}:${port}`
  }

  async start(): Promise<void> {
    const { host, port } = parseAddress(this.#options.config.listen, { listen: true })
    await this.#connected()
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject)
      this.#server.listen(port, host, resolve)
    })
  }

  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve())
      this.#server.closeAllConnections()
      for (const socket of this.#webSockets) socket.destroy()
    })
    this.#agent.destroy()
    this.#units.close()
    const session = await this.#session?.catch(() => undefined)
    await session?.close({ deadlineMs: 2_000 })
  }

  /** One session for all requests. */
  async #connected(): Promise<Session> {
    this.#session ??= this.#options.connect()
    const known = this.#session
    try {
      const session = await known
      if (session.status !== 'ended') return session
    } catch (error) {
      if (this.#session === known) this.#session = undefined
      throw error
    }
    if (this.#session === known) this.#session = this.#options.connect()
    return this.#session!
  }

  #routeOf({ url = '/' }: IncomingMessage): Route {
    const path = url.split('?', 1)[0]!
    // A service that resolves them would answer for another path, with the license of this one.
    if (hasDots.test(path)) throw badField('(path)', path, 'a path without the parts . and ..')
    const found = this.#routes.find(
      ({ uri }) => path === uri.path || path.startsWith(`${uri.path.replace(/\/$/, '')}/`),
    )
    if (found !== undefined) return found
    const expected = this.#routes.map(({ uri }) => uri.path).join(', ')
    throw new HttpError(404, 'notFound', `no uri of the gate has the path '${path}'`, {
      value: path,
      expected,
    })
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const exchange = new Exchange(request, response, this.#options.explain)
    let seat: Seat | undefined
    let sent: Forwarded | undefined
    response.on('close', () => {
      seat?.leave()
      if (exchange.isGone) sent?.cancel()
    })
    try {
      const { uri, seats } = this.#routeOf(request)
      // What only reads may begin before there is a unit: its answer is not passed on without one.
      const mayBegin = request.method === 'GET' || request.method === 'HEAD'
      if (mayBegin) sent = forward(request, uri, this.#agent)
      let taken: Seat
      try {
        taken = await seats.take(keyOf(request))
      } catch (error) {
        sent?.cancel()
        throw error
      }
      // The caller may be gone already; then nobody else returns the unit.
      if (response.closed) return taken.leave()
      seat = taken
      sent ??= forward(request, uri, this.#agent)
      const answer = await sent.answer
      response.writeHead(answer.statusCode ?? 502, answer.statusMessage, withoutConnection(answer.headers))
      // `pipeline` would cost more than the rest of this method. Who goes away cancels the request.
      answer.on('error', () => response.destroy()).pipe(response)
    } catch (error) {
      if (!exchange.isGone) exchange.fail(asRefusal(error))
    }
  }

  /** A WebSocket has a unit for its whole life. */
  async #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    let seat: Seat | undefined
    let sent: ClientRequest | undefined
    const refuse = (status: string) =>
      socket.end(`HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`)
    socket.on('error', () => socket.destroy())
    this.#webSockets.add(socket)
    socket.on('close', () => {
      this.#webSockets.delete(socket)
      seat?.leave()
      // The service may not have answered yet.
      sent?.destroy()
    })
    try {
      const { uri, seats } = this.#routeOf(request)
      const taken = await seats.take(undefined)
      if (socket.destroyed) return taken.leave()
      seat = taken
      const { connection = 'upgrade', upgrade = '' } = request.headers
      const headers = { ...withoutConnection(request.headers), ...forwarded(request), connection, upgrade }
      sent = send({ ...addressOf(request, uri), method: request.method, headers })
      sent.on('error', () => refuse('502 Bad Gateway'))
      sent.on('response', (answer) => {
        answer.resume()
        refuse(`${answer.statusCode} ${answer.statusMessage}`)
      })
      sent.on('upgrade', (answer, other, rest) => {
        const lines = answer.rawHeaders.flatMap((name, at, all) =>
          at % 2 === 0 ? [`${name}: ${all[at + 1]}`] : [],
        )
        socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('\r\n')}\r\n\r\n`)
        socket.write(rest)
        other.write(head)
        pipeline(socket, other, socket, () => {})
      })
      sent.end()
    } catch {
      refuse('503 Service Unavailable')
    }
  }
}

/** A proxy before the gate that sends a request again keeps one of these. */
function keyOf({ headers }: IncomingMessage): string | undefined {
  const key = headers['idempotency-key'] ?? headers['x-request-id']
  return Array.isArray(key) ? key[0] : key
}

/** Without a unit the service is not there for now: whoever asked may come again. */
function asRefusal(error: unknown): unknown {
  if (error instanceof TargetError) return new HttpError(error.status, 'serviceDown', error.message)
  if (error instanceof HttpError || !(error instanceof Error && 'code' in error)) return error
  const { code, message, detail } = error as Error & {
    code: string
    detail?: Readonly<Record<string, unknown>>
  }
  return new HttpError(503, code, message, detail)
}

/** Starts a gate; resolves when it listens. */
export async function openGate(options: GateOptions): Promise<Gate> {
  const gate = new Gate(options)
  try {
    await gate.start()
    return gate
  } catch (error) {
    await gate.close()
    throw error
  }
}
