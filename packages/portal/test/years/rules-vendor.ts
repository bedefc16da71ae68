import { readFileSync } from 'node:fs'
import { addDays, type Distribution, distributionOf, type Product, type UsageDay } from '@tranca/license-key'
import {
  allot,
  deliveryOf,
  isReminderDue,
  likelyKey,
  nextKey,
  sampleCatalog,
  type Trust,
  warningDue,
} from '@tranca/vendor'
import { CONTRACT_WARN_DAYS, contractWarningDue, remedyFor } from '@tranca/vendor/internal'
import type { Sharer } from '@tranca/vendor/shares'
import type { Demand } from '../../src/api/index.ts'
import { readCatalog } from '../../src/contracts/catalog.ts'
import { daysUntil } from '../../src/installations/state.ts'
import { unknownKeyReminder } from '../../src/installations/unknown-keys.ts'
import { demandsOf, type StoredUse } from '../../src/usage/demands.ts'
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

const catalog = readCatalog(readFileSync(sampleCatalog, 'utf8'))

type StoredKey = Sharer['keys'][number] & { keyId: string; issuedMs: number; isAnswer: boolean }

interface Installation extends Sharer {
  distributed: Sharer['distributed']
  keys: StoredKey[]
  installed: number
  serial: number
  inUse?: StoredKey
  trust?: Trust
  warned?: string
  reminded?: string
  isCarried?: boolean
}

