import { setTimeout as delay } from 'node:timers/promises'
import type { Random } from '@tranca/tool'
import { DRIVER_ENDED, type Driver } from '../drivers/driver.ts'
import type { Form } from '../drivers/protocol.ts'
import { StallError } from '../table/site.ts'
import { actOf, caseNames, caseOf, formsOf } from './acts.ts'
import { type CaseName, randomSavepoints } from './cases.ts'
import type { Company } from './company.ts'
import { Examination } from './examination.ts'
import { judge, type Played, type Result, unsettledOf } from './verdict.ts'

const USERS = 5
/** For each form. */
const SAVEPOINT_PROGRAMS = 4
const CURE = "DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema', '#database')"
const quickCases = caseNames.filter((name) => !name.startsWith('long'))

export interface Extent {
  /** Each case in each of its forms, not in one of them. */
  readonly allForms: boolean
  /** How often the cases are mixed on one counter, before and after the kill. With 0, each one only runs alone. */
  readonly rounds: number
  /** Only these cases, and no copy of the database unless one of them needs it. */
  readonly only?: readonly CaseName[] | undefined
}

/** One setting, from the first document to the verdict. */
export class Trial {
  readonly #company: Company
  readonly #extent: Extent
  readonly #random: Random
  readonly #examination: Examination
  readonly #played: Played[] = []
  readonly #broken: string[] = []

  constructor(company: Company, extent: Extent, random: Random) {
    this.#company = company
    this.#extent = extent
    this.#random = random
    this.#examination = new Examination(company)
  }

