import { counterKey } from '@tranca/protocol'
import type { Driver } from '../drivers/driver.ts'
import type { Act, Answer, Form } from '../drivers/protocol.ts'
import { actOf, caseOf, complaintOf, WIDTH } from './acts.ts'
import type { CaseName } from './cases.ts'
import type { Company } from './company.ts'
import { LOST } from './verdict.ts'

/** Runs cases, each with a new counter, and compares error, rows and the states of its numbers. */
export class Examination {
  readonly broken: string[] = []
  count = 0
  readonly #company: Company
  readonly #checks: Promise<void>[] = []

  constructor(company: Company) {
    this.#company = company
  }

  /** After a broken connection the check goes on in the background, because the settler may need the time of a reservation. */
  async run(driver: Driver, name: CaseName, form: Form): Promise<void> {
    const company = this.#company
    const { fault } = caseOf(name)
    const act = actOf(name, company.nextId(), form, true)
    const play = (one: Act) => company.inTime(driver.play(one), `${name} as ${form} hangs`)
    const answer = await (fault === undefined
      ? play(act)
      : fault === 'copy'
        ? play({ ...act, at: { port: company.proxy.port, database: company.copyName } })
        : company.proxy.play(act, { fault, forget: () => this.#forget(act) }, play))
    this.count += 1
    const check = this.#check(name, act, answer)
    this.#checks.push(check)
    await (fault === 'commitLost' || fault === 'answerLost' ? void check.catch(() => undefined) : check)
  }

  async whenChecked(): Promise<void> {
    await Promise.all(this.#checks)
  }

  async #check(name: CaseName, act: Act, answer: Answer): Promise<void> {
    const company = this.#company
    let states: string[] = []
    await company.until(`${name} as ${act.form}: its numbers are not settled`, async () => {
      states = await this.#statesOf(act)
      return !states.includes('open')
    })
    const rows = await company.query(`SELECT 1 FROM document WHERE act = ${act.id}`)
    const complaint = complaintOf(name, company.setting, answer, { rows: rows.length, states })
    if (complaint !== undefined && !company.excuses(answer))
      this.broken.push(`${name} as ${act.form} ${complaint}`)
  }

  /** `open`: a living client must still settle the number. */
  async #statesOf(act: Act): Promise<string[]> {
    const { admin } = this.#company.site.cluster
    const counter = this.#counterOf(act)
    const { last = '0' } = await admin.request({ op: 'sequence.get', ...counter })
    const states: string[] = []
    for (let number = 1; number <= Number(last); number++) {
      const value = String(number).padStart(WIDTH, '0')
      const { state, document } = await admin.request({ op: 'sequence.lookup', ...counter, value })
      states.push(state === 'reserved' || (state === 'inDoubt' && document !== LOST) ? 'open' : state)
    }
    return states
  }

  async #forget(act: Act): Promise<void> {
    const company = this.#company
    const { reserved } = await company.site.cluster.admin.request({
      op: 'sequence.get',
      ...this.#counterOf(act),
    })
    const { namespace, name, scope } = this.#counterOf(act)
    const counter = counterKey(namespace, name, { ...scope, period: '' })
    for (const { value } of reserved)
      await company.query(
        `DELETE FROM tranca_numbers WHERE counter = '${counter}' AND serial_no = '${value}'`,
      )
    await company.query(`DELETE FROM document WHERE act = ${act.id}`)
  }

  #counterOf({ sequence: { name, company } }: Act) {
    return { namespace: this.#company.name, name, scope: { company, branch: '' } }
  }
}
