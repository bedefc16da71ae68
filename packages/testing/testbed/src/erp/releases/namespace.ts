import { collect } from '@tranca/client/internal'
import { NotInTimeError, until } from '@tranca/tool/until'
import type { Rig } from '../../rig.ts'
import { trancaEnd } from '../../tranca-command.ts'
import { numbersIn } from '../going-back/judge.ts'
import { type Finding, findingsOf } from '../going-back/reports.ts'

export const SEQUENCE = 'nf'
/** A number that nobody settles goes into doubt after ten seconds, and a client looks for it two seconds later. */
const SETTLE_MS = 15_000

/** The administrator's view of one program's namespace. */
export class Namespace {
  readonly rig: Rig
  readonly name: string

  constructor(rig: Rig, name: string) {
    this.rig = rig
    this.name = name
  }

  /** The largest number that was issued. */
  async last(): Promise<number> {
    return Number((await this.#numbers()).last ?? 0)
  }

  /** The numbers that are reserved or in doubt. */
  unsettled(): Promise<string[]> {
    return this.#numbersThatAre('reserved', 'inDoubt')
  }

  whenNoneIsReserved(): Promise<void> {
    return this.#whenEmpty(() => this.#numbersThatAre('reserved'))
  }

  whenSettled(except: readonly string[]): Promise<void> {
    return this.#whenEmpty(async () => (await this.unsettled()).filter((number) => !except.includes(number)))
  }

  async gaps(): Promise<string[]> {
    const asked = { op: 'sequence.gaps', namespace: this.name, name: SEQUENCE } as const
    return (await collect(this.rig.admin, asked, 'gaps')).rows.flatMap(numbersIn)
  }

  /** The warnings and bad findings of `doctor` that name this namespace. */
  async findings(): Promise<Finding[]> {
    const isOwn = ({ values }: Finding) => new RegExp(`\\b${this.name}\\b`).test(JSON.stringify(values))
    return (await findingsOf(this.rig)).filter((finding) => finding.severity !== 'ok' && isOwn(finding))
  }

  /** A refusal is a right answer of this command, so only the gaps that it leaves count. */
  async declareLost(): Promise<void> {
    const { addresses, members, build } = this.rig
    const args = [
      'sequence',
      'declare',
      SEQUENCE,
      '--lost',
      '--reason',
      'lost in a move of the database',
      '--yes',
      '--namespace',
      this.name,
    ]
    const { code, stderr } = await trancaEnd(args, { addresses, tls: members.tls, build })
    // The command refuses two tables with the exit code of a wrong argument.
    if (code > 1 && !(code === 2 && (await this.#hasTwoTables())))
      throw new Error(`tranca ${args.join(' ')}: exit code ${code}: ${stderr}`)
  }

  async #hasTwoTables(): Promise<boolean> {
    const { databases } = await this.rig.admin.request({ op: 'sequence.databases', namespace: this.name })
    return databases.some(({ twinMs }) => twinMs !== undefined)
  }

  /** The wait ends without an error, because the judge reports the numbers that stay. */
  async #whenEmpty(list: () => Promise<string[]>): Promise<void> {
    const isEmpty = async () => (await list()).length === 0
    await until('settled numbers', isEmpty, { timeoutMs: SETTLE_MS, pollMs: 50 }).catch((error: unknown) => {
      if (!(error instanceof NotInTimeError)) throw error
    })
  }

  async #numbersThatAre(...states: readonly string[]): Promise<string[]> {
    return (await this.#numbers()).runs.filter(({ state }) => states.includes(state)).flatMap(numbersIn)
  }

  #numbers() {
    const scope = { company: '', branch: '' }
    return this.rig.admin.request({ op: 'sequence.numbers', namespace: this.name, name: SEQUENCE, scope })
  }
}
