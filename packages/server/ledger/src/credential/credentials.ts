import type { Core } from '../core.ts'
import type { Row, RowKey } from '../rows.ts'
import { type ClientRow, type CredentialId, hasRevoked, isRefused, NEW_CLIENT } from './client.ts'

/** The certificates and tokens of one client name. Stored as row `K/<name>`. */
export class Client implements Row {
  readonly name: string
  /** The client's stored credentials. A change replaces the whole object, and never modifies it in place. */
  value: ClientRow
  dirtyAt = -1
  stored = false
  gone = false

  constructor(name: string, value: ClientRow) {
    this.name = name
    this.value = value
  }

  rowKey(): RowKey<'K'> {
    return `K/${this.name}`
  }

  rowValue(): ClientRow {
    return this.value
  }
}

type PresentedCredential = CredentialId & { readonly role: string; readonly issuer?: string | undefined }

/**
 * The read-only view of the credentials with which a member decides whether to accept a client's certificate or token.
 */
export interface CredentialsView {
  /**
   * A counter that grows with each revocation, so that a member can detect when to check its connected clients again.
   * It is not stored.
   */
  readonly version: number
  isRefused(name: string, shown: CredentialId): boolean
  /** Returns true if this certificate or token is already stored for the client name, with the same role and issuer. */
  has(name: string, shown: PresentedCredential): boolean
  /**
   * Returns the key id of the authority that signed a client's certificate. Undefined for a token, or if the issuer is
   * not known.
   */
  issuerOf(name: string, serial: string): string | undefined
}

/** The certificates and tokens of clients, by name. */
export class Credentials implements CredentialsView {
  readonly table = new Map<string, Client>()
  version = 0
  readonly #core: Core

  constructor(core: Core) {
    this.#core = core
  }

  get(name: string): ClientRow {
    return this.table.get(name)?.value ?? NEW_CLIENT
  }

  isRefused(name: string, shown: CredentialId): boolean {
    return isRefused(this.get(name), shown)
  }

  has(name: string, { serial, role, issuer }: PresentedCredential): boolean {
    if (issuer && issuer !== this.issuerOf(name, serial)) return false
    return this.get(name).entries.some((entry) => entry.serial === serial && entry.role === role)
  }

  issuerOf(name: string, serial: string): string | undefined {
    return this.get(name).entries.find((entry) => entry.serial === serial)?.issuer
  }

  /** Returns true if this client name can be stored without evicting another name. */
  fits(name: string): boolean {
    return this.table.has(name) || this.table.size < this.#core.limits.clientsMax
  }

  /** Returns true if this client name can be stored, if necessary by evicting a name that has no revocation. */
  hasRoomFor(name: string): boolean {
    return this.fits(name) || this.#findEvictable() !== undefined
  }

  set(name: string, value: ClientRow): void {
    const spare = this.fits(name) ? undefined : this.#findEvictable()
    if (spare !== undefined) {
      this.table.delete(spare.name)
      this.#core.rows.remove(spare)
    }
    const client = this.table.get(name) ?? new Client(name, value)
    client.value = value
    this.table.set(name, client)
    this.#core.rows.mark(client)
  }

  /**
   * Returns the client name to evict: of those without any revocation, the one that has had no new credential for the
   * longest time. Ties are decided by name, because the map's order differs among members.
   */
  #findEvictable(): Client | undefined {
    const lastMs = ({ value }: Client) => value.entries.at(-1)?.atMs ?? 0
    let found: Client | undefined
    for (const client of this.table.values()) {
      if (hasRevoked(client.value)) continue
      const difference = found === undefined ? -1 : lastMs(client) - lastMs(found)
      if (difference < 0 || (difference === 0 && client.name < found!.name)) found = client
    }
    return found
  }
}
