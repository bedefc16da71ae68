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

/**
 * The size limit for a file of certificates. For comparison, the bundle of all public certificate authorities has a
 * quarter of a megabyte.
 */
const CERTIFICATES_SIZE_MAX = 16 * 1024 * 1024

/** The absolute paths of the PEM files for one TLS endpoint. Each of `ca` and `cert` may hold several certificates. */
export interface CredentialFiles {
  /** The file with the certificate authorities that this endpoint trusts. */
  readonly ca: string
  /** The file with this endpoint's own certificate, followed by any intermediate certificates. */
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
  /**
   * The fingerprint of the trusted authority that signed this endpoint's own certificate. Undefined if no trusted
   * authority did.
   */
  readonly issuer: string | undefined
}

/**
 * A TLS certificate and its private key, which are reloaded when their files change. New connections then use the new
 * certificate. If the new files are unusable (half written, or with the key of another certificate), an error is logged
 * and the old certificate stays in use.
 */
export class Credentials {
  /** A counter that increases each time that changed certificate files are loaded successfully. */
  version = 1
  readonly #field: string
  readonly #files: CredentialFiles
  readonly #logger: Logger
  readonly #keyIds = new Map<string, string>()
  #stamp: string
  #loaded: Loaded
  #warnedMs = performance.now()

  /**
   * @param field the name of the setting for these certificate files, which error messages quote
   * @throws {NodeError} CONFIG_INVALID if the files are unusable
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

  /** The member or client that the certificate identifies. Undefined if the certificate has no Tranca identity. */
  get identity(): Identity | undefined {
    return this.#loaded.identity
  }

  /** The expiry time of the certificate, in epoch milliseconds. */
  get notAfterMs(): number {
    return this.#loaded.notAfterMs
  }

  /**
   * The trusted certificate authorities, and the fingerprint of the authority that signed this endpoint's own
   * certificate ('' if none did).
   */
  get trust(): { authorities: { fingerprint: string; endMs: number }[]; issuer: string } {
    const { authorities, issuer = '' } = this.#loaded
    const listed = authorities.map(({ certificate, fingerprint }) => {
      return { fingerprint, endMs: Date.parse(certificate.validTo) }
    })
    return { authorities: listed, issuer }
  }

  /**
   * The ids of the public keys of the trusted certificate authorities, by fingerprint. When an authority's certificate
   * is reissued to permit more hosts, its fingerprint changes, but its key stays the same.
   */
  get authorityKeys(): ReadonlyMap<string, string> {
    return this.#loaded.authorityKeys
  }

  /**
   * Returns the expiry time, the signing authority and the key id of the other side's certificate.
   *
   * @param shown a certificate that TLS has verified
   */
  describe(shown: X509Certificate): ShownCertificate {
    const issuer = this.#loaded.authorities.find(({ certificate }) => shown.checkIssued(certificate))
    return {
      endMs: Date.parse(shown.validTo),
      authority: issuer?.fingerprint ?? '',
      keyId: this.#keyIdOf(shown),
    }
  }

  /**
   * Returns the id of a certificate's public key, from a cache if possible. Exporting the key takes a large part of the
   * time of a TLS handshake, and after a failover all clients make a handshake.
   */
  #keyIdOf(shown: X509Certificate): string {
    const { fingerprint256 } = shown
    const keyId = this.#keyIds.get(fingerprint256) ?? keyIdOf(shown)
    if (this.#keyIds.size >= limits.clientCertificatesMax) this.#keyIds.clear()
    this.#keyIds.set(fingerprint256, keyId)
    return keyId
  }

  /**
   * Returns the reason why TLS refused a client's certificate. TLS reports only the last of a certificate's faults, so
   * this method checks the signature itself.
   */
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
   * Reloads the certificate files if they have changed. Every port calls this before each TLS handshake: once a member
   * reports that it accepts a certificate authority, all of its ports must accept that authority.
   */
  refresh(): this {
    if (performance.now() - this.#warnedMs > limits.certificateWarningPauseMs) this.#warnOfEnd()
    const stamp = stampOf(this.#files)
    if (stamp === this.#stamp) return this
    this.#stamp = stamp
    try {
      const loaded = load(this.#field, this.#files)
      refuseOtherHolder(this.#field, this.#files, this.#loaded, loaded)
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

/**
 * Throws if a reloaded certificate belongs to another holder than the previous certificate. A member that was given
 * another member's files would look healthy, but all other members would refuse its connections.
 */
function refuseOtherHolder(field: string, files: CredentialFiles, before: Loaded, now: Loaded): void {
  const [was, is] = [before, now].map(({ identity, subject }) => holderOf(identity) ?? subject)
  if (was === is) return
  throw new NodeError('CONFIG_INVALID', `${field}.cert: ${files.cert} is of ${is}, expected one of ${was}`)
}

/**
 * Returns true if a member's certificate is not signed by any authority that this member trusts. All members trust the
 * same authorities, so the other members would refuse it too. A certificate that only clients see may come from another
 * authority.
 */
function isUnaccepted({ identity, issuer }: Loaded): boolean {
  return identity?.kind === 'member' && issuer === undefined
}

function unaccepted(field: string, { ca, cert }: CredentialFiles): NodeError {
  const message = `${field}.cert: ${cert} is of another authority, expected one that ${ca} accepts`
  return new NodeError('CONFIG_INVALID', message)
}

/**
 * Returns the cluster and the member id or client name of a certificate's holder. The result is the same for all
 * certificates of one holder, because it leaves out the serial number.
 */
function holderOf(identity: Identity | undefined): string | undefined {
  if (identity === undefined) return undefined
  return `${identity.cluster}/${identity.kind === 'member' ? identity.id : identity.name}`
}

/**
 * Returns a string that changes whenever one of the certificate files changes. If `stat` fails for a file, the error
 * code takes the place of that file's metadata.
 */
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
      // Disable TLS session tickets, so that every connection makes a full handshake. A client that has lost its access
      // cannot get back in by resuming a TLS session.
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

/**
 * Returns the message for a certificate or key file that cannot be read. For a permission error, the message advises
 * `chown`, because the usual cause is that root has copied the file.
 */
function readErrorMessage(error: unknown, file: string): string {
  const { cause, message } = error as Error
  // A missing permission is EACCES, or EPERM on Windows. All other errors keep their own message.
  if (!['EACCES', 'EPERM'].includes((cause as NodeJS.ErrnoException | undefined)?.code ?? '')) return message
  const text = "{file}: user {user} runs the node, but may not read the file: 'chown {user} {file}'"
  return fill(forSystem(text), { file, user: userName() })
}

function read(field: string, name: string, file: string, reader: (file: string) => string): string {
  try {
    return reader(file)
  } catch (cause) {
    throw new NodeError('CONFIG_INVALID', `${field}.${name}: ${readErrorMessage(cause, file)}`, { cause })
  }
}
