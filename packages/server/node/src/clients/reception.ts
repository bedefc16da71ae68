import { expect, expecting } from '@tranca/messages'
import { agreeVersion, features, type RequestOf, versions, limits as wireLimits } from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'
import type { RateLimitedLog } from '../environment/rare-log.ts'
import { limits } from '../limits.ts'
import type { LeaderHint } from '../parts/address-book.ts'
import type { ClientStream } from '../relay/relayed-stream.ts'
import type { Relays } from '../relay/relays.ts'
import type { Access, Principal } from '../security/access.ts'
import { ClientCertificates } from '../security/client-certificates.ts'
import type { Arrival, RefusalReason } from '../security/refused-clients.ts'
import { GATEWAY } from '../security/refused-clients.ts'
import { maySpeakForOthers, type Vouched, vouchedBy } from '../security/vouched.ts'
import type { ClientServices } from './client-services.ts'
import type { Connection } from './connection.ts'

/**
 * The explanations that are sent with a refused `hello`. Clients of all versions include this text in their error
 * messages.
 */
const reasons: Partial<Record<RefusalReason, string>> = {
  revoked: "an administrator has revoked this client's certificate or token",
  certificateRevoked: "this client's certificate is in access.revoked",
}

/** Authenticates new client connections (the `hello` request), and informs clients which member is the leader. */
export class Reception {
  readonly certificates: ClientCertificates
  readonly #services: ClientServices
  readonly #access: Access
  readonly #relays: Relays
  readonly #clock: Clock
  readonly #rarely: RateLimitedLog
  /** The number of connections whose `hello` was denied, and that still wait for the deliberately delayed refusal. */
  #deniedCount = 0

  constructor(options: {
    services: ClientServices
    access: Access
    relays: Relays
    clock: Clock
    rarely: RateLimitedLog
  }) {
    this.#services = options.services
    this.#access = options.access
    this.#relays = options.relays
    this.#clock = options.clock
    this.#rarely = options.rarely
    this.certificates = new ClientCertificates(options.clock)
  }

  hello(connection: Connection, id: number, { hi }: RequestOf<'hello'>): void {
    if (connection.principal !== undefined) {
      const detail = { field: 'op', value: 'hello', ...expecting(expect('oneHello')) }
      return connection.refuse(id, 'malformed', detail)
    }
    const version = agreeVersion(hi)
    if (version === undefined) {
      connection.refuse(id, 'unsupportedVersion', versions)
      return connection.close()
    }
    const principal = this.#authenticate(connection.stream, hi)
    if (typeof principal === 'string') return this.#deny(connection, { id, hi, why: principal })
    this.#services.credentialShown?.(principal)
    this.#services.arrivals?.accepted(arrivalOf(connection.stream, hi))
    this.#noteCertificate(connection, hi, principal)
    connection.keepsMarks = hi.features.includes('marks')
    const vouched = this.#vouchedOf(connection.stream, hi)
    connection.welcome(principal, hi.client, hi.software, vouched)
    if (hi.relay !== true || !this.#relay(connection, { id, hi, principal, vouched }))
      this.#welcome(connection, id, version)
  }

  #authenticate(
    stream: ClientStream,
    { auth: token, behalf }: RequestOf<'hello'>['hi'],
  ): Principal | RefusalReason {
    if ('via' in stream && stream.principal)
      return (
        this.#access.whyWithdrawn(stream.principal, true) ?? this.#access.withInstallation(stream.principal)
      )
    // Refuse a client whose TLS certificate is not trusted, instead of treating it as a client without a certificate.
    // Otherwise its user would wonder why the name in the certificate has no effect.
    if (stream.distrust !== undefined) return stream.refusal?.reason ?? 'unknownAuthority'
    const certificate = 'via' in stream ? undefined : stream.certificate
    return this.#access.judge({ identity: stream.identity, certificate, token, behalf })
  }

  #vouchedOf(stream: ClientStream, hi: RequestOf<'hello'>['hi']): Vouched | undefined {
    return 'via' in stream && stream.principal ? stream.vouched : vouchedBy(this.#access, stream, hi)
  }

