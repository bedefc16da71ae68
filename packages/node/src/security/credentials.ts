import { constants, X509Certificate } from 'node:crypto'
import { statSync } from 'node:fs'
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls'
import { certificatesIn, fingerprintOf, issuerOf } from '@tranca/certificates'
import { userName } from '@tranca/storage'
import { forSystem } from '@tranca/tool/internal/system-advice'
import { readPem } from '@tranca/tool/saved-file'
import { fill } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import {
  type CertificateRefusal,
  type Identity,
  identityOf,
  type ShownCertificate,
} from '../environment/identity.ts'
import { NodeError } from '../errors.ts'
import { limits } from '../limits.ts'
import { keyIdOf } from './credential.ts'

/** The bundle of all public authorities has a quarter of a megabyte. */
const CERTIFICATES_SIZE_MAX = 16 * 1024 * 1024

/** Files in PEM, by absolute path. Each of `ca` and `cert` may hold several certificates. */
export interface CredentialFiles {
  /** Whom this end believes. */
  readonly ca: string
  /** Its own certificate, with those between it and the authority. */
  readonly cert: string
  readonly key: string
}

interface Loaded {
  readonly options: SecureContextOptions
  readonly context: SecureContext
  readonly notAfterMs: number
  readonly identity: Identity | undefined
  readonly subject: string
  readonly authorities: readonly { readonly certificate: X509Certificate; readonly fingerprint: string }[]
  readonly authorityKeys: ReadonlyMap<string, string>
  /** Fingerprint of the one of them that signed the own certificate. */
  readonly issuer: string | undefined
}

/**
 * A certificate and its key, read again when the files change: connections made from then on use the new
 * ones. New files that cannot be used (half written, key of another certificate) are complained about in the
 * log, and the old ones stay in use.
 */
export class Credentials {
  /** Grows with each set of files that was taken into use. */
  version = 1
  readonly #field: string
  readonly #files: CredentialFiles
  readonly #logger: Logger
  readonly #keyIds = new Map<string, string>()
  #stamp: string
  #loaded: Loaded
  #warnedMs = performance.now()

