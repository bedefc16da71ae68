import type { Result } from '@tranca/ledger'
import type { HardlockConsent, KeyBody, LicenseKey } from '@tranca/license-key'
import { isInstallationId } from '@tranca/license-key/activation'
import { expect, expecting } from '@tranca/messages'
import type { AdminRequest, DutyRequest, RequestOf, ResultOf } from '@tranca/protocol'
import type { ActivationAdminRequest } from '../activation/activation-handler.ts'
import { isAnswerFile } from '../activation/service.ts'
import type { Clock } from '../environment/clock.ts'
import type { BorrowKey } from '../licenses/borrow-key.ts'
import { borrowToken } from '../licenses/borrow-token.ts'
import { checkKeyFile, type KeyInstallCommand } from '../licenses/check-key-file.ts'
import { lentUnit } from '../licenses/lent-unit.ts'
import { type PreviewSources, previewChange, previewKey } from '../licenses/preview.ts'
import { PreviewQueue } from '../licenses/preview-queue.ts'
import { type Vendor, vendorInForce } from '../licenses/vendor-key.ts'
import type { Replica } from '../replica/replica.ts'
import { refuse } from './outcomes.ts'

/** The requests of administrators that are about licenses. */
type LicenseRequest =
  | Extract<
      AdminRequest,
      { op: 'key.install' | 'hardlock.strike' | 'site.lend' | 'license.borrowToken' | 'license.preview' }
    >
  | ActivationAdminRequest

/** The queries about which members have a hardlock (USB or TPM key). */
export interface HardlocksOfMembers {
  /**
   * Returns true if the member has recently proved that it has a hardlock (USB or TPM key), or if the license requires
   * none.
   */
  mayLead(id: number): boolean
  /**
   * Returns the ids of the members that currently have a hardlock device that the license key lists, ignoring the
   * device with the serial number `except`. Returns undefined if the members have not yet reported their devices.
   */
  provers(consent: HardlockConsent, except?: string): number[] | undefined
}

/**
 * The administrative operations for activation, which registers the identity of the cluster at the vendor's service.
 */
export interface ActivationAdmin {
  handle(request: ActivationAdminRequest, by: string): Promise<Result>
  /**
   * Installs the vendor's response file for an offline activation request, which an administrator has carried to the
   * vendor by hand.
   */
  installAnswer(file: string, options: { readonly dryRun: boolean; readonly by: string }): Promise<Result>
}

/**
 * Executes the requests of administrators about license keys, hardlocks (USB or TPM keys), activation at the vendor,
 * and license units that are lent or borrowed (`tranca key install|hardlock strike|activate|license borrow`). Only the
 * leader executes them.
 */
export class LicenseAdmin {
  readonly #replica: () => Replica | undefined
  readonly #clock: Clock
  readonly #hardlocks: HardlocksOfMembers
  readonly #vendor: Vendor | undefined
  readonly #borrowKey: BorrowKey | undefined
  readonly #activation: ActivationAdmin
  readonly #propose: (command: DutyRequest) => Promise<Result>
  readonly #previews: PreviewQueue

  constructor(options: {
    replica: () => Replica | undefined
    clock: Clock
    hardlocks: HardlocksOfMembers
    vendor: Vendor | undefined
    borrowKey: BorrowKey | undefined
    activation: ActivationAdmin
    /** Proposes a command to the Raft log, and resolves with its result when the command has been applied. */
    propose: (command: DutyRequest) => Promise<Result>
  }) {
    this.#replica = options.replica
    this.#clock = options.clock
    this.#hardlocks = options.hardlocks
    this.#vendor = options.vendor
    this.#borrowKey = options.borrowKey
    this.#activation = options.activation
    this.#propose = options.propose
    this.#previews = new PreviewQueue(options.clock, () => options.replica()?.isServing === true)
  }

