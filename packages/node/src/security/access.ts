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

/** The client or member that asks, as far as its identity was proved. */
export interface Principal {
  readonly role: Role
  /** Empty where nothing is asked for: then all are one. */
  readonly name: string
  /** The configuration says it. Absent: the client does. */
  readonly installation?: Installation
  /** Absent where nothing is asked for, and for people who have signed in at a gateway. */
  readonly credential?: Credential | undefined
  /** The gateway that speaks for it. */
  readonly speaker?: Principal
}

/** What somebody shows to get in. */
export interface Shown {
  readonly identity: Identity | undefined
  readonly certificate?: ShownCertificate | undefined
  readonly token: string | undefined
  /** For whom a gateway speaks, which has checked them: members and administrators are believed. */
  readonly behalf?: Behalf | undefined
}

const anybody: Principal = { role: 'admin', name: '' }
const ownProcess: Principal = { role: 'admin', name: PROBE_NAME }

/**
 * Decides who may connect, and with which role. With TLS or tokens in the configuration, everybody must prove
 * their identity. Without them (loopback, or `insecure: true`), everybody is an administrator.
 */
export class Access {
  /** Credentials are asked for. */
  isRequired = false
  rights = new Rights([])
  /** The cluster's list, as far as this member has applied it. */
  list: () => CredentialsView | undefined = () => undefined
  /** The ids of the keys of the authorities that it accepts for clients, by their fingerprints. */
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

  /** Lets this process sign in to its own member. It is made when it is first needed, and is never stored. */
  ownToken(): string {
    if (this.#ownToken === undefined) {
      const text = randomBytes(32).toString('hex')
      this.#ownToken = { text, digest: createHash('sha256').update(text).digest() }
    }
    return this.#ownToken.text
  }

  /** The tokens of the configuration. */
  get tokens(): Principal[] {
    return this.#tokens.map(({ principal }) => principal)
  }

  /**
   * Judges a client: a token that is shown must be right and decides; without one the certificate does.
   *
   * @returns who it is, or why it is refused
   */
  judge(shown: Shown): Principal | RefusalReason {
    const found = this.#prove(shown)
    return typeof found === 'string' ? found : (this.whyWithdrawn(found) ?? this.withInstallation(found))
  }

  /**
   * Why a client that has proved who it is may not come in, or may not stay.
   *
   * @param isRelayed another member has checked its token, by its own configuration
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

  /** The name of a token, also of one that is revoked. */
  nameOfToken(token: string): string | undefined {
    return this.#byToken(token)?.name
  }

  /** A client that was proved, here or by the member that relays it, and its installation type if the configuration says it. */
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

  /** @throws {NodeError} PEER_UNPROVED unless the certificate says that it belongs to this member */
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

  /** All are compared, each in constant time: how long it takes tells nothing of the tokens. */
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
