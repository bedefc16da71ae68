import type { Result } from '@tranca/ledger'
import type { HardlockConsent, KeyBody, LicenseKey } from '@tranca/license-key'
import { isInstallationId } from '@tranca/license-key/activation'
import { expect, expecting } from '@tranca/messages'
import { type AdminRequest, type DutyRequest, duties, type RequestOf, type ResultOf } from '@tranca/protocol'
import type { ActivationAdminRequest } from '../activation/activation-desk.ts'
import { isAnswerFile } from '../activation/service.ts'
import type { Clock } from '../environment/clock.ts'
import type { BorrowKey } from '../licenses/borrow-key.ts'
import { borrowToken } from '../licenses/borrow-token.ts'
import { earlyKeyRefusal } from '../licenses/early-key.ts'
import { checkKeyFile, type KeyInstallCommand } from '../licenses/key-desk.ts'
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

/** What is known of the hardlocks of all members. */
export interface HardlocksOfMembers {
  /** Whether the member has proved its hardlock lately, if one is asked for. */
  mayLead(id: number): boolean
  /** Members that have a device of that license key now, apart from the device `except`; undefined: not known yet. */
  provers(consent: HardlockConsent, except?: string): number[] | undefined
}

/** The identity of the cluster at the vendor's service. */
export interface ActivationAdmin {
  handle(request: ActivationAdminRequest, by: string): Promise<Result>
  /** Installs the answer to a request that people have carried. */
  installAnswer(file: string, options: { readonly dryRun: boolean; readonly by: string }): Promise<Result>
}

/**
 * The requests of administrators about license keys, hardlocks, the identity at the vendor, and units that leave or come
 * (`tranca key install|hardlock strike|activate|license borrow`). Only the leader does them.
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
    /** Writes to the log; the answer comes when it is applied. */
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

  /** `isAdmin`: false for a program that asks for its token. */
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
    const checked = await checkKeyFile(request.file, vendorInForce(this.#vendor, ledger), pause, ledger.level)
    if (!checked.ok) return refuse(checked.cause, checked.detail)
    const { installationId } = JSON.parse(checked.command.body) as KeyBody
    // Such a key runs only on the cluster that has the id: it is no paper that works for whoever has it.
    if (isInstallationId(installationId) && !this.#hasIdentity(installationId, request.dryRun)) {
      return refuse('notActivated', { installationId })
    }
    const early = earlyKeyRefusal(ledger, checked.command)
    if (early !== undefined) return early
    await pause()
    const command = { ...checked.command, by }
    const provers = this.#proversOf(command)
    if (request.dryRun) return this.#previewKey(command, provers)
    if (provers?.length === 0 && !request.force) return refuse('noneCouldLead')
    const result = await this.#propose(command)
    return result.ok ? { ok: true, value: { installed: true, ...result.value } } : result
  }

  /** A look at the answer to an activation comes before the cluster has its id. */
  #hasIdentity(installationId: string, isLook: boolean): boolean {
    const { binding, begun } = this.#replica()!.ledger.identity ?? {}
    if (isLook && begun?.installationId === installationId) return true
    return binding?.installationId === installationId && binding.end !== 'released'
  }

  /** What installing would answer now, by the ledger's own word. */
  async #previewKey(command: KeyInstallCommand, provers: readonly number[] | undefined): Promise<Result> {
    if (!(await this.#isCurrent())) return refuse('uncertain')
    const result = await previewKey(this.#previewSources(), command)
    if (!result.ok) return result
    return { ok: true, value: { installed: false, ...result.value, ...(provers && { provers }) } }
  }

  #previewSources(): PreviewSources {
    return { ledger: this.#replica()!.ledger, queue: this.#previews, wallMs: this.#clock.wallMs() }
  }

  /** Undefined: the key asks for no hardlock; or for soft ones, which nobody can open before it is installed. */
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
    const key = ledger.licenseKey()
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
    if (!signed.ok || duties['license.tokenIssued'].level > ledger.level) return signed
    // The ledger checks the ticket, and knows of the token before anybody has it.
    const issued = await this.#propose({
      op: 'license.tokenIssued',
      borrow,
      ...(isAdmin && { byAdmin: true }),
    })
    if (!issued.ok) return issued
    const ticket = (issued.value as ResultOf<'license.tokenIssued'>).borrow
    return ticket === borrow ? signed : borrowToken(ledger, ticket, this.#borrowKey)
  }

  /** Units from the center of the customer: the vendor's key says who may sign for them. */
  async #lend({ tokens, ageMs }: Extract<AdminRequest, { op: 'site.lend' }>): Promise<Result> {
    const { ledger } = this.#replica()!
    const { body, nowMs } = ledger.licenseKey()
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

  /** Whether this member leads still, and has applied all that was answered before. */
  #isCurrent(): Promise<boolean> {
    return new Promise((resolve) => this.#replica()!.read(resolve))
  }
}
