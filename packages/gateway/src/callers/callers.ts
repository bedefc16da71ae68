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

/** All callers that were here recently. A caller is known by what it shows, so two tokens are two callers. */
export class Callers {
  readonly #cluster: Cluster
  readonly #credentials: Pick<ServerCredentials, 'identify' | 'refused'> | undefined
  readonly #signIns: SignIns
  readonly #callers = new Map<string, Caller>()
  /** What the nodes did not know a moment ago, when, and why. */
  readonly #strangers = new Map<string, { readonly atMs: number; readonly detail: Denial }>()
  /** Read once for each connection. */
  readonly #certified = new WeakMap<TLSSocket, Proof>()
  readonly #timer: NodeJS.Timeout
  readonly #isAlone: () => boolean

  /** @param isAlone the gateway works without the cluster */
  constructor(
    cluster: Cluster,
    credentials: Pick<ServerCredentials, 'identify' | 'refused'> | undefined,
    signIns: SignIns,
    isAlone: () => boolean,
  ) {
    this.#isAlone = isAlone
    this.#cluster = cluster
    this.#credentials = credentials
    this.#signIns = signIns
    this.#timer = setInterval(() => this.#dropIdle(), limits.callerIdleMs / 4).unref()
  }

  /**
   * Who asks.
   *
   * @throws HttpError 401 if the cluster does not know the caller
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

  /** The gateway itself, for what people may see or do before anybody knows them. */
  own(): Promise<Caller> {
    return this.prove({ kind: 'checked', who: { name: 'gateway', role: 'admin' } })
  }

  /** @throws HttpError 401 */
  async prove(proof: Proof): Promise<Caller> {
    const key = keyOf(proof)
    const refused = this.#strangers.get(key)
    if (refused && performance.now() - refused.atMs < limits.strangerMs) throw unknown(proof, refused.detail)
    const caller = this.#callers.get(key) ?? this.#add(key, proof)
    caller.usedMs = performance.now()
    if (caller.isKnown) return caller
    try {
      await caller.principal()
    } catch (error) {
      if (!isDenial(error)) throw error
      this.#shutOut(key, caller, error)
      throw unknown(proof, error.detail)
    }
    return caller
  }

  async close(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all([...this.#callers.values()].map((caller) => caller.admin.close()))
    this.#callers.clear()
  }

  /** A token counts before a certificate, as it does for the nodes; a sign-in is what people have. */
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
    const caller: Caller = new Caller(this.#cluster, proof, this.#isAlone, (refusal) => {
      if (refusal.detail.isFinal === true) return this.#shutOut(key, caller, refusal)
      // The configuration of one node may differ from that of the others. Any other error leaves the caller known.
      caller.principal().catch((error: unknown) => isDenial(error) && this.#shutOut(key, caller, error))
    })
    this.#callers.set(key, caller)
    return caller
  }

  /** Its requests and streams end with its connection. */
  #shutOut(key: string, caller: Caller, { detail }: RefusedError): void {
    this.#forget(key, caller)
    if (this.#strangers.size >= limits.callersMax) this.#strangers.clear()
    this.#strangers.set(key, { atMs: performance.now(), detail })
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

/** A caller whose certificate has ended, or is of another authority, would wonder why it counts as none. */
function refusedCertificate(socket: TLSSocket): HttpError | undefined {
  if (socket.authorized !== false || socket.getPeerX509Certificate() === undefined) return undefined
  const reason = String(socket.authorizationError)
  const detail = { field: 'Authorization', value: 'a certificate that is refused', expected, reason }
  return new HttpError(401, 'unauthenticated', `the client certificate is refused: ${reason}`, detail)
}

/** For the history: whose certificate or token it is, if the error says that it is revoked. */
export function revocationIn(error: unknown): { readonly name: string; readonly reason: string } | undefined {
  const { name, why } = error instanceof HttpError ? error.detail : {}
  if (why !== 'revoked' && why !== 'certificateRevoked') return undefined
  return { name: typeof name === 'string' ? name : '', reason: why }
}

function isDenial(error: unknown): error is RefusedError {
  return error instanceof RefusedError && error.code === 'denied'
}

function unknown(proof: Proof, denial: Denial): HttpError {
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

/** Never the token itself: keys may be looked at in a debugger or a dump. */
function keyOf(proof: Proof): string {
  if (proof.kind === 'none') return ''
  if (proof.kind === 'token') return `token ${createHash('sha256').update(proof.token).digest('base64')}`
  const { name, role, serial = '' } = proof.who
  return `checked ${role} ${serial} ${name}`
}
