import type { Clock } from '../environment/clock.ts'
import type { ShownCertificate } from '../environment/identity.ts'
import { limits } from '../limits.ts'

/** The certificate with which a client proved its name and role. */
export interface ClientCertificate extends ShownCertificate {
  readonly name: string
  readonly role: string
  readonly serial?: string | undefined
}

interface Seen extends ClientCertificate {
  readonly seenMs: number
  readonly isConnected: boolean
}

/**
 * Tracks the certificates that clients use, so that administrators can be warned about a certificate that expires soon
 * or comes from an old authority. Clients that connect only occasionally are remembered for a while after they
 * disconnect.
 */
export class ClientCertificates {
  readonly #clock: Pick<Clock, 'wallMs'>
  readonly #open = new Map<object, ClientCertificate>()
  /** The last certificate of each client; the client that was seen longest ago comes first. */
  readonly #last = new Map<string, Seen>()

  constructor(clock: Pick<Clock, 'wallMs'>) {
    this.#clock = clock
  }

  opened(connection: object, certificate: ClientCertificate): void {
    this.#open.set(connection, certificate)
    this.used(certificate)
  }

  /**
   * Records that a client has used a certificate.
   *
   * @param agoMs the time since that use. It is given for a client of an HTTP gateway, because the gateway's connection
   *   to the member outlasts the client's connection to the gateway.
   */
  used(certificate: ClientCertificate, agoMs = 0): void {
    const client = clientOf(certificate)
    const seenMs = Math.max(0, this.#clock.wallMs() - agoMs)
    if (agoMs > 0 && seenMs < (this.#last.get(client)?.seenMs ?? 0)) return
    this.#last.delete(client)
    this.#last.set(client, { ...certificate, seenMs, isConnected: false })
    if (this.#last.size > limits.clientCertificatesMax) this.#last.delete(this.#last.keys().next().value!)
  }

  closed(connection: object): void {
    const certificate = this.#open.get(connection)
    if (certificate === undefined) return
    this.#open.delete(connection)
    // Find the client's latest certificate, so that closing an old connection does not overwrite it. A client may
    // connect with its new certificate before it closes the connection that uses its old certificate.
    const last = this.#last.get(clientOf(certificate))
    if (last === undefined || keyOf(last) === keyOf(certificate)) this.used(certificate)
  }

  /**
   * Removes revoked certificates from the remembered client certificates, because a revoked certificate needs no
   * renewal.
   */
  forget(isRevoked: (certificate: ClientCertificate) => boolean): void {
    for (const [client, last] of this.#last) if (isRevoked(last)) this.#last.delete(client)
  }

  /**
   * Returns the client certificates that are in use or were used recently. The certificate that expires first comes
   * first.
   */
  list(): Seen[] {
    const nowMs = this.#clock.wallMs()
    const all = new Map<string, Seen>()
    for (const last of this.#last.values()) {
      if (nowMs - last.seenMs < limits.clientCertificateMemoryMs) all.set(keyOf(last), last)
    }
    for (const open of this.#open.values())
      all.set(keyOf(open), { ...open, seenMs: nowMs, isConnected: true })
    return [...all.values()].sort((a, b) => a.endMs - b.endMs).slice(0, limits.clientCertificatesMax)
  }
}

function clientOf({ name, role }: ClientCertificate): string {
  return `${role} ${name}`
}

function keyOf(certificate: ClientCertificate): string {
  return `${certificate.endMs} ${certificate.authority} ${clientOf(certificate)}`
}
