import { addDays, dayOf } from '../calendar.ts'
import type { KeyFile } from '../key-file.ts'
import type { LicenseKey, Product } from '../license.ts'
import { generateKeyPair, type KeyPair, signKey } from '../signature.ts'
import { withSuccessions } from '../succession.ts'
import type { Succession } from '../succession-shape.ts'
import type { ActivationAnswer } from './answers.ts'
import { beginChain, type Chain, type ChainVerdict, followChain } from './chain.ts'
import { newInstallationId, newOneTimeCode } from './installation-id.ts'
import { type ActivationRefusal, activationRefusals } from './refusals.ts'
import type { ActivationRequest } from './requests.ts'
import { parseRequest, signAnswer, verifyRequest } from './signing.ts'

/** What the service keeps of the cluster that has the id. */
interface Bound {
  readonly publicKey: string
  readonly clusterUuid: string
  readonly cluster: string
  readonly chain: Chain
}

type Judged = Pick<ActivationAnswer, 'key' | 'refusal' | 'emergencyLeft'>

/**
 * The vendor's service for tests and simulations: one installation, in memory. It judges by the same rules as the real one.
 *
 * @example
 * const service = new StandInService({ wallMs: Date.now, products: [] })
 * const { status, body } = service.answer(JSON.stringify(signedRequest))
 */
export class StandInService {
  vendor: KeyPair
  /** They lead to `vendor`, and go to the clusters that can follow them. */
  successions: readonly Succession[] = []
  readonly installationId = newInstallationId(Buffer.from('an installation'))
  readonly code = newOneTimeCode(Buffer.from('1234567'))
  /** All but confirmations. */
  readonly requests: ActivationRequest[] = []
  /** Serials of the keys that the cluster has confirmed. */
  readonly confirmed: number[] = []
  /** Of refreshes. */
  readonly verdicts: ChainVerdict[] = []
  products: readonly Product[]
  /** What the accepted terms say; undefined: the answers do not say it. */
  needsUsage: boolean | undefined
  validDays = 30
  /** With it, everything is refused so. */
  refusal: ActivationRefusal | undefined
  readonly #wallMs: () => number
  #bound: Bound | undefined
  #isReleased = false
  readonly #emergencies = new Map<string, KeyFile>()
  #serial = 0

  constructor(options: { wallMs: () => number; products: readonly Product[]; vendor?: KeyPair }) {
    this.#wallMs = options.wallMs
    this.products = options.products
    this.vendor = options.vendor ?? generateKeyPair()
  }

  answer(text: string): { status: number; body: string } {
    const read = parseRequest(text)
    if (!read.ok) return { status: 400, body: JSON.stringify(read) }
    const request = read.request.body
    if (request.kind !== 'confirm') this.requests.push(request)
    const publicKey = request.kind === 'activate' ? request.publicKey : this.#bound?.publicKey
    const isSigned = publicKey !== undefined && verifyRequest(read.request, publicKey).ok
    const judged = isSigned ? this.#judge(request) : this.#blocked()
    const { kind: to, installationId, nonce } = request
    const { needsUsage } = this
    const terms = needsUsage !== undefined && request.trustedKeys !== undefined && { needsUsage }
    const answeredAt = new Date(this.#wallMs()).toISOString()
    const answer = {
      format: 1,
      kind: 'answer',
      to,
      installationId,
      nonce,
      answeredAt,
      ...judged,
      ...terms,
    } as const
    const status = judged.refusal === undefined ? 200 : activationRefusals[judged.refusal.cause].status
    const signed = signAnswer(answer, this.vendor.privateKeyPem)
    return {
      status,
      body: JSON.stringify(withSuccessions(signed, this.successions)),
    }
  }

  /** Of the cluster that has the id. */
  get chain(): Chain | undefined {
    return this.#bound?.chain
  }

  get #today(): string {
    return dayOf(this.#wallMs(), 0)
  }

  #blocked(): Judged {
    return { refusal: { cause: 'blocked', cluster: this.#bound?.cluster ?? '?', since: this.#today } }
  }

  #judge(request: ActivationRequest): Judged {
    const since = this.#today
    if (request.installationId !== this.installationId) return { refusal: { cause: 'unknownId' } }
    if (this.refusal !== undefined) return { refusal: this.refusal }
    if (this.#isReleased) return { refusal: { cause: 'retired', since } }
    const bound = this.#bound
    if (request.kind === 'activate') {
      const { clusterUuid, cluster, code, publicKey } = request
      if (bound !== undefined && bound.clusterUuid !== clusterUuid) return this.#blocked()
      if (code !== this.code) return { refusal: { cause: 'codeInvalid' } }
      this.#bound = { clusterUuid, publicKey, cluster, chain: beginChain(request, since) }
      return { key: this.#license() }
    }
    if (bound === undefined) return this.#blocked()
    if (request.kind === 'emergency') return { key: this.#emergency(), emergencyLeft: 4 }
    if (request.kind === 'confirm') {
      if (request.lastNonceHash === bound.chain.head.nonceHash) this.confirmed.push(request.serial)
      return {}
    }
    if (request.kind === 'release') {
      this.#isReleased = true
      return {}
    }
    const { verdict, chain, other } = followChain(bound.chain, request, since)
    this.#bound = { ...bound, chain }
    this.verdicts.push(verdict)
    if (verdict !== 'duplicate') return { key: this.#license() }
    const { cluster } = request
    return { refusal: { cause: 'duplicate', cluster, other: other?.cluster ?? '?', since } }
  }

  #license() {
    const { installationId, products, validDays } = this
    const today = this.#today
    const key: LicenseKey = {
      format: 1,
      kind: 'license',
      serial: ++this.#serial,
      customer: { id: '0001', name: 'Example' },
      installationId,
      issuedAt: new Date(this.#wallMs()).toISOString(),
      validFrom: today,
      validUntil: addDays(today, validDays),
      utcOffsetMinutes: 0,
      onlineValidation: { toleranceDays: 5 },
      products,
      features: [],
    }
    return signKey(key, this.vendor.privateKeyPem)
  }

  /** One for each day. */
  #emergency(): KeyFile {
    const { installationId } = this
    const day = this.#today
    const known = this.#emergencies.get(day)
    if (known !== undefined) return known
    const serial = ++this.#serial
    const key = signKey(
      { format: 1, kind: 'emergency', serial, installationId, day, utcOffsetMinutes: 0, number: 1 },
      this.vendor.privateKeyPem,
    )
    this.#emergencies.set(day, key)
    return key
  }
}
