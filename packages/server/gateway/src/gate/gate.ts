import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { type AddressInfo, isIPv6 } from 'node:net'
import { type Connector, type ConnectorOptions, type Grant, TrancaError } from '@tranca/client'
import { badField, certificateFiles, createHttpServer, Exchange, type Explain, HttpError } from '@tranca/http'
import { type Log, loggerOf } from '@tranca/http/log'
import { expect } from '@tranca/messages'
import { parseAddress } from '@tranca/protocol'
import { ownershipIn } from '@tranca/protocol/internal'
import { trackConnections } from '@tranca/tool/internal/connections'
import { explainError } from '../explain.ts'
import { limits } from '../limits.ts'
import { CheckOuts } from './check-outs.ts'
import { openConnector } from './cluster.ts'
import { ClusterFacts } from './cluster-facts.ts'
import type { GateConfig, GateUri } from './config.ts'
import { addressList, declaresBody, endToEnd } from './headers.ts'
import { InUse } from './in-use.ts'
import { headDigestOf } from './repetition.ts'
import { RequestSeats, type Seat, type Seats, ThreadSeats } from './seats.ts'
import { type Forwarded, onlyReads, Target } from './target.ts'
import { Units } from './units.ts'
import { handshakeResponse, isHandshake, joinTunnel } from './websocket.ts'

export interface GateOptions {
  readonly config: GateConfig
  /**
   * The options for connecting to the cluster. If they include `emergency`, the reverse proxy can also start and work
   * while the cluster is down.
   */
  readonly cluster: ConnectorOptions
  /** How long startup waits for a leader. Default: 10 s. */
  readonly startMs?: number
  readonly explain?: Explain
  /** The log for problems that no HTTP caller sees in a response. */
  readonly log: Log
}

/**
 * Matches a path segment `.` or `..` in any form that a service may resolve: percent-encoded, followed by `;`
 * parameters, or next to a backslash or an encoded slash.
 */
const hasDots = /(?:[/\\]|%2f|%5c)(?:\.|%2e){1,2}(?:[/\\;]|%2f|%5c|$)/i

const ONLY_NAMED =
  'only named units are in the contract for this path, and a request never gets one; set another feature or product in the gate'

interface Route {
  readonly uri: GateUri
  readonly target: Target
  readonly seats: Seats
}

/** A running gate: a reverse proxy that holds a license unit for each request that it serves. */
export class Gate {
  readonly #options: GateOptions
  readonly #routes: readonly Route[]
  readonly #units: Units
  readonly #inUse = new InUse()
  readonly #server: Server
  readonly #endConnections: () => void
  readonly #cluster: Connector
  readonly #facts: ClusterFacts

