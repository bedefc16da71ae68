import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { type AddressInfo, isIPv6 } from 'node:net'
import { type ConnectorOptions, type Grant, type Session, TrancaError } from '@tranca/client'
import { badField, certificateFiles, createHttpServer, Exchange, type Explain, HttpError } from '@tranca/http'
import { type Log, loggerOf } from '@tranca/http/log'
import { expect } from '@tranca/messages'
import { parseAddress } from '@tranca/protocol'
import { ownershipIn } from '@tranca/protocol/internal'
import { trackConnections } from '@tranca/tool/internal/connections'
import { explainError } from '../explain.ts'
import { limits } from '../limits.ts'
import { CheckOuts } from './check-outs.ts'
import { type Cluster, openConnector, sessionsOf } from './cluster.ts'
import { ClusterFacts } from './cluster-facts.ts'
import type { GateConfig, GateUri } from './config.ts'
import { addressList, declaresBody, endToEnd } from './headers.ts'
import { InUse } from './in-use.ts'
import { headDigestOf } from './repetition.ts'
import { RequestSeats, type Seat, type Seats, ThreadSeats } from './seats.ts'
import { type Forwarded, onlyReads, Target } from './target.ts'
import { Units } from './units.ts'
import { GateRequest, handshakeResponse, joinTunnel } from './websocket.ts'

export interface GateOptions {
  readonly config: GateConfig
  /** How the cluster is reached. With `emergency`, the gate also starts and works without it. */
  readonly cluster?: ConnectorOptions
  /** How long the start waits for a leader. Default 10 s. */
  readonly startMs?: number
  /** @deprecated Give `cluster`. Opens a session: the first time, and again when one was lost. */
  readonly connect?: () => Promise<Session>
  readonly explain?: Explain
  /** Gets a line when something is wrong that no caller sees. */
  readonly log: Log
}

/** A part `.` or `..`, as services may read it: encoded, with parameters, or beside an encoded slash. */
const hasDots = /(?:[/\\]|%2f|%5c)(?:\.|%2e){1,2}(?:[/\\;]|%2f|%5c|$)/i

const ONLY_NAMED =
  'only named units are in the contract for this path, and a request never gets one; set another feature or product in the gate'

interface Route {
  readonly uri: GateUri
  readonly target: Target
  readonly seats: Seats
}

/** A running gate: a reverse proxy in which each request has a unit of a license. */
export class Gate {
  readonly #options: GateOptions
  readonly #routes: readonly Route[]
  readonly #units: Units
  readonly #inUse = new InUse()
  readonly #server: Server
  readonly #endConnections: () => void
  readonly #cluster: Cluster
  readonly #facts: ClusterFacts

  constructor(options: GateOptions) {
    this.#options = options
    const { tls, uris, proxies = [] } = options.config
    const trusted = addressList(proxies)
    this.#server = createHttpServer(
      tls && certificateFiles(tls, (line) => loggerOf(options.log).warn(line)),
      (request, response) => void this.#answer(request, response),
      // An upload may take any time while it makes progress.
      { IncomingMessage: GateRequest, requestTimeout: 0 },
    )
    // The longest path first.
    const targets = [...uris]
      .sort((a, b) => b.path.length - a.path.length)
      .map((uri) => ({ uri, target: new Target(uri, trusted) }))
    // After everything that can fail, because it begins to connect.
    this.#cluster = clusterOf(options)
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

  /** Where it listens, with the real port. */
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
      if (this.#options.cluster?.emergency === undefined || !isOutage(error)) throw error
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
    // A service that resolves them would answer for another path, with the license of this one.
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

  /** The unit is held until the response closes: for a WebSocket, that is the end of its connection. */
  async #answer(request: IncomingMessage, response: ServerResponse, isWebSocket = false): Promise<void> {
    const exchange = new Exchange(request, response, this.#options.explain ?? explainError)
    let seat: Seat | undefined
    let sent: Forwarded | undefined
    let isClosed = false
    let isTunnel = false
    // The service sees the end of its connection. The caller gets a 503, or an answer that breaks off.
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
      // What only reads may begin before there is a unit: its answer is not passed on without one.
      if (onlyReads(request) && !isWebSocket && !declaresBody(request)) sent = target.forward(request, false)
      const taken = await seats.take(request, isWebSocket ? undefined : headDigestOf(request))
      // The caller may be gone already; then nobody else returns the unit.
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
      // A body that was looked at must still be read, or the caller's connection would stand still.
      if (sent === undefined) request.resume()
      sent?.cancel()
      if (seat?.grant.signal.aborted) return
      if (error instanceof HttpError && error.status === 408) response.shouldKeepAlive = false
      if (!exchange.isGone) exchange.fail(asRefusal(error))
    }
  }
}

function clusterOf({ cluster, connect, log }: GateOptions): Cluster {
  if (cluster !== undefined) return openConnector(cluster, loggerOf(log))
  if (connect !== undefined) return sessionsOf(connect)
  throw new RangeError('cluster: none given, expected the options of a connector')
}

const isOutage = (error: unknown): boolean =>
  error instanceof TrancaError && ['deadline', 'unreachable', 'emergencyOnly'].includes(error.code)

function passOn(answer: IncomingMessage, response: ServerResponse): void {
  // It broke off while the unit was checked out.
  if (answer.destroyed) throw new HttpError(502, 'serviceDown', 'the service has closed the connection')
  response.writeHead(answer.statusCode ?? 502, answer.statusMessage, endToEnd(answer))
  // The first event of a stream may take long: the caller gets the head now.
  if (answer.readableLength === 0 && !answer.complete) response.write(Buffer.alloc(0))
  // `pipeline` would cost more than the rest of the request. Who goes away cancels the request.
  answer.on('error', () => response.destroy()).pipe(response)
}

/** Without a unit the service is not there for now: whoever asked may come again. */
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

/** The gate's callers show no credentials, so they learn neither who has the units nor for whom a rule keeps them. */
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
