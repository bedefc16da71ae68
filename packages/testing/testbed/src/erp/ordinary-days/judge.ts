import { setTimeout as delay } from 'node:timers/promises'
import { collect } from '@tranca/client/internal'
import type { Rig } from '../../rig.ts'
import type { Store } from '../going-back/databases.ts'
import { type Erp, SEQUENCE } from '../going-back/erp.ts'
import { numbersIn, whenPosting } from '../going-back/judge.ts'
import { PATIENCE_MS } from './day.ts'
import { type Evidence, harmTo, verdictOn } from './verdict.ts'

const POLL_MS = 400

/** Follows one ERP through one day. It only reads: nobody settles or accepts anything. */
export class DayJudge {
  readonly #erp: Erp<Store>
  readonly #rig: Rig
  readonly #brokenBefore: number
  readonly #errors: readonly string[]
  #excused = new Set<string>()

  private constructor(erp: Erp<Store>, rig: Rig, errors: readonly string[]) {
    this.#erp = erp
    this.#rig = rig
    this.#brokenBefore = erp.broken.length
    this.#errors = errors
  }

  static async begin(erp: Erp<Store>, rig: Rig, errors: readonly string[]): Promise<DayJudge> {
    const judge = new DayJudge(erp, rig, errors)
    judge.#excused = new Set([...(await judge.#gaps()), ...erp.withoutInvoice])
    return judge
  }

  /** What its users have suffered so far. */
  get harm(): string[] {
    return this.#named(harmTo(this.#erp.broken.slice(this.#brokenBefore), this.#errors))
  }

  /** The load goes on until each number of the day is on an invoice. Returns the violations. */
  async evening(sinceMs: number, signal: AbortSignal): Promise<string[]> {
    const last = Number((await this.#numbers()).last)
    await whenPosting([this.#erp], signal)
    const endMs = performance.now() + PATIENCE_MS
    for (;;) {
      const { wrong, awaited } = verdictOn(await this.#gather(last, sinceMs))
      if (wrong.length > 0) return this.#named(wrong)
      if (awaited.length === 0 || performance.now() > endMs) return this.#named(awaited)
      await delay(POLL_MS, undefined, { signal })
    }
  }

  /** The invoices are read last, so they have every COMMIT of the log. */
  async #gather(last: number, sinceMs: number): Promise<Evidence> {
    const erp = this.#erp
    const { rows } = await collect(
      this.#rig.admin,
      { op: 'sequence.databases', namespace: erp.name },
      'databases',
    )
    const { runs } = await this.#numbers()
    return {
      last,
      excused: this.#excused,
      gaps: await this.#gaps(),
      open: runs.filter(({ state }) => state === 'reserved' || state === 'inDoubt').flatMap(numbersIn),
      missing: rows.flatMap(({ missing }) => missing).flatMap(numbersIn),
      // A client checks a file of SQLite only when it opens it.
      isChecked: erp.databases.engine === 'sqlite' || rows.some(({ checkedMs = 0 }) => checkedMs > sinceMs),
      commits: [...erp.commits],
      invoices: await erp.invoices(),
    }
  }

  #numbers() {
    return this.#rig.admin.request({
      op: 'sequence.numbers',
      namespace: this.#erp.name,
      name: SEQUENCE,
      scope: { company: '', branch: '' },
    })
  }

  async #gaps(): Promise<string[]> {
    const asked = { op: 'sequence.gaps', namespace: this.#erp.name, name: SEQUENCE } as const
    return (await collect(this.#rig.admin, asked, 'gaps')).rows.flatMap(numbersIn)
  }

  #named(texts: readonly string[]): string[] {
    return texts.map((text) => `${this.#erp.name}: ${text}`)
  }
}
