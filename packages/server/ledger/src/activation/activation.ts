import type { VendorService } from '@tranca/license-key/activation-text'
import type { Core } from '../core.ts'
import type { Row, RowKey } from '../rows.ts'

/** The installation id that an activation at the vendor's license service has bound to this cluster. */
export interface Binding {
  readonly installationId: string
  readonly activatedMs: number
  /**
   * The number of license key refreshes that the vendor's service has answered. `lastNonce` is the nonce of its last
   * response.
   */
  readonly counter: number
  readonly lastNonce: string
  /**
   * The reason why the cluster no longer uses the installation id at the vendor's service. Absent while it does.
   *
   * - `released`: the cluster has given the id up.
   * - `copied`: this state was restored into another cluster, which must not act for the original.
   */
  readonly end?: 'released' | 'copied'
}

/**
 * A request to the vendor's license service that was sent, or is about to be. It is stored so that a new leader sends
 * the same request.
 */
export interface PendingRequest {
  readonly nonce: string
  readonly wallMs: number
}

export interface ActivationRow {
  readonly clusterUuid: string
  /**
   * The private key with which the cluster signs its requests to the vendor: 32 bytes in base64. No read operation and
   * no event exposes it.
   */
  readonly seed: string
  readonly binding?: Binding | undefined
  /** The activation request that the vendor's service has not answered yet. */
  readonly begun?: (PendingRequest & { readonly installationId: string }) | undefined
  /** The request to refresh the license key that the vendor's service has not answered yet. */
  readonly asked?: PendingRequest | undefined
  /**
   * The URL and public keys of the vendor's service, as given in the activation. They apply where the configuration
   * does not set them.
   */
  readonly service?: VendorService | undefined
}

/**
 * The identity of the cluster at the vendor's license service. It belongs to the replicated state, not to a machine, so
 * it survives any change of members or hardware, and a restore. It is stored as row `I/identity` from the first
 * activation on.
 */
export class Activation implements Row<'I', ActivationRow> {
  readonly #core: Core
  #row: ActivationRow | undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(core: Core) {
    this.#core = core
  }

  /**
   * The cluster's identity, including the private key with which the leader signs requests to the vendor. Undefined
   * before the first activation.
   */
  get identity(): ActivationRow | undefined {
    return this.#row
  }

  /** The installation id that is bound to this cluster, or undefined if there is none or it was released. */
  get installationId(): string | undefined {
    const binding = this.#row?.binding
    return binding?.end === 'released' ? undefined : binding?.installationId
  }

  begin(
    identity: Pick<ActivationRow, 'clusterUuid' | 'seed'>,
    begun: PendingRequest & { readonly installationId: string },
  ): void {
    const { binding, service } = this.#row ?? {}
    // Keep the cluster's existing identity, unless the cluster is a copy. A test cluster that was restored from a
    // backup needs a new identity.
    const row: ActivationRow =
      binding?.end === 'copied' ? { ...identity, binding, service } : (this.#row ?? identity)
    // If an activation of the same installation id is pending, keep that request and its nonce, because the vendor's
    // response to it may have been lost.
    if (row.begun?.installationId === begun.installationId) return
    this.#set({ ...row, begun })
  }

  ask(asked: PendingRequest): void {
    if (this.#row?.binding === undefined || this.#row.asked !== undefined) return
    this.#set({ ...this.#row, asked })
  }

  /**
   * Records that the vendor's service has answered the pending activation or refresh with this nonce.
   *
   * @returns the new installation id if an activation was completed, else undefined
   */
  answered(nonce: string, service?: VendorService): string | undefined {
    const row = this.#row
    if (row === undefined) return undefined
    const { begun, binding, asked, ...identity } = row
    if (begun?.nonce === nonce) {
      const { installationId } = begun
      const activatedMs = this.#core.wallMs
      this.#set({
        ...identity,
        ...(service && { service }),
        binding: { installationId, activatedMs, counter: 0, lastNonce: nonce },
      })
      return installationId
    }
    if (binding !== undefined && asked?.nonce === nonce) {
      const { counter } = binding
      this.#set({ ...identity, binding: { ...binding, counter: counter + 1, lastNonce: nonce }, begun })
    }
    return undefined
  }

  /**
   * Records that this cluster no longer acts for its installation at the vendor's service, because it has released the
   * id or is a copy.
   */
  end(end: 'released' | 'copied'): void {
    const { binding, clusterUuid, seed, service } = this.#row ?? {}
    if (binding === undefined) return
    this.#set({ clusterUuid: clusterUuid!, seed: seed!, binding: { ...binding, end }, service })
  }

  restore(row: ActivationRow): void {
    this.#row = row
    this.stored = true
  }

  #set(row: ActivationRow): void {
    this.#row = row
    this.#core.rows.mark(this)
  }

  rowKey(): RowKey<'I'> {
    return 'I/identity'
  }

  rowValue(): ActivationRow {
    const { clusterUuid, seed, binding, begun, asked, service } = this.#row!
    return {
      clusterUuid,
      seed,
      ...(binding && { binding }),
      ...(begun && { begun }),
      ...(asked && { asked }),
      ...(service && { service }),
    }
  }
}
