import { X509Certificate } from 'node:crypto'
import {
  type Admin,
  type ConnectOptions,
  openAdmin,
  type RefusedError,
  type Session,
  TrancaError,
  withSession,
} from '@tranca/client'
import { type Behalf, endLostSession, type Principal } from '@tranca/client/internal'
import type { Exchange } from '@tranca/http'
import { isRecorded } from '@tranca/messages'
import { type OperationName, operations } from '@tranca/protocol'
import { limits } from '../limits.ts'
import { addressOf } from './audit-trail.ts'
import { currentTransport } from './current-transport.ts'
import { Marks } from './marks.ts'
import { Releases } from './releases.ts'
import { Renewals } from './renewals.ts'
import { defaultNamespace, type Rights, RightsReader, unlimited } from './rights.ts'
import { Waits } from './waits.ts'

/** The addresses and TLS settings with which the gateway connects to the cluster's nodes. */
export interface Cluster {
  readonly nodes: readonly string[]
  /**
   * The TLS settings for connections to the nodes, or undefined for plain TCP. `cert` and `key` must belong to a member
   * or an administrator, so that the gateway may act on behalf of its callers.
   */
  readonly tls?: ConnectOptions['tls']
}

/**
 * The credentials of an HTTP caller: none, a token that the nodes will check, or an identity that the gateway has
 * already verified by a certificate or a password.
 */
export type Proof =
  | { readonly kind: 'none' }
  | { readonly kind: 'token'; readonly token: string }
  | { readonly kind: 'checked'; readonly who: Behalf }

/**
 * One HTTP caller, with a connection to the cluster that has this caller's rights. The nodes authorize each request as
 * if the caller had connected to them directly, so the gateway needs no rules about roles.
 */
export class Caller {
  readonly admin: Admin
  readonly releases: Releases
  readonly marks: Marks
  readonly renewals: Renewals
  readonly waits = new Waits()
  /**
   * The number of this caller's requests that are waiting for a response. `streams` counts the caller's open event
   * streams.
   */
  requests = 0
  streams = 0
  /**
   * The number of this caller's commands that the gateway answered in emergency mode and must still send to the
   * cluster. The caller's connection is kept until the number is 0.
   */
  owed = 0
  usedMs = performance.now()
  #principal: Principal | undefined
  #identityCheckedMs = Number.NEGATIVE_INFINITY
  #asking: Promise<Principal> | undefined

  readonly #rights: RightsReader
  readonly #options: ConnectOptions
  /**
   * The options for a connection that reports the HTTP caller's IP address to the nodes. The options include the
   * gateway's certificate, because the nodes trust the reported address only with that certificate.
   */
  readonly #optionsWithOwnCertificate: ConnectOptions
  readonly #byAddress = new Map<string | undefined, { readonly admin: Admin; requests: number }>()

  /**
   * Returns true while the gateway is in emergency mode. No node can verify a caller then, so a cached identity does
   * not expire.
   */
  readonly #isInEmergency: () => boolean