  async run(): Promise<Result> {
    let verdict: Result = { acts: 0, invoices: 0, named: 0, broken: [] }
    try {
      await this.#company.create()
      const first = await this.#company.start()
      const { rounds, only } = this.#extent
      const later: CaseName[] = ['copy', 'failover', 'deadlock']
      await this.#examine(first, ...(only ?? quickCases).filter((name) => !later.includes(name)))
      if (only?.includes('savepointInSql') ?? true) await this.#examineSavepoints(first)
      const second = only === undefined || only.includes('copy') ? await this.#copyAndRestart(first) : first
      if (rounds > 0) verdict = await this.#judge()
      await this.#examination.whenChecked()
      // Nothing follows it, because the table is behind the cluster then.
      if (only?.includes('failover') ?? true) await this.#examine(second, 'failover')
    } catch (error) {
      if (!(error instanceof StallError)) throw error
      this.#broken.push(error.message)
    } finally {
      await this.#company.close()
    }
    const broken = [...this.#examination.broken, ...this.#broken, ...verdict.broken]
    return { ...verdict, acts: this.#played.length + this.#examination.count, broken }
  }

  /** @returns the driver that follows the first one */
  async #copyAndRestart(first: Driver): Promise<Driver> {
    const { rounds } = this.#extent
    if (rounds > 0) {
      // The first draw makes the common counter.
      await this.#play(first, 'commit')
      await this.#mix(first, rounds - 1)
      await this.#kill(first)
    } else await first.stop()
    await this.#company.copy()
    const second = await this.#company.start()
    const long =
      rounds > 0 && this.#play(second, this.#random.pick(['longCommit', 'longRollback', 'longRollback']))
    await Promise.all([long, this.#goOn(second, long)])
    return second
  }

  async #goOn(driver: Driver, long: Promise<void> | false): Promise<void> {
    const company = this.#company
    await this.#examine(driver, 'copy')
    const [refused, { error = 'no error' }] = await company.spawn(company.copyName)
    if (error !== 'databaseCopied') this.#broken.push(`a copied database gave ${error}`)
    await refused.kill()
    if (long === false) return
    await this.#mix(driver, this.#extent.rounds)
    // A sequence of emergency mode is bound to one database.
    if (company.setting.client === 'emergency') return this.#withoutCluster(driver, long)
    await company.query(CURE, company.copyName)
    const ofCopy = await company.start(company.copyName)
    await this.#acceptCopy(ofCopy)
    for (const name of ['commit', 'rollback', 'two'] as const) await this.#play(ofCopy, name)
  }

  /** The copy is a second database on the common counter. Its first draw must fail, and name the command that helps. */
  async #acceptCopy(driver: Driver): Promise<void> {
    const company = this.#company
    const act = actOf('commit', company.nextId(), this.#random.pick(this.#formsOf('commit')), false)
    const { error = 'no error', message = '' } = await company.inTime(
      driver.play(act),
      'a second database hangs',
    )
    const command = /tranca (sequence databases --accept \d+ --reason TEXTO? -n \w+)/.exec(message)?.[1]
    if (error !== 'invalid' || command === undefined)
      throw new StallError(`a second database gave ${error} ${message}`)
    await company.site.cluster.tranca(...command.split(' '))
  }

  async #judge(): Promise<Result> {
    await this.#whenSettled()
    return judge(this.#company, this.#played)
  }

  #examine(driver: Driver, ...names: CaseName[]): Promise<void> {
    const runs = names.flatMap((name) => {
      const forms = this.#formsOf(name)
      const chosen = this.#extent.allForms ? forms : this.#random.sample(forms, Math.min(1, forms.length))
      return chosen.map((form) => ({ name, form }))
    })
    // A connection that breaks can make a pool drop the others, and the drill's own writes can fail a neighbor.
    const faulty = runs.filter(({ name }) => caseOf(name).fault !== undefined || caseOf(name).runsAlone)
    const run = ({ name, form }: (typeof runs)[number]) => this.#examination.run(driver, name, form)
    const plain = runs.filter((one) => !faulty.includes(one))
    return this.#share(faulty, 1, run).then(() => this.#share(plain, USERS, run))
  }

  /** Random variants of the case `savepointInSql`. */
  async #examineSavepoints(driver: Driver): Promise<void> {
    const hasMany = this.#formsOf('many').length > 0
    for (let left = this.#extent.allForms ? SAVEPOINT_PROGRAMS : 1; left > 0; left--)
      for (const form of this.#formsOf('savepointInSql'))
        await this.#examination.run(driver, 'savepointInSql', form, randomSavepoints(this.#random, hasMany))
  }

  /** More users than connections make each mistake with one counter. */
  #mix(driver: Driver, rounds: number): Promise<void> {
    const names = quickCases.filter(
      (name) => caseOf(name).fault === undefined && !caseOf(name).runsAlone && this.#formsOf(name).length > 0,
    )
    return this.#share(Array.from({ length: rounds }, () => names).flat(), USERS, (name) =>
      Promise.all((name === 'deadlock' ? [name, name] : [name]).map((one) => this.#play(driver, one))),
    )
  }

  /** The users take the jobs in a random order. */
  async #share<Job>(jobs: readonly Job[], users: number, run: (job: Job) => Promise<unknown>): Promise<void> {
    const queue = this.#random.sample(jobs, jobs.length)
    const user = async (): Promise<void> => {
      for (let job = queue.pop(); job !== undefined; job = queue.pop()) await run(job)
    }
    await Promise.all(Array.from({ length: users }, user))
  }

  #formsOf(name: CaseName): readonly Form[] {
    const { client, engine } = this.#company.setting
    if (caseOf(name).hasTwoThreads && !this.#extent.allForms) return []
    return (caseOf(name).engine ?? engine) === engine ? formsOf(name, client) : []
  }

  async #play(driver: Driver, name: CaseName, isDoomed = false): Promise<void> {
    const act = actOf(name, this.#company.nextId(), this.#random.pick(this.#formsOf(name)), false)
    const answer = await this.#company.inTime(driver.play(act), `${name} (act ${act.id}) hangs`)
    if (!(isDoomed && answer.error === DRIVER_ENDED))
      this.#played.push({ ...answer, id: act.id, name, form: act.form })
  }

  /** Kills a driver with one transaction open for sure, and others at any point. */
  async #kill(driver: Driver): Promise<void> {
    await this.#whenSettled()
    const acts = [this.#play(driver, 'longCommit', true)]
    await this.#company.until('no number is drawn', async () => (await unsettledOf(this.#company)) > 0)
    for (let count = 0; count < USERS; count++) acts.push(this.#play(driver, 'commit', true))
    await delay(this.#random.between(0, 60))
    await driver.kill()
    await Promise.all(acts)
  }

  /** The mistakes again in an emergency, and while the cluster comes back. */
  async #withoutCluster(driver: Driver, long: Promise<void>): Promise<void> {
    const company = this.#company
    const { proxies } = company.site.cluster
    proxies.cut(driver.pid)
    await this.#play(driver, 'commit')
    await long
    await this.#mix(driver, this.#extent.rounds)
    proxies.heal(driver.pid)
    await this.#mix(driver, this.#extent.rounds)
    const isReported = async () => (await company.query('SELECT 1 FROM tranca_unsettled')).length === 0
    await company.until('emergency numbers are not settled', isReported)
  }

  #whenSettled(): Promise<void> {
    return this.#company.until(
      'numbers are not settled',
      async () => (await unsettledOf(this.#company)) === 0,
    )
  }
}