  /**
   * Executes an administrative request about licenses.
   *
   * @param isAdmin false if an ordinary client program asks for the token of a license unit that it has borrowed
   */
  async handle(request: LicenseRequest, by: string, isAdmin: boolean): Promise<Result> {
    switch (request.op) {
      case 'key.install':
        return this.#installKey(request, by)
      case 'hardlock.strike':
        return this.#strikeHardlock(request, by)
      case 'site.lend':
        return this.#lend(request)
      case 'license.borrowToken':
        return this.#borrowToken(request.borrow, isAdmin)
      case 'license.preview':
        if (!(await this.#isCurrent())) return refuse('uncertain')
        return this.#previews.isFull ? refuse('busy') : previewChange(this.#previewSources(), request)
      default:
        return this.#activation.handle(request, by)
    }
  }

  async #installKey(request: Extract<AdminRequest, { op: 'key.install' }>, by: string): Promise<Result> {
    if (isAnswerFile(request.file)) {
      return this.#activation.installAnswer(request.file, { dryRun: request.dryRun, by })
    }
    const pause = () => new Promise<void>((resolve) => this.#clock.endOfTurn(resolve))
    const { ledger } = this.#replica()!
    const checked = await checkKeyFile(request.file, vendorInForce(this.#vendor, ledger), pause)
    if (!checked.ok) return refuse(checked.cause, checked.detail)
    const { installationId } = JSON.parse(checked.command.body) as KeyBody
    // A license key for an activated installation works only on the cluster that has that installation id. Possession
    // of the key file is not enough.
    if (isInstallationId(installationId) && !this.#hasIdentity(installationId, request.dryRun)) {
      return refuse('notActivated', { installationId })
    }
    await pause()
    const command = { ...checked.command, by }
    const { seen } = request
    const provers = this.#proversOf(command)
    if (request.dryRun) return this.#previewKey(command, provers)
    if (provers?.length === 0 && !request.force) return refuse('noneCouldLead')
    const result = await this.#propose({ ...command, ...(seen !== undefined && { seen }) })
    return result.ok ? { ok: true, value: { installed: true, ...result.value } } : result
  }

  /**
   * Returns true if this cluster is activated (registered at the vendor) under the installation id. For a dry run
   * (`isLook`), an activation that has only begun is enough, because an administrator previews the vendor's response
   * before the activation is complete.
   */
  #hasIdentity(installationId: string, isLook: boolean): boolean {
    const { binding, begun } = this.#replica()!.ledger.licenses.identity ?? {}
    if (isLook && begun?.installationId === installationId) return true
    return binding?.installationId === installationId && binding.end !== 'released'
  }

  /**
   * Returns the result that installing the license key would have now, as computed by the ledger, without installing
   * the key.
   */
  async #previewKey(command: KeyInstallCommand, provers: readonly number[] | undefined): Promise<Result> {
    if (!(await this.#isCurrent())) return refuse('uncertain')
    const result = await previewKey(this.#previewSources(), command)
    if (!result.ok) return result
    return { ok: true, value: { installed: false, ...result.value, ...(provers && { provers }) } }
  }

  #previewSources(): PreviewSources {
    return { ledger: this.#replica()!.ledger, queue: this.#previews, wallMs: this.#clock.wallMs() }
  }

  /**
   * Returns the ids of the members that have a hardlock (USB or TPM key) that the new license key accepts. Returns
   * undefined if the key requires no hardlock, if the members have not yet reported their devices, or if the key uses
   * software hardlocks, which no member can open before the key is installed.
   */
  #proversOf({ body }: KeyInstallCommand): readonly number[] | undefined {
    const key = JSON.parse(body) as KeyBody
    const consent = key.kind === 'license' ? key.hardlock : undefined
    if (consent === undefined || consent.softUntil !== undefined) return undefined
    return this.#hardlocks.provers(consent)
  }

  async #strikeHardlock(
    { serial, undo, force }: Extract<AdminRequest, { op: 'hardlock.strike' }>,
    by: string,
  ): Promise<Result> {
    const { ledger } = this.#replica()!
    const key = ledger.licenses.licenseKey()
    const { body } = key.hardlockFile ?? key
    const consent = body === '' ? undefined : (JSON.parse(body) as LicenseKey).hardlock
    const known = undo ? [...ledger.hardlocks.struck] : (consent?.devices ?? []).map((each) => each.serial)
    if (!known.includes(serial)) {
      const none = expect(undo ? 'struckHardlock' : 'listedHardlock')
      const expected = known.length === 0 ? none : expect('oneOf', { options: known })
      return refuse('invalid', { field: 'serial', value: serial, ...expecting(expected) })
    }
    if (!undo && !force && this.#hardlocks.provers(consent!, serial)?.length === 0)
      return refuse('noneCouldLead')
    return this.#propose({ op: 'hardlock.struck', serial, isStruck: !undo, by })
  }

  async #borrowToken(borrow: string, isAdmin: boolean): Promise<Result> {
    if (this.#borrowKey === undefined) return refuse('noBorrowKey')
    if (!(await this.#isCurrent())) return refuse('uncertain')
    const { ledger } = this.#replica()!
    const signed = borrowToken(ledger, borrow, this.#borrowKey)
    if (!signed.ok) return signed
    // Record in the ledger that the token for a borrowed license unit is issued, before any client gets the token. The
    // ledger also checks the client's ticket (the secret code that proves who borrowed the unit).
    const issued = await this.#propose({
      op: 'license.tokenIssued',
      borrow,
      ...(isAdmin && { byAdmin: true }),
    })
    if (!issued.ok) return issued
    const ticket = (issued.value as ResultOf<'license.tokenIssued'>).borrow
    return ticket === borrow ? signed : borrowToken(ledger, ticket, this.#borrowKey)
  }

  /**
   * Adds license units that the customer's central cluster has lent to this site. Each unit arrives as a signed token,
   * and the installed license key specifies whose signature is accepted.
   */
  async #lend({ tokens, ageMs }: Extract<AdminRequest, { op: 'site.lend' }>): Promise<Result> {
    const { ledger } = this.#replica()!
    const { body, nowMs } = ledger.licenses.licenseKey()
    const delegation = body === '' ? undefined : (JSON.parse(body) as LicenseKey).delegation
    if (delegation === undefined) return refuse('noDelegation')
    const units: RequestOf<'site.lent'>['units'][number][] = []
    for (const token of tokens) {
      const read = lentUnit(token, { delegation, cluster: ledger.incarnation, ageMs, nowMs })
      if (!read.ok) return refuse(read.cause, read.detail)
      units.push(read.unit)
    }
    return this.#propose({ op: 'site.lent', units })
  }

  /**
   * Resolves to true if this member is still the leader, and has applied every command that was answered before this
   * call.
   */
  #isCurrent(): Promise<boolean> {
    return new Promise((resolve) => this.#replica()!.read(resolve))
  }
}
