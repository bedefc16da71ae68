import { hostname } from 'node:os'
import { versions, limits as wireLimits } from '@tranca/protocol'
import { InvalidRequestError } from './errors.ts'
import { defaultLimits, delayMaxMs, type Limits } from './limits.ts'
import { type AnyRequest, checkEncodable } from './operations.ts'
import { type Clock, systemClock } from './runtime/clock.ts'
import { type Random, systemRandom } from './runtime/random.ts'
import type { Tracer } from './session/tracing.ts'
import { type LastMark, lastMarkOf } from './transport/last-mark.ts'
import type { Behalf, Greeting } from './transport/link.ts'
import { type TlsOptions, tlsTransport } from './transport/tls-transport.ts'
import { isLoopback, parseAddress, type Transport, tcpTransport } from './transport/transport.ts'

/** The options for connecting to a cluster. */
export interface ConnectOptions {
  /**
   * The addresses of the cluster's nodes, or a single address such as a virtual IP or a load balancer. Each has the
   * form `host:port`, and the default port is 5555.
   */
  readonly addresses: string | readonly string[]
  /** The name of this client, which is shown to people. Default: the host name and the process id. */
  readonly client?: string
  /**
   * The TLS settings. Without this option, the client uses plain TCP. An empty object trusts the system's certificate
   * authorities.
   */
  readonly tls?: TlsOptions | undefined
  /**
   * If true, the client keeps an idle connection to each follower, so that it is already connected to the next leader
   * after a failover. Default: true for a session with `tls`, because TLS handshakes are slow when all clients need one
   * at once; false in all other cases.
   */
  readonly standby?: boolean | undefined
  /** The authentication token, if the nodes require one. Without TLS, the token is sent only to loopback addresses. */
  readonly auth?: string | undefined
  /**
   * The client on whose behalf a gateway sends its requests. The nodes accept this option only from members and
   * administrators.
   */
  readonly behalf?: Behalf | undefined
  /**
   * The IP address of the client on whose behalf a gateway sends its requests. The cluster records it in its history.
   */
  readonly from?: string | undefined
  /** An OpenTelemetry tracer, with which the client creates one span for each request. See {@link Tracer}. */
  readonly tracer?: Tracer | undefined
  /**
   * A replacement for the network layer, for use in simulators. If it is set, the option `tls` is not used for
   * connections.
   */
  readonly transport?: Transport
  readonly clock?: Clock
  readonly random?: Random
  readonly limits?: Partial<Limits>
}

export interface SessionOptions extends ConnectOptions {
  /**
   * The namespace of the session, usually the name of an environment. Locks, sequences and other names in different
   * namespaces are completely separate.
   */
  readonly namespace: string
  /**
   * The kind of ERP installation that opens the session. `homologation` is a test installation. Default: `production`.
   */
  readonly installation?: 'production' | 'homologation' | 'development'
  /**
   * The session's time to live: the cluster ends the session after this time without a request from it. From 2 s to 10
   * min. Default: 30 s.
   */
  readonly ttlMs?: number
  /**
   * The safety margin: the client treats the session as lost this long before the cluster may end it. Default: a tenth
   * of the TTL, but at least 250 ms.
   */
  readonly marginMs?: number
  /**
   * The session emits `atRisk` when less than this time remains before it is treated as lost. Default: a third of the
   * TTL.
   */
  readonly riskMs?: number
  /** How long other clients must wait for this session's locks after the session has died. At most 60 s. Default: 0. */
  readonly lockDelayMs?: number
  /**
   * The limit on record codes (keys of new ERP records) that the session may have reserved at one time. At most
   * 100,000. Default: 20. The value 20 is special: each owner in the session may reserve 20 codes. Any other value
   * limits the session as a whole.
   */
  readonly codesMax?: number
  /** How long `close` waits for the cluster's response. Default: 5 s. */
  readonly closeTimeoutMs?: number
  /**
   * If true, the session keeps the Node.js process running only while a call is pending. If the process exits without
   * `close`, the session's resources stay held until its TTL ends. Cannot be combined with `emergency`. Default: false.
   */
  readonly unref?: boolean | undefined
}

export interface ConnectSettings {
  readonly addresses: readonly string[]
  readonly client: string
  readonly transport: Transport
  readonly clock: Clock
  readonly random: Random
  readonly limits: Limits
  readonly tracer: Tracer | undefined
  readonly standby: boolean
  readonly hello: Greeting
  readonly lastMark?: LastMark
}

export interface SessionSettings extends ConnectSettings {
  readonly namespace: string
  readonly installation: 'production' | 'homologation' | 'development'
  readonly ttlMs: number
  readonly marginMs: number
  readonly riskMs: number
  readonly lockDelayMs: number
  readonly codesMax: number
  readonly closeTimeoutMs: number
}

export const TTL_DEFAULT_MS = 30_000

