import type { VendorService } from '@tranca/license-key/activation-text'
import type { Core } from '../core.ts'
import type { Row, RowKey } from '../rows.ts'

/** An installation id that belongs to this cluster. */
export interface Binding {
  readonly installationId: string
  readonly activatedMs: number
  /** Refreshes that were answered, and the nonce of the last answer. */
  readonly counter: number
  readonly lastNonce: string
  /**
   * - `released`: the id was given up;
   * - `copied`: this state was restored into another cluster, which must not speak for the original.
   */
  readonly end?: 'released' | 'copied'
}

/** A request that was sent, or is about to be. A new leader sends the same. */
export interface Asking {
  readonly nonce: string
  readonly wallMs: number
}

export interface ActivationRow {
  readonly clusterUuid: string
  /** The private key, 32 bytes in base64. No read and no event has it. */
  readonly seed: string
  readonly binding?: Binding | undefined
  /** An activation without its answer. */
  readonly begun?: (Asking & { readonly installationId: string }) | undefined
  /** A refresh without its answer. */
  readonly asked?: Asking | undefined
  /** What an activation has said about the vendor, where the configuration does not. */
  readonly service?: VendorService | undefined
}

/**
 * The identity of the cluster at the vendor's service. It is part of the state, not of a machine: it survives every change of
 * members and hardware, and a restore. The row is `I/identity`, from the first activation on.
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

  /** For the leader, which signs with it. */
  get identity(): ActivationRow | undefined {
    return this.#row
  }

  /** The id that belongs to this cluster; undefined: none does. */
  get installationId(): string | undefined {
    const binding = this.#row?.binding
    return binding?.end === 'released' ? undefined : binding?.installationId
  }

  begin(
    identity: Pick<ActivationRow, 'clusterUuid' | 'seed'>,
    begun: Asking & { readonly installationId: string },
  ): void {
    const { binding, service } = this.#row ?? {}
    // A test cluster from a backup needs an own identity.
    const row: ActivationRow =
      binding?.end === 'copied' ? { ...identity, binding, service } : (this.#row ?? identity)
    // Asked again, it is the same request: its answer may have been lost.
    if (row.begun?.installationId === begun.installationId) return
    this.#set({ ...row, begun })
  }

  ask(asked: Asking): void {
    if (this.#row?.binding === undefined || this.#row.asked !== undefined) return
    this.#set({ ...this.#row, asked })
  }

  /** @returns the id that is new to the cluster, if the answer brought one */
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

  /** This state stops speaking for the installation. */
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
