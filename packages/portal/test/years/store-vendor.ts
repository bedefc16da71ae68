import {
  type Distribution,
  distributionOf,
  generateKeyPair,
  type LicenseKey,
  type UsageDay,
} from '@tranca/license-key'
import { type ActivationRequest, nonceHashOf } from '@tranca/license-key/activation'
import { Signing } from '@tranca/vendor/signing'
import { sql } from 'kysely'
import type { Demand } from '../../src/api/index.ts'
import { distribute } from '../../src/contracts/distribute.ts'
import { licensesOf } from '../../src/contracts/licenses.ts'
import { usesOf } from '../../src/contracts/shares.ts'
import { importContracts } from '../../src/desk/contracts.ts'
import { createInstallation } from '../../src/installations/routes.ts'
import { findUnknownKeys } from '../../src/installations/unknown-keys.ts'
import { answerCluster } from '../../src/protocol/answer.ts'
import { keepUsage } from '../../src/protocol/usage.ts'
import { tidy } from '../../src/rounds/housekeeping.ts'
import { warnOfEnds } from '../../src/rounds/warnings.ts'
import type { Service } from '../../src/service.ts'
import { customerDemands } from '../../src/usage/routes.ts'
import { TestCluster } from '../kit/cluster.ts'
import { DAY_MS, type Hands } from '../kit/service.ts'
import {
  FIRST_DAY,
  type Key,
  type Letters,
  PRODUCT,
  type Request,
  type Shown,
  TYPES,
  type Vendor,
} from './vendor.ts'

const ID = 'years'
/** Those that change after the first backup, each after the ones that it refers to. */
const TABLES = ['contracts', 'installations', 'shares', 'authorizations', 'usage', 'contract_warnings']

/** The real service, on an empty store. */
export class StoreVendor implements Vendor {
  readonly #hands: Hands
  readonly #service: Service
  readonly #pairs: ReturnType<typeof generateKeyPair>[] = []
  readonly #clusters: { cluster: TestCluster; code: string; pending?: ActivationRequest | undefined }[] = []
  #signing: Signing | undefined

  constructor(hands: Hands) {
    this.#hands = hands
    hands.nowMs = Date.parse(`${FIRST_DAY}T12:00:00Z`)
    const ask: Service['signer']['ask'] = (name, question) => this.#signing!.answer(name, question)
    this.#service = { ...hands.service, signer: { ...hands.service.signer, ask } }
  }

