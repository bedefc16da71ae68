import { X509Certificate as NodeCertificate, randomBytes, webcrypto } from 'node:crypto'
import { isIP } from 'node:net'
import { say } from './texts.ts'
// The certificate library finds its parts through it, so it goes first.
import 'reflect-metadata'
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type Extension,
  type JsonGeneralName,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509'
import { CertificateError } from './errors.ts'
import {
  constraintsExtension,
  hostsOutside,
  mustPermit,
  permitsAll,
  permittedBy,
} from './name-constraints.ts'
import { OWN_MACHINE, permittedFor, plainHost, type Scope } from './permitted-names.ts'
import { clusterOfAuthority, hostsIn, splitCertificates } from './trust.ts'

export { hostsOutside, mustPermit, permitsAll, permittedBy, type Scope }

/** A certificate and its private key, both in PEM. */
export interface CertifiedKey {
  readonly cert: string
  readonly key: string
}

/** Whom a certificate is for: written into it as `tranca://CLUSTER/...` (docs/security.md). */
export type Subject =
  | {
      readonly kind: 'member'
      readonly id: number
      readonly name: string
      /** Host names and IP addresses by which clients and members reach it. */
      readonly hosts: readonly string[]
    }
  | { readonly kind: 'monitor' | 'client' | 'keyUser' | 'admin'; readonly name: string }

interface Validity {
  readonly nowMs: number
  readonly days: number
}

const KEY_ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' } as const
const SIGNATURE = { name: 'ECDSA', hash: 'SHA-256' } as const
const SERIAL_SIZE = 16
const DAY_MS = 86_400_000
const TLS_USAGES = [ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]
/** Clocks of machines differ, by hours where one takes local time for UTC: a certificate is good from days before. */
const BACKDATED_MS = 3 * DAY_MS

/**
 * Makes the authority of a cluster: ECDSA P-256, signs certificates of members and clients, nothing below them.
 *
 * @param scope without it, the authority can sign for any host
 */
export async function makeAuthority(
  cluster: string,
  validity: Validity,
  scope?: Scope,
): Promise<CertifiedKey> {
  const keys = await newKeys()
  const serialNumber = newSerial()
  // Two authorities of a cluster differ by name, because some TLS libraries try only the first one of a name.
  const name = `OU=id-${serialNumber.slice(0, 8)}, CN=Tranca authority of ${cluster}`
  const cert = await signItself(cluster, { serialNumber, name, ...dates(validity), keys }, scope)
  return { cert, key: await keyPem(keys.privateKey) }
}

/** The scope of an authority that follows the one of this certificate (PEM): all that it permits stays permitted. */
export function scopeAfter(authority: string, { hosts, permit = [] }: Scope): Scope {
  const { domains = [], networks = [] } = permittedBy(authority) ?? {}
  // `permittedFor` decides anew about the cluster's name.
  const cluster = plainHost(clusterOf(authority))
  const isOnlyName = (domain: string) => domain === cluster && permittedBy(authority)!.closed.includes(domain)
  return { hosts, permit: [...domains.filter((domain) => !isOnlyName(domain)), ...networks, ...permit] }
}

/**
 * The same authority with a certificate that also permits these hosts; `pair` itself if it does so already. All that it
 * has signed stays valid. A verifier needs the new certificate to accept the new hosts.
 */
export async function widenAuthority(pair: CertifiedKey, hosts: readonly string[]): Promise<CertifiedKey> {
  const outside = hostsOutside(pair.cert, hosts)
  if (outside.length === 0) return pair
  const { notAfter, notBefore, publicKey, subject } = new X509Certificate(pair.cert)
  const keys = { publicKey: await publicKey.export(), privateKey: await readKey(pair.key) }
  const fields = { serialNumber: newSerial(), name: subject, notBefore, notAfter, keys }
  const scope = scopeAfter(pair.cert, { hosts: outside })
  return { cert: await signItself(clusterOf(pair.cert), fields, scope), key: pair.key }
}

