import assert from 'node:assert/strict'
import { type ClientCommand, Ledger, type Result } from '@tranca/ledger'
import type { LicenseChange, PreviewRun } from '@tranca/ledger/internal'
import { FIRST_DAY, PRODUCT } from './vendor.ts'

const DAY_MS = 86_400_000
const sink = { answer: (): void => {}, event: (): void => {} }

/** Midnight in Brasília, so many days after the first day. */
export function startOf(day: number): number {
  return Date.parse(`${FIRST_DAY}T00:00:00-03:00`) + day * DAY_MS
}

/** A real ledger, and the session of an ERP. */
export class Office {
  readonly #ledger: Ledger
  readonly #grants: Map<string, number>
  readonly #counters: { index: number; id: number; wallMs: number; version: number }

  /** @param stored the new ledger begins with the rows of this one, as after a restart */
  constructor(stored?: Office) {
    this.#grants = new Map(stored ? stored.#grants : [])
    this.#counters = stored ? { ...stored.#counters } : { index: 0, id: 0, wallMs: 0, version: 0 }
    if (stored !== undefined) {
      this.#ledger = Ledger.restore(JSON.parse(JSON.stringify([...stored.#ledger.rows()])), { sink })
      return
    }
    this.#ledger = new Ledger({ sink, limits: { usageDays: 0 } })
    this.goTo(startOf(0))
    this.#ledger.applyDuty({ op: 'level.raised', level: 6 })
    const operation = {
      op: 'session.open',
      key: new Uint8Array(16),
      namespace: 'erp',
      client: 'erp',
      installation: 'production',
      ttlMs: 30_000,
      lockDelayMs: 0,
      codesMax: 20,
    } as const
    this.#ledger.apply({ session: 0, generation: 0, id: 1, acks: [], body: 0, operation })
    this.change({ op: 'license.rules', rules: [] })
  }

  get users(): readonly string[] {
    return [...this.#grants.keys()]
  }

  get used(): number {
    const answer = this.#ledger.query({ op: 'license.list', installation: 'production' })
    assert(answer.ok)
    return answer.value.products[0]?.used ?? 0
  }

  goTo(wallMs: number): void {
    this.#counters.wallMs = wallMs
    this.#ledger.begin({ index: ++this.#counters.index, term: 1, timeMs: wallMs - startOf(0), wallMs })
    this.#ledger.checkInvariants()
  }

  /** Undefined if the change would be refused. */
  preview(change: LicenseChange): ReturnType<PreviewRun['result']> | undefined {
    const run = this.#ledger.licenses.preview(change, { wallMs: this.#counters.wallMs })
    if (!run.ok) return undefined
    Array.from(run.steps)
    return run.result()
  }

  change(change: LicenseChange): boolean {
    if (change.op === 'key.installed') return this.#ledger.applyDuty(change).ok
    assert(change.op === 'license.rules')
    return this.#send({ ...change, version: this.#counters.version++, usageDays: 0 }).ok
  }

  signIn(user: string): boolean {
    const who = { owner: user, user, group: 'backoffice', company: '', host: '' }
    const what = { feature: '', product: PRODUCT, units: 1, waitMs: 0, priority: 0 }
    const answer = this.#send({ op: 'license.checkout', mode: 'use', ...who, ...what })
    if (answer.ok) this.#grants.set(user, answer.value.grant as number)
    return answer.ok
  }

  signOutAll(): void {
    for (const [owner, grant] of this.#grants) this.#send({ op: 'license.checkin', owner, grant })
    this.#grants.clear()
  }

  borrow(user: string, lastDay: number): boolean {
    const untilWallMs = startOf(lastDay + 1)
    return this.#send({ op: 'license.borrow', owner: user, product: PRODUCT, user, untilWallMs }).ok
  }

  #send(operation: ClientCommand['operation']): Result {
    const id = ++this.#counters.id
    return this.#ledger.apply({
      session: 1,
      generation: 1,
      id,
      acks: id > 1 ? [id - 1] : [],
      body: id,
      operation,
    })!
  }
}
