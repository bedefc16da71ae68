import { randomBytes, randomUUID } from 'node:crypto'
import {
  distributionOf,
  generateKeyPair,
  type KeyFile,
  type LicenseKey,
  type UsageDay,
  verifyKey,
} from '@tranca/license-key'
import {
  type ActivationAnswer,
  type ActivationRequest,
  activationPaths,
  formatMessage,
  type LentUnits,
  newNonce,
  nonceHashOf,
  publicKeyOfPem,
  readAnswerTo,
  signRequest,
} from '@tranca/license-key/activation'
import {
  keyIdOfLine,
  MORE_UNITS_PARAMETER,
  newSuccessions,
  type Succession,
  trustedKeysOf,
  UNDISTRIBUTED_PARAMETER,
} from '@tranca/license-key/internal'
import type { Hands } from './service.ts'

/** What a cluster keeps in its ledger. A copy of it is a copied directory. */
export interface Ledger {
  readonly privateKeyPem: string
  readonly publicKeyPem: string
  readonly clusterUuid: string
  counter: number
  lastNonceHash: string
  key: KeyFile | undefined
  followed?: readonly Succession[]
}

/** The cluster's side of the protocol, as short as it can be. */
export class TestCluster {
  readonly name: string
  /** The service that it asks. */
  hands: Hands
  readonly installation: string
  ledger: Ledger
  /** The vendor's public keys in its configuration; default: that of the service. */
  trusts: string | undefined
  /**
   * True if the simulated cluster asks the portal how many purchased license units are not assigned to any
   * installation. A cluster that has not asked refuses an answer that includes those counts.
   */
  readsUndistributed = false

  constructor(hands: Hands, name: string, installation: string) {
    this.hands = hands
    this.name = name
    this.installation = installation
    const { privateKeyPem, publicKeyPem } = generateKeyPair()
    const keys = { privateKeyPem, publicKeyPem, clusterUuid: randomUUID() }
    this.ledger = { ...keys, counter: 0, lastNonceHash: '', key: undefined }
  }

  /** Its directory, started somewhere else. */
  copy(name: string): TestCluster {
    const copy = new TestCluster(this.hands, name, this.installation)
    copy.ledger = { ...this.ledger }
    return copy
  }

  get license(): LicenseKey {
    return this.ledger.key!.body as LicenseKey
  }

  units(product: number): number {
    const found = this.license.products.find(({ id }) => id === product)
    return found === undefined ? 0 : distributionOf(found).production + distributionOf(found).development
  }

  activate(
    code: string,
    replaces?: { readonly installationId: string; readonly serial: number },
  ): Promise<ActivationAnswer> {
    return this.#ask({ ...this.activateRequest(code), ...(replaces && { replaces }) })
  }

  activateRequest(code: string) {
    const publicKey = publicKeyOfPem(this.ledger.publicKeyPem)
    return { ...this.#common('activate'), ...this.#sender, code, publicKey }
  }

  /** What its sites have. */
  lent: readonly LentUnits[] = []

  refreshRequest(usage?: readonly UsageDay[]) {
    const { counter, lastNonceHash, key } = this.ledger
    const serial = key?.body.serial ?? 0
    const chain = { counter: counter + 1, lastNonceHash, serial }
    const lent = this.lent.length > 0 && { lent: this.lent }
    return { ...this.#common('refresh'), ...this.#sender, ...chain, ...(usage && { usage }), ...lent }
  }

  refresh(usage?: readonly UsageDay[]): Promise<ActivationAnswer> {
    return this.#ask(this.refreshRequest(usage))
  }

  confirmRequest(serial: number) {
    return { ...this.#common('confirm'), ...this.#place, serial }
  }

  confirm(): Promise<ActivationAnswer> {
    return this.#ask(this.confirmRequest(this.license.serial))
  }

  async hasMoreUnits(): Promise<boolean | undefined> {
    const request = this.confirmRequest(this.license.serial)
    return this.take(request, await this.send(request, `?${MORE_UNITS_PARAMETER}`)).hasMoreUnits
  }

  emergency(reason: string): Promise<ActivationAnswer> {
    return this.#ask({ ...this.#common('emergency'), ...this.#place, reason })
  }

  release(): Promise<ActivationAnswer> {
    return this.#ask({ ...this.#common('release'), ...this.#place })
  }

  /** The text of a request file. */
  file(request: ActivationRequest): string {
    return formatMessage(signRequest(request, this.ledger.privateKeyPem))
  }

  /** Sends a request, and loses the answer. */
  async send(
    request: ActivationRequest,
    query = this.readsUndistributed ? `?${UNDISTRIBUTED_PARAMETER}` : '',
  ): Promise<string> {
    const trustedKeys = trustedKeysOf(this.#trusted, this.ledger.followed).current.map(keyIdOfLine)
    const response = await fetch(`${this.hands.server.url}/${activationPaths[request.kind]}${query}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(signRequest({ ...request, trustedKeys }, this.ledger.privateKeyPem)),
    })
    return response.text()
  }

  /** Installs an answer if it is one to this request. */
  take(request: ActivationRequest, text: string): ActivationAnswer {
    if (!this.readsUndistributed && text.includes('"undistributed"')) throw new Error('an unknown field')
    const { followed = [] } = this.ledger
    const read = readAnswerTo(request, text, this.#trusted, followed)
    if (!read.ok) throw Object.assign(new Error(`${read.cause}: ${text}`), { code: read.cause })
    const { answer } = read
    if (answer.key !== undefined && !verifyKey(answer.key, this.#trusted, followed).ok)
      throw new Error('a bad key')
    this.ledger.followed = [...followed, ...newSuccessions(followed, answer.key?.successions)]
    if (answer.refusal === undefined && (request.kind === 'activate' || request.kind === 'refresh')) {
      this.ledger.lastNonceHash = nonceHashOf(request.nonce)
      this.ledger.counter = request.kind === 'refresh' ? request.counter : 0
      this.ledger.key = answer.key ?? this.ledger.key
    }
    return answer
  }

  async #ask(request: ActivationRequest): Promise<ActivationAnswer> {
    return this.take(request, await this.send(request))
  }

  get #trusted(): string {
    return this.trusts ?? this.hands.publicKeyPem
  }

  get #place() {
    return { lastNonceHash: this.ledger.lastNonceHash }
  }

  get #sender() {
    return { cluster: this.name, members: [{ name: 'n1', host: this.name, port: 5555 }], version: '0.1.0' }
  }

  #common<const Kind extends ActivationRequest['kind']>(kind: Kind) {
    const sentAt = new Date(this.hands.nowMs).toISOString()
    const { clusterUuid } = this.ledger
    const nonce = newNonce(randomBytes(16))
    return {
      format: 1 as const,
      kind,
      installationId: this.installation,
      clusterUuid,
      nonce,
      sentAt,
    }
  }
}
