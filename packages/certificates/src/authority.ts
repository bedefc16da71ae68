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
import { splitCertificates } from './trust.ts'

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
/** Health checks and `tranca` on the member's own machine. */
const OWN_MACHINE = ['localhost', '127.0.0.1', '::1']
/** Clocks of machines differ, by hours where one takes local time for UTC: a certificate is good from days before. */
const BACKDATED_MS = 3 * DAY_MS

/** Makes the authority of a cluster: ECDSA P-256, signs certificates of members and clients, nothing below them. */
export async function makeAuthority(cluster: string, validity: Validity): Promise<CertifiedKey> {
  const keys = await newKeys()
  const serialNumber = newSerial()
  const certificate = await X509CertificateGenerator.createSelfSigned({
    serialNumber,
    // Two authorities of a cluster differ by name, because some TLS libraries try only the first one of a name.
    name: `OU=id-${serialNumber.slice(0, 8)}, CN=Tranca authority of ${cluster}`,
    ...dates(validity),
    keys,
    signingAlgorithm: SIGNATURE,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      new SubjectAlternativeNameExtension([
        { type: 'url', value: `tranca://${cluster}/authority/${cluster}` },
      ]),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  })
  return { cert: pemOf(certificate), key: await keyPem(keys.privateKey) }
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
    const plain = readCertificate(cert, 'ca.crt')
    const [, cluster] = /(?:^|, )URI:tranca:\/\/([^/]+)\/authority\//.exec(plain.subjectAltName ?? '') ?? []
    if (cluster === undefined || !plain.ca) {
      throw new CertificateError(say('notAuthority'))
    }
    const certificate = new X509Certificate(cert)
    let privateKey: webcrypto.CryptoKey
    try {
      const der = PemConverter.decodeFirst(key)
      privateKey = await webcrypto.subtle.importKey('pkcs8', der, KEY_ALGORITHM, false, ['sign'])
    } catch {
      // The cause is left out: it may quote what it could not read.
      throw new CertificateError(say('keyUnreadable'))
    }
    return new Authority(cluster, certificate, privateKey)
  }

  /** A new key, and its certificate. */
  async issue(subject: Subject, validity: Validity): Promise<CertifiedKey> {
    const keys = await newKeys()
    const isMember = subject.kind === 'member'
    const usages = isMember
      ? [ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]
      : [ExtendedKeyUsage.clientAuth]
    const cert = await this.#sign(`CN=${subject.name}`, keys.publicKey, validity, [
      new ExtendedKeyUsageExtension(usages),
      new SubjectAlternativeNameExtension(namesOf(this.cluster, subject)),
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
    const kept = [ExtendedKeyUsageExtension, SubjectAlternativeNameExtension].map((kind) => {
      const extension = certificate.getExtension<Extension>(kind)
      if (extension === null) throw new CertificateError(say('noPurpose', { file }))
      return extension
    })
    const publicKey = key ?? (await certificate.publicKey.export())
    return await this.#sign(certificate.subject, publicKey, validity, kept)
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
      subject,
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

function namesOf(cluster: string, subject: Subject): JsonGeneralName[] {
  if (subject.kind !== 'member') {
    return [{ type: 'url', value: `tranca://${cluster}/${subject.kind}/${subject.name}` }]
  }
  const hosts = [...new Set([...subject.hosts, ...OWN_MACHINE, cluster])]
  const named = hosts.map((value): JsonGeneralName => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }))
  return [...named, { type: 'url', value: `tranca://${cluster}/member/${subject.id}` }]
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
