import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import type { LicenseChange } from '@tranca/ledger/internal'
import { addDays, canonicalize } from '@tranca/license-key'
import { checkOrder, emptyRegister, issue, type Register, sampleCatalog } from '@tranca/vendor'
import { readCatalog } from '../../src/contracts/catalog.ts'
import { Entitlement, type Ordered, type Span } from './entitlement.ts'
import { Office, startOf } from './office.ts'
import { FIRST_DAY, PRODUCT } from './vendor.ts'

// Without modules, the ERP names the business group.
const { modules: _modules, ...catalog } = readCatalog(readFileSync(sampleCatalog, 'utf8'))
const USERS = ['ana', 'bia', 'caio', 'davi', 'eva', 'fabio', 'gil']

/** An administrator who installs keys early, late, twice and in any order. Each broken promise throws. */
export class HurriedAdministrator {
  /** How often the rarer things happened. */
  readonly seen = {
    early: 0,
    late: 0,
    twice: 0,
    wrongOrder: 0,
    oldKeys: 0,
    gapDays: 0,
    extraDays: 0,
    loans: 0,
    loansTooLong: 0,
    predicted: 0,
  }
  #office = new Office()
  #model = new Entitlement([])
  #register: Register = emptyRegister
  readonly #inbox: Ordered[] = []
  /** By user. `keys` says how many keys were installed when the loan began. */
  readonly #loans = new Map<string, { readonly last: number; readonly keys: number }>()
  #rules: { readonly excluded?: string | undefined; readonly reserved?: string | undefined } = {}
  #today = 0
  #random: number

  constructor(seed: number) {
    this.#random = seed
  }