  constructor(options: GateOptions) {
    this.#options = options
    const { tls, uris, proxies = [] } = options.config
    const trusted = addressList(proxies)
    this.#server = createHttpServer(
      tls && certificateFiles(tls, (line) => loggerOf(options.log).warn(line)),
      (request, response) => void this.#answer(request, response),
      // Disable the time limit for a whole request, because an upload may take any time as long as it makes progress.
      { shouldUpgradeCallback: isHandshake, requestTimeout: 0 },
    )
    // Sort the routes by path length, longest first, so that the most specific route matches a request.
    const targets = [...uris]
      .sort((a, b) => b.path.length - a.path.length)
      .map((uri) => ({ uri, target: new Target(uri, trusted) }))
    // Create the cluster client after every step that can throw, because the client starts connecting at once.
    this.#cluster = openConnector(options.cluster, loggerOf(options.log))
    this.#facts = new ClusterFacts(this.#cluster, options.config.listen)
    this.#units = new Units(new CheckOuts(this.#cluster, this.#facts))
    this.#routes = targets.map(({ uri, target }) => ({
      uri,
      target,
      seats: uri.stateless ? new RequestSeats(this.#units, uri) : new ThreadSeats(this.#units, uri),
    }))
    this.#endConnections = trackConnections(this.#server)
    this.#server.on('upgrade', (request, _socket, head) => {
      void this.#answer(request, handshakeResponse(request, head), true)
    })
  }

  /** The URL at which the reverse proxy listens, with the port that was actually bound. */
  get url(): string {
    const { address, port } = this.#server.address() as AddressInfo
    return `http${this.#options.config.tls ? 's' : ''}://${isIPv6(address) ? `[${address}]` : address}:${port}`
  }

  async start(): Promise<void> {
    const { host, port } = parseAddress(this.#options.config.listen, { listen: true })
    try {
      await this.#cluster.session({ deadlineMs: this.#options.startMs ?? limits.answerMs })
      await this.#facts.get(true)
    } catch (error) {
      if (this.#options.cluster.emergency === undefined || !isOutage(error)) throw error
      loggerOf(this.#options.log).warn(`the gate starts without the cluster: ${(error as Error).message}`)
    }
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject)
      this.#server.listen(port, host, resolve)
    })
  }

  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve())
      this.#endConnections()
    })
    for (const { target } of this.#routes) target.close()
    this.#units.close()
    this.#inUse.close()
    await this.#cluster.close({ deadlineMs: 2_000 })
  }

  #routeOf({ url = '/' }: IncomingMessage): Route {
    const path = url.split('?', 1)[0]!
    // Reject paths with `.` or `..` segments. A service that resolves these segments would serve another route's path
    // under this route's license.
    if (hasDots.test(path)) throw badField('(path)', path, expect('plainPath'))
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

  /**
   * Takes a license unit for one request, and proxies the request to its service. The unit is held until the response
   * closes. For a WebSocket, that is the end of the connection.
   */
  async #answer(request: IncomingMessage, response: ServerResponse, isWebSocket = false): Promise<void> {
    const exchange = new Exchange(request, response, this.#options.explain ?? explainError)
    let seat: Seat | undefined
    let sent: Forwarded | undefined
    let isClosed = false
    let isTunnel = false
    // Aborts the request when its license unit is lost. The connection to the service is closed. The caller gets a 503,
    // or a truncated response if the response has already begun.
    const onLost = () => {
      const error = lossOf(seat!.grant)
      loggerOf(this.#options.log).warn(`a request was stopped: ${error.message}`)
      response.shouldKeepAlive = false
      if (isTunnel) request.socket.destroy()
      else if (!response.writableEnded) exchange.fail(error)
      sent?.cancel()
    }
    response.once('close', () => {
      isClosed = true
      if (seat !== undefined) this.#inUse.remove(seat.grant, onLost)
      seat?.leave()
      if (exchange.isGone || !request.complete) sent?.cancel()
    })
    try {
      const { target, seats } = this.#routeOf(request)
      // A GET or HEAD request without a body is forwarded at once, while its license unit is still being checked out.
      // The service's response is passed on only after the unit is granted.
      if (onlyReads(request) && !isWebSocket && !declaresBody(request)) sent = target.forward(request, false)
      const taken = await seats.take(request, isWebSocket ? undefined : headDigestOf(request))
      // If the caller disconnected during the check-out, return the license unit now, because the `close` handler has
      // already run.
      if (isClosed) return taken.leave()
      seat = taken
      if (seat.grant.signal.aborted) return onLost()
      this.#inUse.add(seat.grant, onLost)
      sent ??= target.forward(request, isWebSocket)
      const { message, tunnel } = await sent.answer
      if (seat.grant.signal.aborted) return void tunnel?.destroy()
      isTunnel = tunnel !== undefined
      if (tunnel === undefined) passOn(message, response)
      else joinTunnel(request.socket, message, tunnel)
    } catch (error) {
      // If the request was never forwarded, drain its body. The body may have been paused to compute its digest, and an
      // unread body would stall the caller's connection.
      if (sent === undefined) request.resume()
      sent?.cancel()
      if (seat?.grant.signal.aborted) return
      if (error instanceof HttpError && error.status === 408) response.shouldKeepAlive = false
      if (!exchange.isGone) exchange.fail(asRefusal(error))
    }
  }
}

const isOutage = (error: unknown): boolean =>
  error instanceof TrancaError && ['deadline', 'unreachable', 'emergencyOnly'].includes(error.code)

function passOn(answer: IncomingMessage, response: ServerResponse): void {
  // The service's response may have broken off while the license unit was being checked out.
  if (answer.destroyed) throw new HttpError(502, 'serviceDown', 'the service has closed the connection')
  response.writeHead(answer.statusCode ?? 502, answer.statusMessage, endToEnd(answer))
  // If no body data has arrived yet, flush the response headers to the caller, because the first event of a stream may
  // take a long time.
  if (answer.readableLength === 0 && !answer.complete) response.write(Buffer.alloc(0))
  // Use `pipe`, because `pipeline` would cost more CPU time than the rest of the request. If the caller disconnects,
  // the response's `close` handler cancels the request to the service.
  answer.on('error', () => response.destroy()).pipe(response)
}

/**
 * Converts the error of a failed license check-out into a 503, which tells the caller that the service is temporarily
 * unavailable and that it may retry. Other errors are returned unchanged.
 */
function asRefusal(error: unknown): unknown {
  if (error instanceof HttpError || !(error instanceof Error && 'code' in error)) return error
  const { code, message, detail } = error as Error & {
    code: string
    detail?: Readonly<Record<string, unknown>>
  }
  return new HttpError(
    503,
    code,
    code === 'notAssigned' ? ONLY_NAMED : message,
    detail && withoutUsers(detail),
  )
}

/**
 * Removes from the details of a license refusal the holders of the units, and any rule that would reveal for whom units
 * are reserved. Callers of the reverse proxy are not authenticated, so they must not see this data.
 */
function withoutUsers({
  holders,
  rule,
  ...rest
}: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const isRuleOwn = rule !== undefined && ownershipIn(undefined, rule, rest).namespace === undefined
  return { ...rest, ...(holders !== undefined && { holders: [] }), ...(isRuleOwn && { rule }) }
}

function lossOf({ lossReason: reason }: Grant): HttpError {
  return new HttpError(503, 'licenseLost', `its license unit is lost (${reason})`, { reason })
}

/** Starts a gate (the licensing reverse proxy), and resolves when the gate is listening. */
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