async function signItself(
  cluster: string,
  fields: {
    serialNumber: string
    name: string
    notBefore: Date
    notAfter: Date
    keys: webcrypto.CryptoKeyPair
  },
  scope: Scope | undefined,
): Promise<string> {
  const certificate = await X509CertificateGenerator.createSelfSigned({
    ...fields,
    signingAlgorithm: SIGNATURE,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      // It vouches for no code and no mail.
      new ExtendedKeyUsageExtension(TLS_USAGES),
      ...(scope === undefined ? [] : [constraintsExtension(permittedFor(cluster, scope))]),
      new SubjectAlternativeNameExtension([
        { type: 'url', value: `tranca://${cluster}/authority/${cluster}` },
      ]),
      await SubjectKeyIdentifierExtension.create(fields.keys.publicKey),
    ],
  })
  return pemOf(certificate)
}

function clusterOf(authority: string): string {
  const cluster = clusterOfAuthority(readCertificate(authority, 'ca.crt'))
  if (cluster === undefined) throw new CertificateError(say('notAuthority'))
  return cluster
}

async function readKey(pem: string): Promise<webcrypto.CryptoKey> {
  try {
    const der = PemConverter.decodeFirst(pem)
    return await webcrypto.subtle.importKey('pkcs8', der, KEY_ALGORITHM, false, ['sign'])
  } catch {
    // The cause is left out: it may quote what it could not read.
    throw new CertificateError(say('keyUnreadable'))
  }
}

/** An authority that can sign. */
export class Authority {
  readonly cluster: string
  readonly #certificate: X509Certificate
  readonly #key: webcrypto.CryptoKey

  private constructor(cluster: string, certificate: X509Certificate, key: webcrypto.CryptoKey) {
    this.cluster = cluster
    this.#certificate = certificate
    this.#key = key
  }

  /** @throws CertificateError `CERT_UNUSABLE` if the two do not belong together, or are no authority of a cluster */
  static async open({ cert, key }: CertifiedKey): Promise<Authority> {
    const cluster = clusterOf(cert)
    return new Authority(cluster, new X509Certificate(cert), await readKey(key))
  }

  /** @throws HostNotPermittedError `HOST_NOT_PERMITTED` if it cannot sign for one of them */
  mustPermit(hosts: readonly string[]): void {
    mustPermit(pemOf(this.#certificate), hosts)
  }

  /** A new key, and its certificate. */
  async issue(subject: Subject, validity: Validity): Promise<CertifiedKey> {
    const keys = await newKeys()
    const isMember = subject.kind === 'member'
    const hosts = isMember ? [...subject.hosts, ...OWN_MACHINE, this.cluster] : []
    const uri = `tranca://${this.cluster}/${subject.kind}/${isMember ? subject.id : subject.name}`
    const usages = isMember ? TLS_USAGES : [ExtendedKeyUsage.clientAuth]
    const cert = await this.#sign(`CN=${subject.name}`, keys.publicKey, validity, [
      new ExtendedKeyUsageExtension(usages),
      this.#names(hosts, [{ type: 'url', value: uri }]),
    ])
    return { cert, key: await keyPem(keys.privateKey) }
  }

  /** The same key and names, for a new time: the private key is not needed, so it stays where it is. */
  renew(pem: string, file: string, validity: Validity): Promise<string> {
    return this.#signAgain(pem, file, validity)
  }

  /** The same names, with a new key. */
  async rekey(pem: string, file: string, validity: Validity): Promise<CertifiedKey> {
    const keys = await newKeys()
    const cert = await this.#signAgain(pem, file, validity, keys.publicKey)
    return { cert, key: await keyPem(keys.privateKey) }
  }