  async setContract(quantity: number, validUntil: string): Promise<void> {
    const contract = {
      ...{ contract: ID, customer: { id: ID, name: ID }, company: { taxId: `${ID}-1`, name: ID } },
      ...{ validUntil, utcOffsetMinutes: 0, products: [{ id: PRODUCT, quantity }] },
    }
    await importContracts(this.#service, [contract], { by: 'test', isPreview: false })
    if (this.#clusters.length === 0) await this.#begin()
  }

  async distribute(shares: readonly Distribution[]): Promise<void> {
    const contract = await this.#contract()
    const cells = this.#clusters.flatMap(({ cluster: { installation } }, at) =>
      usesOf(TYPES[at]!).map((use) => ({ installation, use, product: PRODUCT, units: shares[at]![use] })),
    )
    const question = { version: contract.version, cells }
    await this.#service.store.change((tx) => distribute(this.#service, tx, contract, question, 'test'))
  }

  setSigners(signers: readonly number[]): void {
    while (this.#pairs.length <= signers[0]!) this.#pairs.push(generateKeyPair())
    const privateKeys = signers.map((signer) => this.#pairs[signer]!.privateKeyPem)
    this.#signing = new Signing({ privateKeys, marks: this.#hands.marks, now: this.#service.now })
  }

  async request(at: number, { reported, trusted, isCarried }: Request): Promise<Key> {
    const one = this.#clusters[at]!
    const { cluster, code } = one
    // A request without an answer is sent again.
    one.pending ??=
      reported === 0 ? cluster.activateRequest(code) : { ...cluster.refreshRequest(), serial: reported }
    const trustedKeys = trusted?.map((signer) => this.#pairs[signer]!.keyId)
    const text = cluster.file({ ...one.pending, ...(trustedKeys && { trustedKeys }) })
    const { answer } = await answerCluster(this.#service, text, { isOffline: isCarried })
    const { key, refusal } = answer.body
    if (key?.keyId !== answer.keyId) throw new Error(`no key with the answer's signature: ${refusal?.cause}`)
    const { serial, validUntil, products } = key.body as LicenseKey
    const units = products[0] === undefined ? { production: 0, development: 0 } : distributionOf(products[0])
    return { ...units, serial, validUntil, signer: this.#pairs.findIndex(({ keyId }) => keyId === key.keyId) }
  }

  async settle(at: number, { serial }: Key, confirms: boolean): Promise<void> {
    const one = this.#clusters[at]!
    const { cluster, pending } = one
    cluster.ledger.lastNonceHash = nonceHashOf(pending!.nonce)
    cluster.ledger.counter = pending?.kind === 'refresh' ? pending.counter : 0
    one.pending = undefined
    if (confirms)
      await answerCluster(this.#service, cluster.file(cluster.confirmRequest(serial)), { isOffline: false })
  }

  async nextDay(): Promise<Letters> {
    this.#hands.nowMs += DAY_MS
    await warnOfEnds(this.#service)
    await tidy(this.#service)
    const mails = await this.#service.store.db.deleteFrom('mails').returning(['template', 'data']).execute()
    return {
      refresh: [...TYPES.keys()].filter((at) => mails.some(({ data }) => data.alias === String(at))),
      contract: mails.some(({ template }) => template === 'contractEnding' || template === 'contractEnded'),
    }
  }

  async report(at: number | 'homologation', usage: readonly UsageDay[]): Promise<void> {
    await this.#service.store.change(async (tx) => {
      const row = tx.selectFrom('installations').selectAll().where('alias', '=', String(at))
      await keepUsage(this.#service, tx, await row.executeTakeFirstOrThrow(), usage)
    })
  }

  advice(): Promise<readonly Demand[]> {
    return customerDemands(this.#service, ID, 90)
  }

  async show(): Promise<readonly Shown[]> {
    const { db } = this.#service.store
    const { columns, rows } = await licensesOf(this.#service, db, await this.#contract(), [], true)
    const { units, installed, waiting } = rows[0]!
    const ends = await db.selectFrom('installations').select('validUntil').orderBy('alias').execute()
    return TYPES.map((_, at) => {
      const own = [...columns.keys()].filter((place) => columns[place]!.alias === String(at))
      const byUse = (of: (place: number) => number) => {
        const cells = own.map((place) => [columns[place]!.use, of(place)])
        return { production: 0, development: 0, ...Object.fromEntries(cells) } as Distribution
      }
      return {
        share: byUse((place) => units[place]!),
        gets: byUse((place) => waiting[place]?.units ?? units[place]!),
        holders: Math.max(...own.map((place) => waiting[place]?.holders.length ?? 0)),
        installed: installed[own[0]!] === null ? undefined : byUse((place) => installed[place]!),
        validUntil: ends[at]!.validUntil ?? undefined,
      }
    })
  }

  async backUp(): Promise<void> {
    await this.#run(
      TABLES.map((name) => `drop table if exists saved_${name}; create table saved_${name} as table ${name}`),
    )
  }

  async restore(): Promise<void> {
    await this.#run([
      ...[...TABLES].reverse().map((name) => `delete from ${name}`),
      ...TABLES.map((name) => `insert into ${name} table saved_${name}`),
    ])
    await findUnknownKeys(this.#service)
  }

  async #begin(): Promise<void> {
    const { store } = this.#service
    const email = 'admin@years.example'
    await store.db.insertInto('people').values({ email, name: email, language: 'en' }).execute()
    await store.db.insertInto('members').values({ email, customer: ID, role: 'administrator' }).execute()
    for (const [at, type] of TYPES.entries()) {
      const wish = { customer: ID, contract: ID, alias: String(at), type, by: 'test' }
      const { id, code } = await store.change((tx) => createInstallation(this.#service, tx, wish))
      this.#clusters.push({ cluster: new TestCluster(this.#hands, wish.alias, id), code })
    }
    const tests = {
      customer: ID,
      contract: ID,
      alias: 'homologation',
      type: 'homologation',
      by: 'test',
    } as const
    await store.change((tx) => createInstallation(this.#service, tx, tests))
  }

  #contract() {
    return this.#service.store.db.selectFrom('contracts').selectAll().executeTakeFirstOrThrow()
  }

  async #run(statements: readonly string[]): Promise<void> {
    await sql.raw(statements.join(';')).execute(this.#service.store.db)
  }
}