  /**
   * @param onDenied called when a node has closed this caller's connection and rejects the caller's credentials on
   *   reconnection
   */
  constructor(
    cluster: Cluster,
    proof: Proof,
    isAlone: () => boolean,
    onDenied: (refusal: RefusedError) => void,
  ) {
    this.#isInEmergency = isAlone
    const { nodes, tls } = cluster
    // Decide whether the connection presents the gateway's own certificate. The certificate is always presented for a
    // caller that the gateway has verified. With a token, a member's certificate is presented, so that the node leaves
    // the report of a bad token to the gateway. An administrator's certificate is not presented with a token, because
    // that certificate may have expired.
    const showsOwn = proof.kind === 'checked' || (proof.kind === 'token' && isOfMember(tls?.cert))
    const shown = () => {
      const own = cluster.tls!
      // Unless `showsOwn` is true, leave out the gateway's own certificate. A caller without credentials would
      // otherwise get the gateway's rights.
      return showsOwn ? own : { ca: own.ca, serverName: own.serverName }
    }
    this.#options = {
      addresses: nodes,
      client: 'gateway',
      ...(tls && { tls: shown(), transport: currentTransport(shown) }),
      ...(proof.kind === 'token' && { auth: proof.token }),
      ...(proof.kind === 'checked' && { behalf: withIdleTime(proof.who, this) }),
    }
    const own = () => cluster.tls!
    const showsBoth = tls !== undefined && proof.kind === 'token'
    this.#optionsWithOwnCertificate = {
      ...this.#options,
      ...(showsBoth && { tls: own(), transport: currentTransport(own) }),
    }
    const standby = tls !== undefined
    this.admin = openAdmin(nodes, {
      ...this.#options,
      standby,
      deadlineMs: limits.answerMs,
      onDenied: (refusal) => {
        // If the caller has not been identified yet, the first identity check is still running, and that check handles
        // the refusal.
        if (this.#principal === undefined) return
        this.#identityCheckedMs = Number.NEGATIVE_INFINITY
        onDenied(refusal)
      },
    })
    this.marks = new Marks(this.admin)
    this.renewals = new Renewals(this.admin)
    this.releases = new Releases(this.admin)
    this.#rights = new RightsReader(this.admin, nodes)
  }

  /**
   * Opens a session with this caller's rights, runs `work` in the session, and then closes the session. Use this method
   * for requests that change the cluster's state.
   *
   * @param namespace the namespace of the names that `work` uses. Default: a namespace that this caller may use.
   * @param exchange the HTTP request whose IP address the cluster's history records for the changes
   * @param installation the type of installation whose license units `work` changes
   */
  async withSession<T>(
    work: (session: Session) => Promise<T>,
    namespace?: string,
    exchange?: Exchange,
    installation?: Parameters<typeof withSession>[0]['installation'],
  ): Promise<T> {
    const deadlineMs = limits.answerMs
    const options = exchange
      ? { ...this.#optionsWithOwnCertificate, from: addressOf(exchange) }
      : this.#options
    const place = namespace ?? defaultNamespace(await this.rights())
    return withSession(
      { ...options, namespace: place, ttlMs: deadlineMs, deadlineMs, ...(installation && { installation }) },
      work,
    )
  }

  /**
   * Ends a session that this caller opened directly at the nodes, not through the gateway, and has since abandoned.
   *
   * @throws TrancaError `noLeader` if no leader responds in time
   */
  async endLost({ session: id, key }: { readonly session: number; readonly key: Uint8Array }): Promise<void> {
    if (await endLostSession(this.#options, { id, key }, limits.answerMs)) return
    throw new TrancaError('noLeader', `session ${id} could not be ended: no leader answers`)
  }

  /**
   * Runs `work` with a connection to the cluster that suits the operation `op`. If the cluster's history records the
   * operation, `work` gets a separate connection that reports the IP address of the HTTP request.
   */
  send<T>(op: OperationName, exchange: Exchange, work: (admin: Admin) => Promise<T>): Promise<T> {
    return isRecorded(operations[op]) ? this.#sendFrom(exchange, work) : work(this.admin)
  }

  async #sendFrom<T>(exchange: Exchange, work: (admin: Admin) => Promise<T>): Promise<T> {
    const from = addressOf(exchange)
    const options = { ...this.#optionsWithOwnCertificate, from, deadlineMs: limits.answerMs }
    const link = this.#byAddress.get(from) ?? {
      admin: openAdmin(options.addresses ?? [], options),
      requests: 0,
    }
    this.#byAddress.set(from, link)
    link.requests++
    try {
      return await work(link.admin)
    } finally {
      setTimeout(() => {
        if (--link.requests > 0) return
        this.#byAddress.delete(from)
        void link.admin.close()
      }, limits.changeIdleMs).unref()
    }
  }

  /**
   * Returns the caller's name and role as the nodes report them. The result is cached, and the nodes are asked again
   * after `limits.callerAgeMs`.
   *
   * @throws RefusedError `denied` if the nodes reject the caller's credentials
   */
  async principal(): Promise<Principal> {
    if (this.isKnown) return this.#principal!
    this.#asking ??= this.#ask().finally(() => {
      this.#asking = undefined
    })
    return this.#asking
  }

  /**
   * Returns the caller's rights by namespace. An administrator is never limited, so the nodes are not asked for an
   * administrator's rights.
   */
  async rights(): Promise<Rights> {
    return this.#principal?.role === 'admin' ? unlimited : this.#rights.get()
  }

  /** The name of the caller's credential, as the nodes last reported it. Undefined before their first report. */
  get name(): string | undefined {
    return this.#principal?.name
  }

  /**
   * True if the caller's cached identity is still valid: the identity was checked recently, or the gateway is in
   * emergency mode.
   */
  get isKnown(): boolean {
    const isFresh = performance.now() - this.#identityCheckedMs < limits.callerAgeMs || this.#isInEmergency()
    return this.#principal !== undefined && isFresh
  }

  get isUnused(): boolean {
    return this.requests === 0 && this.streams === 0 && this.owed === 0
  }

  async #ask(): Promise<Principal> {
    // The first identity check of a caller gets the full time limit, because a busy cluster may respond slowly. A later
    // check need not wait that long, because the cached identity can be used.
    const options = this.#principal === undefined ? { deadlineMs: limits.answerMs } : {}
    try {
      this.#principal = await this.admin.principal(options)
    } catch (error) {
      // While no node responds, no credentials can be checked, so a caller keeps its cached identity. Fail only if the
      // credentials were rejected or no identity is cached.
      const isRefused = (error as { code?: unknown }).code === 'denied'
      if (isRefused || this.#principal === undefined) throw error
    }
    this.#identityCheckedMs = performance.now()
    return this.#principal
  }
}

/**
 * The cached result of parsing the gateway's certificate. The result is needed for every new caller with a token, but
 * the certificate changes only when it is renewed.
 */
let lastParsed: { readonly cert: unknown; readonly isOfMember: boolean } | undefined

function isOfMember(cert: NonNullable<Cluster['tls']>['cert']): boolean {
  if (cert === undefined) return false
  if (lastParsed?.cert !== cert) {
    const names = new X509Certificate(cert).subjectAltName ?? ''
    lastParsed = { cert, isOfMember: /URI:tranca:\/\/[^/]+\/member\//.test(names) }
  }
  return lastParsed.isOfMember
}

/**
 * Adds `idleMs`, the time since the caller's last request, to the client certificate data that the gateway reports to
 * the nodes. The gateway also reconnects for an idle caller, and the nodes must not record that reconnection as a use
 * of the caller's certificate.
 */
function withIdleTime(who: Behalf, caller: Pick<Caller, 'usedMs'>): Behalf {
  const { certificate } = who
  if (certificate === undefined) return who
  return {
    ...who,
    get certificate() {
      return { ...certificate, idleMs: Math.round(performance.now() - caller.usedMs) }
    },
  }
}