  /**
   * Records the client's certificate for the `node.certificates` list. Skips a relayed client, because the relaying
   * member has recorded its certificate. Also skips a client that authenticates with a token, because then the
   * certificate does not identify the client.
   */
  #noteCertificate(connection: Connection, hi: RequestOf<'hello'>['hi'], principal: Principal): void {
    const { stream } = connection
    const who = { name: principal.name, role: principal.role, serial: principal.credential?.serial }
    if ('via' in stream) return
    if (hi.behalf !== undefined) {
      if (hi.behalf.certificate === undefined) return
      const { idleMs, ...certificate } = hi.behalf.certificate
      this.certificates.used({ ...who, ...certificate }, idleMs)
    } else if (hi.auth === undefined && stream.certificate) {
      this.certificates.opened(connection, { ...who, ...stream.certificate })
    }
  }

  /**
   * Starts to relay the client's connection to the leader. Returns false if this node must answer the client itself,
   * for example because no leader is known or this node is the leader.
   */
  #relay(
    connection: Connection,
    asked: {
      readonly id: number
      readonly hi: RequestOf<'hello'>['hi']
      readonly principal: Principal
      readonly vouched: Vouched | undefined
    },
  ): boolean {
    const { stream } = connection
    const leader = this.#services.leader()?.node
    if (leader === undefined || leader === this.#services.identity().node || 'via' in stream) return false
    const relay = this.#relays.begin(leader, {
      ...asked,
      stream,
      failed: () => {
        connection.relayBy(undefined)
        if (!connection.isClosed) this.#welcome(connection, asked.id, agreeVersion(asked.hi)!)
      },
      ended: () => connection.close(),
      drained: () => connection.relayDrained(),
    })
    connection.relayBy(relay)
    return relay !== undefined
  }

  #welcome(connection: Connection, id: number, version: number): void {
    const leader = this.#hintFor(connection)
    const { principal, stream } = connection
    const { term, incarnation } = this.#services.term() ?? {}
    const welcome = {
      version,
      features: [...features],
      ...this.#services.identity(),
      ...(leader && { leader, term }),
      incarnation,
      ...('via' in stream && { via: stream.via }),
      members: [...this.#services.memberAddresses()],
      limits: {
        frameSizeMax: wireLimits.frameSizeMax,
        nameSizeMax: wireLimits.nameSizeMax,
        ttlMinMs: wireLimits.ttlMinMs,
        ttlMaxMs: wireLimits.ttlMaxMs,
        outstandingMax: wireLimits.outstandingMax,
      },
      ...(principal && { principal }),
      serverTimeMs: this.#clock.wallMs(),
    }
    connection.answer('hello', id, { welcome })
  }

  /**
   * Refuses a `hello` with bad credentials. The refusal is delayed, and only a limited number of refusals are pending
   * at a time, so that an attacker gains nothing by guessing tokens quickly.
   */
  #deny(
    connection: Connection,
    {
      id,
      hi,
      why,
    }: { readonly id: number; readonly hi: RequestOf<'hello'>['hi']; readonly why: RefusalReason },
  ): void {
    const { stream } = connection
    const { client } = hi
    const arrival = arrivalOf(stream, hi)
    const ofToken = why === 'revoked' && hi.auth !== undefined ? this.#access.nameOfToken(hi.auth) : undefined
    const refused = { ...arrival, certified: ofToken ?? arrival.certified }
    // Do not record the refusal if an HTTP gateway sent the credentials on behalf of its caller. The gateway reports
    // the refusal itself, because only the gateway has the caller's address and can tell whether the caller really
    // tried to authenticate.
    const isForCaller = this.#isForCaller(stream, hi)
    if (!isForCaller) {
      this.#services.arrivals?.refused(refused, why)
      this.#services.history?.refused(refused, why)
    }
    connection.deny()
    this.#services.helloDenied()
    if (this.#deniedCount >= limits.helloDeniedMax) return connection.close()
    const { remote, distrust: reason = reasons[why] } = stream
    this.#rarely.warn('denied', { remote, client, why }, 'hello without good credentials')
    this.#deniedCount++
    this.#clock.after(limits.helloDeniedMs, () => {
      this.#deniedCount--
      const expected = expecting(expect('credentials'))
      const isFinal =
        why === 'revoked' && this.#mayRefuseFinally(hi) && this.#authenticate(stream, hi) === why
      const more = { ...(reason !== undefined && { reason }), ...(isFinal && { isFinal }) }
      const named = isForCaller && ofToken !== undefined && { name: ofToken }
      connection.refuse(id, 'denied', { ...expected, why, ...more, ...named })
      connection.close()
    })
  }

  /**
   * Returns true if the `hello` comes from an authenticated HTTP gateway and carries the credentials of the gateway's
   * caller.
   */
  #isForCaller(stream: ClientStream, { auth, behalf, client }: RequestOf<'hello'>['hi']): boolean {
    if (client !== GATEWAY || (auth ?? behalf) === undefined || 'via' in stream) return false
    return stream.distrust === undefined && maySpeakForOthers(this.#access, stream)
  }

  /**
   * Returns true if this node may tell a revoked client that the refusal is final. The leader always may. A follower's
   * ledger may still lack a certificate that was newly issued to that client. So a follower may only if a leader is
   * known and the client cannot reach it (`relay`).
   */
  #mayRefuseFinally({ relay }: RequestOf<'hello'>['hi']): boolean {
    const leader = this.#services.leader()?.node
    return leader !== undefined && (relay === true || leader === this.#services.identity().node)
  }

  notLeader(connection: Connection, id: number): void {
    const leader = this.#hintFor(connection)
    if (leader) connection.refuse(id, 'notLeader', { leader })
    else connection.refuse(id, 'noLeader')
  }

  tellLeader(connection: Connection): void {
    if (!connection.mayHearOfLeader()) return
    const leader = this.#hintFor(connection)
    connection.event({ event: 'leader', ...leader, term: leader && this.#services.term()?.term })
  }

  /**
   * Returns the leader's id and address to send to this client. A client that connected through the virtual address
   * (the IP address that moves with the leader) gets that address again, because the members' own addresses may be
   * behind a firewall.
   */
  #hintFor({ stream }: Connection): LeaderHint | undefined {
    const leader = this.#services.leader()
    return leader && this.#services.isVirtual(stream.local) ? { ...leader, address: stream.local! } : leader
  }
}

function arrivalOf({ identity, refusal, remote }: ClientStream, hi: RequestOf<'hello'>['hi']): Arrival {
  const shown = identity?.kind === 'client' ? identity.name : undefined
  return { certified: refusal ? refusal.name : (hi.behalf?.name ?? shown), client: hi.client, remote }
}
