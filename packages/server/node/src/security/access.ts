import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import type { CredentialsView } from '@tranca/ledger'
import type { Behalf, RequestOf, Role } from '@tranca/protocol'
import type { Config } from '../config/schema.ts'
import { type Identity, plainSerial, type ShownCertificate } from '../environment/identity.ts'
import { PROBE_NAME } from '../environment/probe-endpoint.ts'
import { NodeError } from '../errors.ts'
import { type Credential, isToken, tokenCredential } from './credential.ts'
import type { RefusalReason } from './refused-clients.ts'
import { Rights } from './rights.ts'

type Installation = RequestOf<'session.open'>['installation']

/** The authenticated identity of the client or member that sends a request. */
export interface Principal {
  readonly role: Role
  /**
   * The authenticated name of the client. It is empty if the cluster requires no credentials, and all clients then
   * share one identity.
   */
  readonly name: string
  /**
   * The installation type, such as production or homologation (test), that the configuration assigns to this client. If
   * absent, the client declares its type itself.
   */
  readonly installation?: Installation
  /**
   * The certificate or token that the client authenticated with. Absent if the cluster requires no credentials, and for
   * people who have signed in at an HTTP gateway.
   */
  readonly credential?: Credential | undefined
  /** The identity of the HTTP gateway that sends requests on behalf of this client. */
  readonly speaker?: Principal
}

/** The credentials that a client presents when it connects. */
export interface Shown {
  readonly identity: Identity | undefined
  readonly certificate?: ShownCertificate | undefined
  readonly token: string | undefined
  /**
   * The caller on whose behalf an HTTP gateway connects, and whom that gateway has authenticated. This is trusted only
   * if the gateway has the credentials of a member or an administrator.
   */
  readonly behalf?: Behalf | undefined
}

const anybody: Principal = { role: 'admin', name: '' }
const ownProcess: Principal = { role: 'admin', name: PROBE_NAME }

/**
 * Decides which clients may connect, and with which role. If the configuration has TLS or tokens, every client must
 * authenticate. Without them (on loopback, or with `insecure: true`), every client is an administrator.
 */
export class Access {
  /** True if clients must authenticate with a certificate or a token. */
  isRequired = false
  rights = new Rights([])
  /**
   * Returns the cluster's replicated list of client credentials and their revocations, as far as this member has
   * applied the log.
   */
  list: () => CredentialsView | undefined = () => undefined
  /**
   * Returns the key ids of the certificate authorities that this member accepts for clients, by the fingerprint of each
   * authority's certificate.
   */
  authorityKeys: () => ReadonlyMap<string, string> = () => new Map()
  readonly #cluster: string
  #tokens: readonly { readonly principal: Principal; readonly digest: Buffer }[] = []
  #ownToken: { readonly text: string; readonly digest: Buffer } | undefined
  #revoked: ReadonlySet<string> = new Set()
  #installations: ReadonlyMap<string, Installation> = new Map()

  constructor(config: Pick<Config, 'cluster' | 'tls' | 'access'>) {
    this.#cluster = config.cluster
    this.reload(config)
  }

