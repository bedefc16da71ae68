import { createHash } from 'node:crypto'
import type { TLSSocket } from 'node:tls'
import { RefusedError } from '@tranca/client'
import { type Exchange, HttpError, type ServerCredentials } from '@tranca/http'
import { limits } from '../limits.ts'
import { Caller, type Cluster, type Proof } from './caller.ts'
import type { SignIns } from './sign-ins.ts'

const nobody: Proof = { kind: 'none' }
const expected = 'a client certificate, or a token: Authorization: Bearer TOKEN'

type Denial = RefusedError['detail']

/**
 * The cache of recent HTTP callers, each with its own connection to the cluster. Callers are identified by their
 * credentials, so two tokens are two callers.
 */
export class Callers {
  readonly #cluster: Cluster
  readonly #credentials: Pick<ServerCredentials, 'identify' | 'refused'> | undefined
  readonly #signIns: SignIns
  readonly #callers = new Map<string, Caller>()
  /** The credentials that the nodes recently rejected, each with the time and the reason of the refusal. */
  readonly #recentRefusals = new Map<string, { readonly atMs: number; readonly detail: Denial }>()
  /**
   * The identity in the client certificate of each TLS socket. The identity is cached so that the certificate is read
   * only once per connection.
   */
  readonly #certified = new WeakMap<TLSSocket, Proof>()
  readonly #timer: NodeJS.Timeout
  readonly #isInEmergency: () => boolean

  /** @param isAlone returns true while the gateway is in emergency mode and works without the cluster */
  constructor(
    cluster: Cluster,
    credentials: Pick<ServerCredentials, 'identify' | 'refused'> | undefined,
    signIns: SignIns,
    isAlone: () => boolean,
  ) {
    this.#isInEmergency = isAlone
    this.#cluster = cluster
    this.#credentials = credentials
    this.#signIns = signIns
    this.#timer = setInterval(() => this.#dropIdle(), limits.callerIdleMs / 4).unref()
  }

  /**
   * Authenticates an HTTP request and returns its caller.
   *
   * @throws HttpError 401 if the cluster does not accept the request's credentials
   */
  async of(exchange: Exchange): Promise<Caller> {
    const proof = await this.#proofOf(exchange)
    try {
      const caller = await this.prove(proof)
      caller.marks.show(exchange)
      return caller
    } catch (error) {
      const isUnknown = proof.kind === 'none' && error instanceof HttpError && error.status === 401
      const socket = exchange.request.socket as TLSSocket
      const refusal = isUnknown ? refusedCertificate(socket) : undefined
      if (refusal)
        this.#credentials?.refused?.(
          socket.getPeerX509Certificate()!,
          `${socket.remoteAddress}:${socket.remotePort}`,
        )
      throw refusal ?? error
    }
  }

  /**
   * Returns the gateway itself as a caller with the role `admin`. The gateway uses this caller for requests that need
   * no credentials, and for checking passwords before a person is authenticated.
   */
  own(): Promise<Caller> {
    return this.prove({ kind: 'checked', who: { name: 'gateway', role: 'admin' } })
  }

  /**
   * Returns the caller for these credentials. The nodes are asked to check the credentials, unless a recent result is
   * cached.
   *
   * @throws HttpError 401 if the nodes reject the credentials
   */
  async prove(proof: Proof): Promise<Caller> {
    const key = keyOf(proof)
    const refused = this.#recentRefusals.get(key)
    if (refused && performance.now() - refused.atMs < limits.strangerMs)
      throw unauthenticatedError(proof, refused.detail)
    const caller = this.#callers.get(key) ?? this.#add(key, proof)
    caller.usedMs = performance.now()
    if (caller.isKnown) return caller
    try {
      await caller.principal()
    } catch (error) {
      if (!isDenial(error)) throw error
      this.#dropRejected(key, caller, error)
      throw unauthenticatedError(proof, error.detail)
    }
    return caller
  }

  async close(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all(this.#callers.values().map((caller) => caller.admin.close()))
    this.#callers.clear()
  }

  /**
   * Returns the credentials of an HTTP request. A bearer token takes precedence, as it does at the nodes. Next comes
   * the cookie of a person who has signed in, and last the client certificate.
   */
  async #proofOf(exchange: Exchange): Promise<Proof> {
    const authorization = exchange.header('authorization')
    if (authorization !== undefined) {
      const token = /^Bearer +(\S+)$/i.exec(authorization)?.[1]
      if (token === undefined) {
        const detail = { field: 'Authorization', value: 'another form', expected: 'Bearer TOKEN' }
        throw new HttpError(401, 'unauthenticated', 'Authorization must be: Bearer TOKEN', detail)
      }
      return { kind: 'token', token }
    }
    const signedIn = exchange.header('cookie') === undefined ? undefined : await this.#signIns.of(exchange)
    if (signedIn !== undefined) return signedIn
    return this.#certificateOf(exchange.request.socket as TLSSocket)
  }

  #certificateOf(socket: TLSSocket): Proof {
    if (!socket.authorized) return nobody
    const known = this.#certified.get(socket)
    if (known !== undefined) return known
    const certificate = socket.getPeerX509Certificate()
    const who = certificate && this.#credentials?.identify?.(certificate)
    const proof: Proof = who === undefined ? nobody : { kind: 'checked', who }
    this.#certified.set(socket, proof)
    return proof
  }

  #add(key: string, proof: Proof): Caller {
    if (this.#callers.size >= limits.callersMax) this.#dropOldest()
    const caller: Caller = new Caller(this.#cluster, proof, this.#isInEmergency, (refusal) => {
      if (refusal.detail.isFinal === true) return this.#dropRejected(key, caller, refusal)
      // One node has rejected the caller, but that node's configuration may differ from the others'. So check the
      // caller's identity again, and drop the caller only if that check is denied too.
      caller.principal().catch((error: unknown) => isDenial(error) && this.#dropRejected(key, caller, error))
    })
    this.#callers.set(key, caller)
    return caller
  }

  /**
   * Drops a caller whose credentials were rejected, and caches the refusal. Closing the caller's connection to the
   * cluster also ends its open requests and event streams.
   */
  #dropRejected(key: string, caller: Caller, { detail }: RefusedError): void {
    this.#forget(key, caller)
    if (this.#recentRefusals.size >= limits.callersMax) this.#recentRefusals.clear()
    this.#recentRefusals.set(key, { atMs: performance.now(), detail })
  }

  #forget(key: string, caller: Caller): void {
    if (this.#callers.get(key) === caller) this.#callers.delete(key)
    void caller.admin.close()
  }

  #dropIdle(): void {
    const sinceMs = performance.now() - limits.callerIdleMs
    for (const [key, caller] of this.#callers) {
      if (caller.isUnused && caller.usedMs < sinceMs) this.#forget(key, caller)
    }
  }

  #dropOldest(): void {
    const unused = [...this.#callers].filter(([, caller]) => caller.isUnused)
    const [oldest] = unused.sort(([, a], [, b]) => a.usedMs - b.usedMs)
    if (oldest === undefined) throw new HttpError(503, 'busy', 'too many callers', { max: limits.callersMax })
    this.#forget(...oldest)
  }
}

