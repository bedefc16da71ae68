import type { Succession } from '@tranca/license-key/internal'
import type { RequestOf, ResultOf } from '@tranca/protocol'
import type { ActivationRow } from '../activation/activation.ts'
import { beginPreview, type PreviewOptions, type PreviewRun } from '../preview/preview.ts'
import type { LicenseChange } from '../preview/types.ts'
import type { Refusal } from '../result.ts'
import type { State } from '../state.ts'
import { shortNamespaces } from './blocked.ts'
import { type HourlyUse, hourlyUse } from './hourly-use.ts'
import type { KeyFile } from './key-record.ts'
import { type MetricConflict, metricConflicts } from './metric-reports.ts'
import { usageOf } from './reads.ts'
import { namespacesOfLicense } from './tenants.ts'
import type { UsagePart } from './usage-part.ts'

/** What a member asks its ledger about license keys and their use. No method changes a row. */
export class LicenseQueries {
  readonly #state: State

  constructor(state: State) {
    this.#state = state
  }

  /**
   * Returns the namespaces that a caller must have access to for this license request. For example, a request that
   * names a license grant needs the namespace of that grant. `''` means all namespaces.
   */
  namespacesOfLicense(request: { readonly op: string }, session: number): readonly string[] {
    return namespacesOfLicense(this.#state, request, session)
  }

  /**
   * Returns the companies for which two namespaces have reported different values of the same license metric (a
   * business figure that the license limits).
   */
  metricConflicts(): MetricConflict[] {
    return metricConflicts(this.#state.licenses)
  }

  /**
   * Begins to compute which users would lose their licenses if `change` were applied. The change is a new license key,
   * new license rules, or a new number of license units for a branch site. This method changes no state.
   */
  preview(change: LicenseChange, options: PreviewOptions): PreviewRun | Refusal {
    return beginPreview(this.#state, change, options)
  }

  get hasKey(): boolean {
    return this.#state.licenses.validity.key !== undefined
  }

  /**
   * The reason why the installed license key failed its integrity check, regardless of the key's validity state. It is
   * '' if the check did not fail.
   */
  get restriction(): string {
    return this.#state.licenses.validity.restriction
  }

  /**
   * True if the license key divides its units among installation types (such as production and test), but does not
   * assign namespaces to these types. The type that a client states then decides which units it gets.
   */
  get trustsClientsInstallation(): boolean {
    const { catalog, validity } = this.#state.licenses
    const isDivided = validity.key?.products.some(({ distribution }) => distribution !== undefined)
    return isDivided === true && !catalog.bindsNamespaces
  }

  shortNamespaces(wallMs: number): ReadonlySet<string> {
    return shortNamespaces(this.#state.licenses, wallMs)
  }

  /**
   * The identity of the cluster at the vendor's service. It includes the private key with which the leader signs its
   * requests to that service.
   */
  get identity(): ActivationRow | undefined {
    return this.#state.activation.identity
  }

  /** The replacements of the vendor's signing key that the cluster has accepted. */
  get successions(): readonly Succession[] {
    return this.#state.licenses.validity.successions
  }

  /**
   * Returns the license key in force (its serial number, canonical JSON and signature), and `nowMs`, the current time
   * for checking whether the key is valid. This method runs on every timer tick.
   *
   * Each license key names the hardlocks (USB or TPM devices) that the cluster must have. The hardlocks of a newer key
   * can be required before that key comes into force. In that case, `hardlockFile` is the newer key.
   */
  licenseKey(): { serial: number; body: string; signature: string; nowMs: number; hardlockFile?: KeyFile } {
    const { validity } = this.#state.licenses
    const { body = '', signature = '' } = validity.current()?.file ?? {}
    const hardlockFile = validity.hardlockRecord()?.file
    return {
      ...(hardlockFile && { hardlockFile }),
      serial: validity.key?.serial ?? 0,
      body,
      signature,
      nowMs: validity.exists ? validity.nowMs() : 0,
    }
  }

  /** Returns the days in the last three months on which an emergency license key came into force. */
  emergencyDays(): readonly string[] {
    return this.#state.licenses.validity.emergencyDays()
  }

  /**
   * Answers a `license.usage` request. `part` selects the license use to report: the use that counts toward the
   * customer's contract, or the use by test (homologation) installations.
   */
  usageOf(read: RequestOf<'license.usage'>, part: UsagePart): ResultOf<'license.usage'> {
    return usageOf(this.#state.licenses, { ...read, part })
  }

  /**
   * Returns the hourly license use of each product for the 24 hours from `fromMs`, for the vendor's analysis. Only use
   * that counts for the contract is included.
   */
  hourlyUse(fromMs: number): ReadonlyMap<number, HourlyUse> {
    return hourlyUse(this.#state.licenses, fromMs)
  }
}