  play(days: number): void {
    for (; this.#today < days; this.#today++) {
      this.#office.goTo(startOf(this.#today))
      this.#signInAll()
      if (this.#below(3) === 0) this.#borrow()
      if (this.#below(14) === 0 || this.#inbox.length === 0) this.#order()
      if (this.#below(5) === 0) this.#install(this.#shuffled(this.#inbox.slice(-4))[0]!)
      else if (this.#below(30) === 0) this.#changeRules()
      if (this.#below(20) === 0) this.#office = new Office(this.#office)
      this.#office.signOutAll()
    }
  }

  #signInAll(): void {
    const units = this.#model.unitsOn(this.#today)
    const { excluded, reserved } = this.#rules
    const holders = new Set(this.#borrowersOn(this.#today))
    // A token cannot be called back. So only a key that came after a loan can have too few units for it.
    const known = [...holders].filter((user) => this.#loans.get(user)!.keys === this.#model.keys.length)
    this.#check(known.length <= units, 'loans stay within the contract')
    const limit = Math.max(units, holders.size)
    for (const user of this.#shuffled(USERS).slice(this.#below(3))) {
      const kept = reserved !== undefined && reserved !== user && !holders.has(reserved) ? 1 : 0
      const isEntitled = units > 0 && user !== excluded && (holders.has(user) || holders.size + kept < units)
      this.#check(this.#office.signIn(user) === isEntitled, `${user} is ${isEntitled ? 'served' : 'refused'}`)
      if (isEntitled) holders.add(user)
    }
    this.#check(this.#office.used === holders.size, 'each user counts once')
    this.#check(this.#office.used <= limit, 'use stays within the contract')
    if (units === 0) this.seen.gapDays++
    else if (units > this.#model.keyOn(this.#today)!.units) this.seen.extraDays++
  }

  #borrow(): void {
    const user = this.#office.users.find((each) => !this.#borrowersOn(this.#today).includes(each))
    if (user === undefined) return
    const days = Array.from({ length: 1 + this.#below(20) }, (_, at) => this.#today + at)
    const fits = days.every((day) => this.#borrowersOn(day).length < this.#model.unitsOn(day))
    const last = days.at(-1)!
    this.#check(this.#office.borrow(user, last) === fits, `a loan until day ${last} is given if it fits`)
    if (fits) this.#loans.set(user, { last, keys: this.#model.keys.length })
    this.seen[fits ? 'loans' : 'loansTooLong']++
  }

  /** The next period, perhaps with a gap or an overlap; or a correction of the present one. */
  #order(): void {
    const today = this.#today
    const present = this.#model.keyOn(today)
    const end = Math.max(today, ...this.#inbox.map(({ last }) => last + 1))
    const isNext = end < today + 60 && this.#below(4) > 0
    const first = isNext
      ? end + [0, 0, 0, -5, 3][this.#below(5)]!
      : [today, present?.first ?? today][this.#below(2)]!
    const last =
      !isNext && present && this.#below(3) > 0 ? present.last : Math.max(today, first) + 5 + this.#below(60)
    const span = { first, last, units: 2 + this.#below(6) }
    const from = first + this.#below(20)
    const extra = this.#below(3) === 0 ? { first: from, last: from + this.#below(15), units: 2 } : undefined
    const product = {
      id: PRODUCT,
      quantity: span.units,
      ...(extra && { extraUnits: [{ quantity: extra.units, ...daysOf(extra) }] }),
    }
    const about = {
      format: 1,
      customer: { id: 'C1', name: 'Acme' },
      installationId: 'acme',
      utcOffsetMinutes: -180,
    }
    const order = checkOrder(catalog)({ ...about, ...daysOf(span), products: [product] }, '')
    const issued = issue({ register: this.#register, catalog, order, nowMs: startOf(today) })
    assert(issued.ok)
    this.#register = issued.register
    const key = issued.licenses[0]!
    this.#inbox.push({ ...span, extra, serial: key.serial, issued: today, body: canonicalize(key) })
  }

  #install(key: Ordered): void {
    const { keys } = this.#model
    const next = new Entitlement([...keys, key])
    const change = { op: 'key.installed', body: key.body, signature: '', keyId: '' } as const
    if (keys.includes(key) || !next.hasDay(key, this.#today)) {
      const isRefused = this.#office.preview(change) === undefined && !this.#office.change(change)
      this.#check(isRefused, `key ${key.serial} is refused`)
      this.seen[keys.includes(key) ? 'twice' : 'oldKeys']++
      return
    }
    if (keys.some(({ serial }) => serial > key.serial)) this.seen.wrongOrder++
    this.seen[key.first > this.#today ? 'early' : 'late']++
    this.#change(change, next)
  }

  #changeRules(): void {
    const [excluded, reserved] = this.#shuffled([...USERS, undefined, undefined, undefined])
    const about = (value: string) => ({ product: PRODUCT, subject: { type: 'user', value } }) as const
    const rules = [
      ...(excluded ? [{ kind: 'exclude', ...about(excluded) } as const] : []),
      ...(reserved ? [{ kind: 'reserve', amount: 1, ...about(reserved) } as const] : []),
    ]
    this.#rules = { excluded, reserved }
    this.#change({ op: 'license.rules', rules }, this.#model)
  }

  /** Makes a change. Then today's holders sign in at a copy of the ledger, on each day that has other units. */
  #change(change: LicenseChange, next: Entitlement): void {
    const { users } = this.#office
    const preview = this.#office.preview(change)
    this.#check(preview !== undefined && this.#office.change(change), `${change.op} is accepted`)
    const lastDay = Math.max(next.lastDay, this.#model.lastDay)
    this.#model = next
    const copy = new Office(this.#office)
    for (let day = this.#today; day <= lastDay; day++) {
      if (day > this.#today && next.unitsOn(day) === next.unitsOn(day - 1)) continue
      const nowMs = startOf(day)
      const named = preview!.effects
        .filter(({ fromMs, untilMs = Number.POSITIVE_INFINITY }) => fromMs <= nowMs && nowMs < untilMs)
        .flatMap(({ holders }) => holders.map(({ user }) => user))
      copy.signOutAll()
      copy.goTo(nowMs)
      for (const user of this.#shuffled(users)) {
        if (copy.signIn(user)) continue
        this.#check(named.includes(user), `the preview names ${user}, who is refused on day ${day}`)
        this.seen.predicted++
      }
    }
  }

  #borrowersOn(day: number): readonly string[] {
    return [...this.#loans].filter(([, { last }]) => last >= day).map(([user]) => user)
  }

  #check(isTrue: boolean, promise: string): void {
    if (isTrue) return
    const keys = this.#model.keys.slice(-5).map(({ body: _, ...key }) => key)
    assert.fail(
      `day ${this.#today}: ${promise}\n${JSON.stringify({ keys, ...this.#rules, loans: [...this.#loans] })}`,
    )
  }

  #shuffled<T>(all: readonly T[]): readonly T[] {
    const left = [...all]
    return all.map(() => left.splice(this.#below(left.length), 1)[0]!)
  }

  #below(limit: number): number {
    this.#random = (Math.imul(this.#random, 1_664_525) + 1_013_904_223) >>> 0
    return Math.floor((this.#random / 2 ** 32) * limit)
  }
}

function daysOf({ first, last }: Span): { readonly validFrom: string; readonly validUntil: string } {
  return { validFrom: addDays(FIRST_DAY, first), validUntil: addDays(FIRST_DAY, last) }
}