  reload(config: Pick<Config, 'tls' | 'access'>): void {
    const { tokens, installations, revoked, rights } = config.access
    this.#installations = new Map(Object.entries(installations))
    this.rights = new Rights(rights)
    this.isRequired = config.tls !== undefined || tokens.length > 0
    this.#revoked = new Set(revoked.map(plainSerial))
    this.#tokens = tokens.map(({ name, role, sha256 }) => ({
      principal: { name, role, credential: tokenCredential(sha256) },
      digest: Buffer.from(sha256, 'hex'),
    }))
  }

  /**
   * Returns the token with which this process signs in to its own member. The token is generated on first use, and
   * exists only in memory.
   */
  ownToken(): string {
    if (this.#ownToken === undefined) {
      const text = randomBytes(32).toString('hex')
      this.#ownToken = { text, digest: createHash('sha256').update(text).digest() }
    }
    return this.#ownToken.text
  }

  /** The identities (name, role and credential) of the access tokens in the configuration. */
  get tokens(): Principal[] {
    return this.#tokens.map(({ principal }) => principal)
  }

  /**
   * Authenticates a client. If the client presents a token, the token must be valid, and it determines the identity.
   * Without a token, the client's certificate determines the identity.
   *
   * @returns the client's identity, or the reason why the client is refused
   */
  judge(shown: Shown): Principal | RefusalReason {
    const found = this.#prove(shown)
    return typeof found === 'string' ? found : (this.whyWithdrawn(found) ?? this.withInstallation(found))
  }

  /**
   * Returns the reason why an authenticated client must be refused or disconnected, such as a revoked certificate.
   * Returns undefined if the client's credential is still valid.
   *
   * @param isRelayed true if another member has checked the client's token against its own configuration
   */
  whyWithdrawn(principal: Principal, isRelayed = false): RefusalReason | undefined {
    const { credential, name, role, speaker } = principal
    const ofSpeaker = speaker && this.whyWithdrawn(speaker)
    if (ofSpeaker !== undefined || credential === undefined) return ofSpeaker
    if (this.list()?.isRefused(name, credential)) return 'revoked'
    if (!isToken(credential)) return this.#revoked.has(credential.serial) ? 'certificateRevoked' : undefined
    const isIt = ({ principal: known }: { readonly principal: Principal }) =>
      known.credential?.serial === credential.serial && known.name === name && known.role === role
    return isRelayed || this.#tokens.some(isIt) ? undefined : 'badToken'
  }

  /**
   * Returns the client name of an access token, even if the token is revoked. Returns undefined for an unknown token.
   */
  nameOfToken(token: string): string | undefined {
    return this.#byToken(token)?.name
  }

  /**
   * Adds the installation type (such as production or homologation) from the configuration to the identity of an
   * authenticated client. The identity stays unchanged for an administrator, or if the configuration assigns no types.
   * The client may have been authenticated by the member that relays it.
   */
  withInstallation(proved: Principal): Principal {
    if (this.#installations.size === 0 || proved.role === 'admin') return proved
    return { ...proved, installation: this.#installations.get(proved.name) ?? 'production' }
  }

  #prove(shown: Shown): Principal | RefusalReason {
    const { behalf, certificate, identity, token } = shown
    if (!this.isRequired) return behalf ? { role: behalf.role, name: behalf.name } : anybody
    if (behalf !== undefined) return this.#onBehalf(shown, behalf)
    if (token !== undefined) return this.#byToken(token) ?? 'badToken'
    if (identity === undefined) return 'noCredentials'
    if (identity.kind !== 'client' || identity.cluster !== this.#cluster) return 'notAClient'
    return {
      role: identity.role,
      name: identity.name,
      credential: credentialOf(identity.serial, certificate),
    }
  }

  #onBehalf(shown: Shown, { certificate, name, role, serial }: Behalf): Principal | RefusalReason {
    const { identity, token } = shown
    const isMember = token === undefined && identity?.kind === 'member' && identity.cluster === this.#cluster
    const speaker: Principal | RefusalReason = isMember
      ? { role: 'admin', name: PROBE_NAME, credential: credentialOf(identity.serial) }
      : this.#prove({ ...shown, behalf: undefined })
    if (typeof speaker === 'string') return speaker
    if (speaker.role !== 'admin') return 'notAClient'
    return {
      name,
      role,
      speaker,
      ...(serial && { credential: credentialOf(plainSerial(serial), certificate) }),
    }
  }

  /**
   * Checks that a certificate identifies the member with the given id in this cluster, and is not revoked.
   *
   * @throws {NodeError} PEER_UNPROVED if the check fails
   */
  proveMember(identity: Identity | undefined, id: number): void {
    const isMember = identity?.kind === 'member' && identity.id === id
    if (isMember && this.#isGood(identity)) return
    throw new NodeError(
      'PEER_UNPROVED',
      `the certificate is for ${nameOf(identity)}, expected tranca://${this.#cluster}/member/${id}, not revoked`,
    )
  }

  #isGood(identity: Identity): boolean {
    return identity.cluster === this.#cluster && !this.#revoked.has(identity.serial)
  }

  /**
   * Returns the identity that an access token belongs to. Every known token is compared, each in constant time, so that
   * the duration reveals nothing about the tokens.
   */
  #byToken(token: string): Principal | undefined {
    const digest = createHash('sha256').update(token).digest()
    let found = this.#ownToken && timingSafeEqual(this.#ownToken.digest, digest) ? ownProcess : undefined
    for (const known of this.#tokens) {
      if (timingSafeEqual(known.digest, digest)) found = known.principal
    }
    return found
  }
}

function credentialOf(serial: string, certificate?: ShownCertificate): Credential {
  return {
    serial: serial || '0',
    keyId: certificate?.keyId ?? '',
    endMs: Math.max(0, certificate?.endMs ?? 0),
    ...(certificate?.authority && { authority: certificate.authority }),
  }
}

function nameOf(identity: Identity | undefined): string {
  if (identity === undefined) return 'no member or client of a cluster'
  const who = identity.kind === 'member' ? `member/${identity.id}` : `${identity.role}/${identity.name}`
  return `tranca://${identity.cluster}/${who}`
}