/**
 * Returns a 401 error that says why TLS rejected the client certificate, for example because it has expired or comes
 * from another authority. Without the reason, the caller would be told only that it sent no credentials. Returns
 * undefined if no certificate was rejected.
 */
function refusedCertificate(socket: TLSSocket): HttpError | undefined {
  if (socket.authorized !== false || socket.getPeerX509Certificate() === undefined) return undefined
  const reason = String(socket.authorizationError)
  const detail = { field: 'Authorization', value: 'a certificate that is refused', expected, reason }
  return new HttpError(401, 'unauthenticated', `the client certificate is refused: ${reason}`, detail)
}

/**
 * Returns the name of the revoked certificate or token and the reason code, for the audit trail. Returns undefined if
 * the error is not about revoked credentials.
 */
export function revocationIn(error: unknown): { readonly name: string; readonly reason: string } | undefined {
  const { name, why } = error instanceof HttpError ? error.detail : {}
  if (why !== 'revoked' && why !== 'certificateRevoked') return undefined
  return { name: typeof name === 'string' ? name : '', reason: why }
}

function isDenial(error: unknown): error is RefusedError {
  return error instanceof RefusedError && error.code === 'denied'
}

function unauthenticatedError(proof: Proof, denial: Denial): HttpError {
  const { why } = denial
  if (why === 'revoked' || why === 'certificateRevoked') {
    const name = proof.kind === 'checked' ? proof.who.name : denial.name
    const detail = { field: 'Authorization', value: 'credentials that are revoked', expected, why, name }
    return new HttpError(401, 'unauthenticated', 'the certificate or token is revoked', detail)
  }
  const value = proof.kind === 'none' ? 'nothing' : 'credentials that the cluster does not know'
  return new HttpError(401, 'unauthenticated', `expected ${expected}`, {
    field: 'Authorization',
    value,
    expected,
  })
}

/**
 * Returns the cache key for a caller's credentials. The key holds only the hash of a token, because keys can be seen in
 * a debugger or a memory dump.
 */
function keyOf(proof: Proof): string {
  if (proof.kind === 'none') return ''
  if (proof.kind === 'token') return `token ${createHash('sha256').update(proof.token).digest('base64')}`
  const { name, role, serial = '' } = proof.who
  return `checked ${role} ${serial} ${name}`
}