/**
 * Validates the connection options and fills in their defaults.
 *
 * @throws RangeError that names the invalid option, its value and what was expected
 */
export function resolveConnectOptions(options: ConnectOptions): ConnectSettings {
  if (options instanceof Promise) throw new RangeError('options: a promise given, expected await before it')
  if (options.addresses === undefined)
    throw new RangeError('addresses: none given, expected a text or a list')
  const given = typeof options.addresses === 'string' ? options.addresses.split(',') : options.addresses
  const addresses = [...new Set(given.map((address) => address.trim()).filter((address) => address !== ''))]
  const limits = { ...defaultLimits, ...options.limits }
  within('limits.outstandingMax', limits.outstandingMax, 1, defaultLimits.outstandingMax)
  for (const [name, value] of Object.entries(limits)) within(`limits.${name}`, value, 0, delayMaxMs)
  if (addresses.length === 0 || addresses.length > limits.addressesMax) {
    throw new RangeError(`addresses: ${addresses.length} given, expected 1 to ${limits.addressesMax}`)
  }
  if (options.transport === undefined) for (const address of addresses) parseAddress(address)
  const transport = options.transport ?? (options.tls ? tlsTransport(options.tls) : tcpTransport)
  if (options.auth !== undefined) mustBeToken(options.auth)
  if (options.auth !== undefined && transport.isPlain) {
    const open = addresses.find((address) => !isLoopback(address))
    if (open !== undefined) throw new RangeError(`auth: a token for ${open} is not sent without tls`)
  }
  const client = options.client ?? `${hostname()}:${process.pid}`
  mustBeSendable({ op: 'hello', hi: { ...versions, features: [], client } })
  return {
    addresses,
    client,
    transport,
    clock: options.clock ?? systemClock,
    random: options.random ?? systemRandom,
    limits,
    tracer: options.tracer,
    standby: options.standby ?? false,
    hello: { client, auth: options.auth, behalf: options.behalf, from: options.from },
    lastMark: lastMarkOf(options.clock ?? systemClock, addresses),
  }
}

/**
 * Validates the session options and fills in their defaults.
 *
 * @throws RangeError that names the invalid option, its value and what was expected
 */
export function resolveSessionOptions(options: SessionOptions): SessionSettings {
  const ttlMs = within('ttlMs', options.ttlMs ?? TTL_DEFAULT_MS, 2_000, 600_000)
  const marginMs = within('marginMs', options.marginMs ?? Math.max(250, Math.round(ttlMs / 10)), 0, ttlMs / 2)
  const riskMaxMs = Math.floor((ttlMs - marginMs) / 2)
  const settings: SessionSettings = {
    ...resolveConnectOptions(options),
    standby: options.standby ?? options.tls !== undefined,
    namespace: options.namespace,
    installation: options.installation ?? 'production',
    ttlMs,
    marginMs,
    riskMs: within('riskMs', options.riskMs ?? Math.min(Math.round(ttlMs / 3), riskMaxMs), 0, riskMaxMs),
    lockDelayMs: options.lockDelayMs ?? 0,
    codesMax: within('codesMax', options.codesMax ?? 20, 1, wireLimits.codesMax),
    closeTimeoutMs: within('closeTimeoutMs', options.closeTimeoutMs ?? 5_000, 0, 600_000),
  }
  const { namespace, client, installation, lockDelayMs, codesMax } = settings
  const key = new Uint8Array(wireLimits.sessionKeySize)
  mustBeSendable({ op: 'session.open', key, namespace, client, installation, ttlMs, lockDelayMs, codesMax })
  return settings
}

/**
 * Validates option values by encoding a request that contains them, and throws a RangeError if the protocol's schema
 * rejects one. Without this check, the value would fail later, in a callback where no caller can catch the error.
 */
function mustBeSendable(request: AnyRequest): void {
  try {
    checkEncodable(request)
  } catch (error) {
    if (!(error instanceof InvalidRequestError)) throw error
    const { field, value, expected } = error.detail
    const option = String(field).replace(/^hi\./, '')
    throw new RangeError(`${option}: ${value} given, expected ${expected}`, { cause: error })
  }
}

/**
 * Throws a RangeError if the authentication token is not valid for the protocol. The error never quotes the token,
 * because errors may be logged.
 */
function mustBeToken(auth: string): void {
  try {
    checkEncodable({ op: 'hello', hi: { ...versions, features: [], client: 'x', auth } })
  } catch {
    throw new RangeError(`auth: expected text of at most ${wireLimits.authSizeMax} bytes`)
  }
}

/**
 * Returns the value of an option if it is a number from `min` to `max`.
 *
 * @throws RangeError that names the option, for any other value
 */
export function within(name: string, value: number, min: number, max: number): number {
  if (typeof value === 'number' && value >= min && value <= max) return value
  throw new RangeError(`${name}: ${value} given, expected ${min} to ${max}`)
}