  async #signAgain(
    pem: string,
    file: string,
    validity: Validity,
    key?: webcrypto.CryptoKey,
  ): Promise<string> {
    const old = readCertificate(pem, file)
    if (!old.subjectAltName?.includes(`URI:tranca://${this.cluster}/`) || old.ca) {
      throw new CertificateError(say('otherCluster', { file, cluster: this.cluster }))
    }
    const certificate = new X509Certificate(pem)
    const usages = certificate.getExtension(ExtendedKeyUsageExtension)
    const names = certificate.getExtension(SubjectAlternativeNameExtension)
    if (usages === null || names === null) throw new CertificateError(say('noPurpose', { file }))
    const others = names.names.toJSON().filter(({ type }) => type !== 'dns' && type !== 'ip')
    const kept = [usages, this.#names(hostsIn(old), others)]
    const publicKey = key ?? (await certificate.publicKey.export())
    return await this.#sign(certificate.subject, publicKey, validity, kept)
  }

  /** The cluster's own name is left out where the authority could not be made for it, as for `com`. */
  #names(all: readonly string[], others: readonly JsonGeneralName[]): Extension {
    const unnamed = hostsOutside(pemOf(this.#certificate), [this.cluster]).map(plainHost)
    const hosts = [...new Set(all.map(plainHost))].filter((host) => !unnamed.includes(host))
    this.mustPermit(hosts)
    const named = hosts.map((value): JsonGeneralName => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }))
    return new SubjectAlternativeNameExtension([...named, ...others])
  }

  async #sign(
    subject: string,
    publicKey: webcrypto.CryptoKey,
    validity: Validity,
    extensions: readonly Extension[],
  ): Promise<string> {
    const authority = this.#certificate
    mustBeValid(authority, validity.nowMs)
    const { notBefore, notAfter } = dates(validity)
    const certificate = await X509CertificateGenerator.create({
      serialNumber: newSerial(),
      subject: permittedBy(pemOf(authority)) === undefined ? subject : unlikeHost(subject),
      issuer: authority.subject,
      notBefore,
      // Nothing outlives its authority: such a certificate would be refused before its own end.
      notAfter: notAfter < authority.notAfter ? notAfter : authority.notAfter,
      publicKey,
      signingKey: this.#key,
      signingAlgorithm: SIGNATURE,
      extensions: [
        new BasicConstraintsExtension(false, undefined, true),
        new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
        ...extensions,
        await AuthorityKeyIdentifierExtension.create(authority.publicKey),
        await SubjectKeyIdentifierExtension.create(publicKey),
      ],
    })
    const pem = pemOf(certificate)
    const authorityKey = new NodeCertificate(pemOf(authority)).publicKey
    if (!new NodeCertificate(pem).verify(authorityKey)) {
      throw new CertificateError(say('otherKey'))
    }
    return pem
  }
}

/** Nobody accepts a certificate whose authority is not valid. */
function mustBeValid({ notAfter, notBefore }: X509Certificate, nowMs: number): void {
  const dayOf = (time: Date | number) => new Date(time).toISOString().slice(0, 10)
  const today = dayOf(nowMs)
  if (nowMs >= notAfter.getTime()) throw new CertificateError(say('ended', { day: dayOf(notAfter), today }))
  if (nowMs < notBefore.getTime())
    throw new CertificateError(say('notBegun', { day: dayOf(notBefore), today }))
}

/** All certificates of a file: an authority and the one that follows it are in one. @throws CertificateError */
export function readCertificates(pem: string, file: string): NodeCertificate[] {
  const found = splitCertificates(pem)
  return (found.length > 0 ? found : [pem]).map((each) => readCertificate(each, file))
}

/** @throws CertificateError `CERT_UNUSABLE` */
export function readCertificate(pem: string, file: string): NodeCertificate {
  try {
    return new NodeCertificate(pem)
  } catch {
    throw new CertificateError(say('noCertificate', { file }))
  }
}

/** OpenSSL takes a common name such as `maria.silva` for a host, and holds it against the name constraints. */
function unlikeHost(subject: string): string {
  return subject.replace(
    /^CN=([\w-]*\.[\w.-]*)$/,
    (_, name: string) => `CN=${name.replaceAll('.', ' ').trim()}`,
  )
}

function dates({ nowMs, days }: Validity): { notBefore: Date; notAfter: Date } {
  return { notBefore: new Date(nowMs - BACKDATED_MS), notAfter: new Date(nowMs + days * DAY_MS) }
}

/** Positive, so the first bit is clear; and without a zero in front, which would be printed by some only. */
function newSerial(): string {
  const bytes = randomBytes(SERIAL_SIZE)
  bytes[0] = (bytes[0]! & 0x7f) | 0x40
  return bytes.toString('hex')
}

function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(KEY_ALGORITHM, true, ['sign', 'verify'])
}

async function keyPem(key: webcrypto.CryptoKey): Promise<string> {
  const der = await webcrypto.subtle.exportKey('pkcs8', key)
  return `${PemConverter.encode(der, PemConverter.PrivateKeyTag)}\n`
}

function pemOf(certificate: X509Certificate): string {
  return `${certificate.toString('pem')}\n`
}
