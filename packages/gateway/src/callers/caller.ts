import { X509Certificate } from 'node:crypto'
import {
  type Admin,
  type Behalf,
  type ConnectOptions,
  openAdmin,
  type Principal,
  type RefusedError,
  type Session,
  TrancaError,
  withSession,
} from '@tranca/client'
import { endLostSession } from '@tranca/client/internal'
import type { Exchange } from '@tranca/http'
import { isRecorded } from '@tranca/messages'
import { type OperationName, operations } from '@tranca/protocol'
import { limits } from '../limits.ts'
import { addressOf } from './audit-trail.ts'
import { currentTransport } from './current-transport.ts'
import { Marks } from './marks.ts'
import { Releases } from './releases.ts'
import { defaultNamespace, type Rights, RightsReader, unlimited } from './rights.ts'

/** How the gateway itself reaches the nodes. */
export interface Cluster {
  readonly nodes: readonly string[]
  /** Undefined: plain TCP. `cert` and `key` are a member's or an administrator's, so that it may speak for others. */
  readonly tls?: ConnectOptions['tls']
}

/** What a caller shows: nothing, a token, or something that the gateway has checked itself. */
export type Proof =
  | { readonly kind: 'none' }
  | { readonly kind: 'token'; readonly token: string }
  | { readonly kind: 'checked'; readonly who: Behalf }

/**
 * One caller, with a connection to the cluster that has the rights of this caller. The nodes decide what it may do, as if
 * it had come to them: the gateway has no rules about roles.
 */
export class Caller {
  readonly admin: Admin
  readonly releases: Releases
  readonly marks: Marks
  /** Requests that wait for an answer, and open streams. */
  requests = 0
  streams = 0
  /** What the cluster must hear from it after an emergency. Until then its connection stays. */
  owed = 0
  usedMs = performance.now()
  #principal: Principal | undefined
  #askedMs = Number.NEGATIVE_INFINITY
  #asking: Promise<Principal> | undefined

  readonly #rights: RightsReader
  readonly #options: ConnectOptions
  /** For a connection that names the caller's address: the nodes believe that only with the gateway's certificate. */
  readonly #vouching: ConnectOptions
  readonly #byAddress = new Map<string | undefined, { readonly admin: Admin; requests: number }>()

  /** Nobody can answer who it is: whoever was known stays known. */
  readonly #isAlone: () => boolean

  /** @param onDenied a node has ended its connection, and does not accept it again */
  constructor(
    cluster: Cluster,
    proof: Proof,
    isAlone: () => boolean,
    onDenied: (refusal: RefusedError) => void,
  ) {
    this.#isAlone = isAlone
    const { nodes, tls } = cluster
    // A node that sees a member's certificate lets the gateway report a bad token.
    // A token does not travel with an administrator's certificate here, because that one may have ended.
    const showsOwn = proof.kind === 'checked' || (proof.kind === 'token' && isOfMember(tls?.cert))
    const shown = () => {
      const own = cluster.tls!
      // The gateway's own certificate would give its rights to whoever has none.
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
    this.#vouching = { ...this.#options, ...(showsBoth && { tls: own(), transport: currentTransport(own) }) }
    const standby = tls !== undefined
    this.admin = openAdmin(nodes, {
      ...this.#options,
      standby,
      deadlineMs: limits.answerMs,
      onDenied: (refusal) => {
        // Whoever is not known yet is being asked about.
        if (this.#principal === undefined) return
        this.#askedMs = Number.NEGATIVE_INFINITY
        onDenied(refusal)
      },
    })
    this.marks = new Marks(this.admin)
    this.releases = new Releases(this.admin)
    this.#rights = new RightsReader(this.admin, nodes)
  }

  /**
   * Runs with a session that has the rights of this caller and ends with the work: for what changes the cluster.
   *
   * @param namespace of the names that the work uses; default: one that this caller may use
   * @param exchange the history names the address of this request
   */
  async withSession<T>(
    work: (session: Session) => Promise<T>,
    namespace?: string,
    exchange?: Exchange,
  ): Promise<T> {
    const deadlineMs = limits.answerMs
    const options = exchange ? { ...this.#vouching, from: addressOf(exchange) } : this.#options
    const place = namespace ?? defaultNamespace(await this.rights())
    return withSession({ ...options, namespace: place, ttlMs: deadlineMs, deadlineMs }, work)
  }

  /**
   * Ends a session that this caller had at the nodes themselves, and has given up.
   *
   * @throws TrancaError `noLeader`
   */
  async endLost({ session: id, key }: { readonly session: number; readonly key: Uint8Array }): Promise<void> {
    if (await endLostSession(this.#options, { id, key }, limits.answerMs)) return
    throw new TrancaError('noLeader', `session ${id} could not be ended: no leader answers`)
  }

  /** Runs an operation. One that the history records goes over a connection that names the address of the request. */
  send<T>(op: OperationName, exchange: Exchange, work: (admin: Admin) => Promise<T>): Promise<T> {
    return isRecorded(operations[op]) ? this.#sendFrom(exchange, work) : work(this.admin)
  }

  async #sendFrom<T>(exchange: Exchange, work: (admin: Admin) => Promise<T>): Promise<T> {
    const from = addressOf(exchange)
    const options = { ...this.#vouching, from, deadlineMs: limits.answerMs }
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
   * Who it is for the nodes. They are asked again from time to time; meanwhile their last answer counts.
   *
   * @throws RefusedError `denied`
   */
  async principal(): Promise<Principal> {
    if (this.isKnown) return this.#principal!
    this.#asking ??= this.#ask().finally(() => {
      this.#asking = undefined
    })
    return this.#asking
  }

  /** Administrators are never limited. */
  async rights(): Promise<Rights> {
    return this.#principal?.role === 'admin' ? unlimited : this.#rights.get()
  }

  /** The name of its credential, as the nodes said last. */
  get name(): string | undefined {
    return this.#principal?.name
  }

  /** The nodes have said recently who it is. */
  get isKnown(): boolean {
    const isFresh = performance.now() - this.#askedMs < limits.callerAgeMs || this.#isAlone()
    return this.#principal !== undefined && isFresh
  }

  get isUnused(): boolean {
    return this.requests === 0 && this.streams === 0 && this.owed === 0
  }

  async #ask(): Promise<Principal> {
    // A busy cluster needs its time to say who somebody is; whoever is known need not wait for it.
    const options = this.#principal === undefined ? { deadlineMs: limits.answerMs } : {}
    try {
      // A node of an earlier version does not say it; it has no tokens without a name either.
      this.#principal = (await this.admin.principal(options)) ?? { name: '', role: 'monitor' }
    } catch (error) {
      // While no node answers, nobody can be told from anybody: whoever was known stays known.
      const isRefused = (error as { code?: unknown }).code === 'denied'
      if (isRefused || this.#principal === undefined) throw error
    }
    this.#askedMs = performance.now()
    return this.#principal
  }
}

/** The gateway's certificate changes only with a renewal, and every new caller with a token asks about it. */
let lastParsed: { readonly cert: unknown; readonly isOfMember: boolean } | undefined

function isOfMember(cert: NonNullable<Cluster['tls']>['cert']): boolean {
  if (cert === undefined) return false
  if (lastParsed?.cert !== cert) {
    const names = new X509Certificate(cert).subjectAltName ?? ''
    lastParsed = { cert, isOfMember: /URI:tranca:\/\/[^/]+\/member\//.test(names) }
  }
  return lastParsed.isOfMember
}

/** A caller's connections are also made again when nobody asks. That must not count as a use of its certificate. */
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