/** The service's rules around a store in memory. `store-years.test.ts` shows that the real service does the same. */
export class RulesVendor implements Vendor {
  #store = {
    quantity: 0,
    validUntil: '',
    warned: '',
    usage: [] as readonly StoredUse[],
    installations: TYPES.map(
      (_, at): Installation => ({
        id: String(at),
        role: 'counted',
        distributed: [],
        keys: [],
        installed: 0,
        serial: 0,
      }),
    ),
  }
  #backup = this.#store
  /** The signing process remembers them. */
  readonly #serials = TYPES.map(() => 0)
  #signers: readonly string[] = []
  #today = FIRST_DAY

  async setContract(quantity: number, validUntil: string): Promise<void> {
    Object.assign(this.#store, { quantity, validUntil })
  }

  async distribute(shares: readonly Distribution[]): Promise<void> {
    for (const [at, one] of this.#store.installations.entries())
      one.distributed = [{ id: PRODUCT, ...shares[at]! }]
  }

  setSigners(signers: readonly number[]): void {
    this.#signers = signers.map(String)
  }

  async request(at: number, { reported, trusted, isCarried }: Request): Promise<Key> {
    const { installations } = this.#store
    const one = installations[at]!
    const nowMs = this.#nowMs
    const contact = { reported, trustedKeys: trusted?.map(String), isCarried, nowMs }
    const { keyId, trust, isAssumed } = deliveryOf(
      this.#signers,
      { keys: one.keys, trust: one.trust },
      contact,
    )
    one.trust = trust
    one.isCarried = isCarried
    keepInstalled(one, reported)
    const { products, issued, lowered } = nextKey(this.#contract, one.id)
    for (const { installation, serial, assured } of lowered) {
      const other = installations[Number(installation)]!
      other.keys = other.keys.map((key) => (key.serial === serial ? { ...key, assured } : key))
    }
    this.#serials[at]! += 1
    one.serial = this.#serials[at]!
    const { serial } = one
    const validUntil = [addDays(this.#today, isCarried ? 90 : 30), this.#store.validUntil].sort()[0]!
    const key = { ...issued, serial, validUntil, assured: null, keyId, issuedMs: nowMs, isAnswer: true }
    one.keys.push(key)
    if (isAssumed) one.inUse = key
    const units = products[0] === undefined ? { production: 0, development: 0 } : distributionOf(products[0])
    return { ...units, serial, validUntil, signer: Number(keyId) }
  }

  async settle(at: number, { serial }: Key, confirms: boolean): Promise<void> {
    if (confirms) keepInstalled(this.#store.installations[at]!, serial)
  }

  async nextDay(): Promise<Letters> {
    this.#today = addDays(this.#today, 1)
    const left = (day: string) => daysUntil(day, 0, this.#nowMs)
    const oldest = addDays(this.#today, -1)
    const { validUntil: end, warned: before } = this.#store
    if (left(end) <= CONTRACT_WARN_DAYS) this.#store.warned = `${end} ${contractWarningDue(left(end))}`
    let contract = this.#store.warned !== before
    const refresh = this.#store.installations.flatMap((one, at) => {
      const { inUse, installed, warned, reminded, isCarried = false } = one
      if (inUse === undefined) return []
      const until = one.keys.find(({ serial, isAnswer }) => isAnswer && serial === installed)?.validUntil
      if (until && isReminderDue({ reported: left(until), assumed: left(inUse.validUntil) }))
        one.reminded = until
      if (until === undefined && installed > 0 && inUse.serial > installed) {
        const newest = { daysLeft: left(inUse.validUntil), ageMs: this.#nowMs - inUse.issuedMs, isCarried }
        const mark = unknownKeyReminder(newest, reminded ?? '', this.#today)
        if (mark !== undefined) one.reminded = mark
      }
      const due = warningDue(left(inUse.validUntil))
      if (due !== undefined) one.warned = `${inUse.validUntil} ${due}`
      const named = [installed, inUse.serial, one.serial]
      one.keys = one.keys.filter(({ serial, validUntil }) => validUntil >= oldest || named.includes(serial))
      const remedy = one.warned === warned ? undefined : remedyFor(inUse.validUntil, end)
      if (remedy === 'renewContract') contract = true
      return remedy === 'refresh' || one.reminded !== reminded ? [at] : []
    })
    return { refresh, contract }
  }

  async report(at: number | 'homologation', usage: readonly UsageDay[]): Promise<void> {
    const of = { type: at === 'homologation' ? at : TYPES[at]!, utcOffsetMinutes: 0 }
    const rows = usage.map((row) => ({ causes: {}, features: {}, hours: null, ...row, ...of }))
    this.#store.usage = [...this.#store.usage.filter(({ day }) => day > addDays(this.#today, -90)), ...rows]
  }

  async advice(): Promise<readonly Demand[]> {
    const usage = this.#store.usage.filter(({ day }) => day > addDays(this.#today, -90))
    return demandsOf(usage, this.#contract.products, catalog)
  }

  async show(): Promise<readonly Shown[]> {
    const contract = this.#contract
    return allot(contract, contract.products[0]!).map(({ share, granted, waitsFor }, at) => {
      const { inUse, keys } = this.#store.installations[at]!
      const key = keys.find(({ serial, validUntil }) => serial === inUse?.serial && validUntil >= this.#today)
      const development = key?.development[PRODUCT] ?? 0
      const installed = key && { production: (key.units[PRODUCT] ?? 0) - development, development }
      return { share, gets: granted, holders: waitsFor.length, installed, validUntil: inUse?.validUntil }
    })
  }

  async backUp(): Promise<void> {
    this.#backup = structuredClone(this.#store)
  }

  async restore(): Promise<void> {
    this.#store = structuredClone(this.#backup)
    for (const [at, one] of this.#store.installations.entries()) {
      if (this.#serials[at]! === one.serial) continue
      one.serial = this.#serials[at]!
      const unknown = { assured: null, keyId: '', issuedMs: this.#nowMs, isAnswer: false }
      one.keys.push({
        ...likelyKey(this.#contract, one.id),
        ...unknown,
        serial: one.serial,
        validUntil: this.#store.validUntil,
      })
    }
  }

  get #nowMs(): number {
    return Date.parse(`${this.#today}T12:00:00Z`)
  }

  get #contract() {
    const { quantity, installations } = this.#store
    const product: Product = { id: PRODUCT, name: 'Full user', nature: 'concurrent', quantity }
    return { products: [product], isLegacy: false, installations, today: this.#today }
  }
}

function keepInstalled(one: Installation, reported: number): void {
  const key = one.keys.find(({ serial, isAnswer }) => isAnswer && serial === reported)
  if (key !== undefined) one.inUse = key
  one.installed = Math.max(one.installed, reported)
  one.keys = one.keys.filter(({ serial }) => serial >= one.installed)
}