  /**
   * @param field the configuration's name for these files, for complaints
   * @throws {NodeError} CONFIG_INVALID
   */
  constructor(field: string, files: CredentialFiles, logger: Logger) {
    this.#field = field
    this.#files = files
    this.#logger = logger
    this.#stamp = stampOf(files)
    this.#loaded = load(field, files)
    if (isUnaccepted(this.#loaded)) logger.error(unaccepted(field, files).message)
    this.#warnOfEnd()
  }

  get options(): SecureContextOptions {
    return this.#loaded.options
  }

  get context(): SecureContext {
    return this.#loaded.context
  }

  /** Whom the certificate names: the field is there only if it is one of Tranca's own. */
  get identity(): Identity | undefined {
    return this.#loaded.identity
  }

  /** End of the certificate's validity, epoch milliseconds. */
  get notAfterMs(): number {
    return this.#loaded.notAfterMs
  }

  /** The accepted authorities, and the one of them that signed the own certificate. */
  get trust(): { authorities: { fingerprint: string; endMs: number }[]; issuer: string } {
    const { authorities, issuer = '' } = this.#loaded
    const listed = authorities.map(({ certificate, fingerprint }) => {
      return { fingerprint, endMs: Date.parse(certificate.validTo) }
    })
    return { authorities: listed, issuer }
  }

  /** Ids of the accepted authorities' keys, by their fingerprints. An authority that is widened keeps only its key. */
  get authorityKeys(): ReadonlyMap<string, string> {
    return this.#loaded.authorityKeys
  }

  /** @param shown a certificate that TLS has verified */
  describe(shown: X509Certificate): ShownCertificate {
    const issuer = this.#loaded.authorities.find(({ certificate }) => shown.checkIssued(certificate))
    return {
      endMs: Date.parse(shown.validTo),
      authority: issuer?.fingerprint ?? '',
      keyId: this.#keyIdOf(shown),
    }
  }

  /** To export a key takes a good part of the time of a handshake, and after a failover all clients make one. */
  #keyIdOf(shown: X509Certificate): string {
    const { fingerprint256 } = shown
    const keyId = this.#keyIds.get(fingerprint256) ?? keyIdOf(shown)
    if (this.#keyIds.size >= limits.clientCertificatesMax) this.#keyIds.clear()
    this.#keyIds.set(fingerprint256, keyId)
    return keyId
  }

  /** TLS names only the last of a certificate's faults, so the signature is checked here. */
  refusalOf(shown: X509Certificate): CertificateRefusal {
    const identity = identityOf(shown)
    const name = identity?.kind === 'client' ? identity.name : undefined
    const isOurs = this.#loaded.authorities.some(
      ({ certificate }) => shown.checkIssued(certificate) && shown.verify(certificate.publicKey),
    )
    if (isOurs && Date.parse(shown.validTo) < Date.now()) return { name, reason: 'certificateEnded' }
    if (isOurs && Date.parse(shown.validFrom) > Date.now()) return { name, reason: 'certificateNotYetValid' }
    return { name, reason: 'unknownAuthority' }
  }

  /**
   * Looks whether the files have changed. Every port does so before each handshake: once a member reports that it accepts
   * an authority, all of its ports must accept it.
   */
  refresh(): this {
    if (performance.now() - this.#warnedMs > limits.certificateWarningPauseMs) this.#warnOfEnd()
    const stamp = stampOf(this.#files)
    if (stamp === this.#stamp) return this
    this.#stamp = stamp
    try {
      const loaded = load(this.#field, this.#files)
      refuseAnother(this.#field, this.#files, this.#loaded, loaded)
      if (isUnaccepted(loaded) && this.#loaded.issuer !== undefined)
        throw unaccepted(this.#field, this.#files)
      this.#loaded = loaded
      this.version++
      const until = new Date(this.#loaded.notAfterMs).toISOString()
      this.#logger.info({ subject: this.#loaded.subject, until }, 'certificate read again')
      this.#warnOfEnd()
    } catch (error) {
      this.#logger.error({ err: error }, 'the new certificate cannot be used; the old one stays in use')
    }
    return this
  }

  #warnOfEnd(): void {
    this.#warnedMs = performance.now()
    const { subject, notAfterMs } = this.#loaded
    const leftMs = notAfterMs - Date.now()
    if (leftMs > limits.certificateWarningMs) return
    const until = new Date(notAfterMs).toISOString()
    this.#logger.warn(
      { subject, until },
      leftMs > 0 ? 'the certificate ends soon' : 'the certificate has ended',
    )
  }
}

/** A member that was given another member's files would look well, and nobody would speak with it. */
function refuseAnother(field: string, files: CredentialFiles, before: Loaded, now: Loaded): void {
  const [was, is] = [before, now].map(({ identity, subject }) => holderOf(identity) ?? subject)
  if (was === is) return
  throw new NodeError('CONFIG_INVALID', `${field}.cert: ${files.cert} is of ${is}, expected one of ${was}`)
}

/** Members accept the same authorities. A certificate that only clients see may come from another authority. */
function isUnaccepted({ identity, issuer }: Loaded): boolean {
  return identity?.kind === 'member' && issuer === undefined
}

function unaccepted(field: string, { ca, cert }: CredentialFiles): NodeError {
  const message = `${field}.cert: ${cert} is of another authority, expected one that ${ca} accepts`
  return new NodeError('CONFIG_INVALID', message)
}

/** The same in each of its certificates, which differ by their serial numbers. */
function holderOf(identity: Identity | undefined): string | undefined {
  if (identity === undefined) return undefined
  return `${identity.cluster}/${identity.kind === 'member' ? identity.id : identity.name}`
}

/** What tells one state of the files from another; one that cannot be looked at counts as one more, by its reason. */
function stampOf(files: CredentialFiles): string {
  const parts = [files.ca, files.cert, files.key].map((file) => {
    try {
      const found = statSync(file)
      return `${found.mtimeMs}:${found.size}:${found.ino}`
    } catch (error) {
      return (error as NodeJS.ErrnoException).code ?? '-'
    }
  })
  return parts.join(' ')
}

function load(field: string, files: CredentialFiles): Loaded {
  const ca = read(field, 'ca', files.ca, readCertificates)
  const cert = read(field, 'cert', files.cert, readCertificates)
  const key = read(field, 'key', files.key, (file) => readPem(file, { ownerOnly: true }))
  try {
    const certificate = new X509Certificate(cert)
    const options: SecureContextOptions = {
      ca,
      cert,
      key,
      minVersion: 'TLSv1.3',
      // A connection begins with a whole handshake, so that whoever was shut out stays out.
      secureOptions: constants.SSL_OP_NO_TICKET,
    }
    const authorities = certificatesIn(ca).map((certificate) => ({
      certificate,
      fingerprint: fingerprintOf(certificate),
    }))
    return {
      options,
      context: createSecureContext(options),
      notAfterMs: Date.parse(certificate.validTo),
      identity: identityOf(certificate),
      subject: certificate.subject,
      authorities,
      authorityKeys: new Map(authorities.map((one) => [one.fingerprint, keyIdOf(one.certificate)])),
      issuer: issuerOf(cert, ca),
    }
  } catch (cause) {
    const { message } = cause as Error
    throw new NodeError('CONFIG_INVALID', `${field}: ${files.cert} with ${files.key}: ${message}`, { cause })
  }
}

function readCertificates(file: string): string {
  const text = readPem(file, { sizeMax: CERTIFICATES_SIZE_MAX })
  if (!text.includes('-----BEGIN CERTIFICATE-----'))
    throw new Error(`${file}: the file has no certificate (PEM)`)
  return text
}

/** Files that root has copied are the usual case. */
function whyUnread(error: unknown, file: string): string {
  const { cause, message } = error as Error
  // Windows says EPERM.
  if (!['EACCES', 'EPERM'].includes((cause as NodeJS.ErrnoException | undefined)?.code ?? '')) return message
  const text = "{file}: user {user} runs the node, but may not read the file: 'chown {user} {file}'"
  return fill(forSystem(text), { file, user: userName() })
}

function read(field: string, name: string, file: string, reader: (file: string) => string): string {
  try {
    return reader(file)
  } catch (cause) {
    throw new NodeError('CONFIG_INVALID', `${field}.${name}: ${whyUnread(cause, file)}`, { cause })
  }
}
