// Compares the COMMITs that programs saw with the database, and with what the cluster reports by itself.
import { setTimeout as delay } from 'node:timers/promises'
import { collect } from '@tranca/client/internal'
import { NotInTimeError, until } from '@tranca/tool/until'
import type { Rig } from '../../rig.ts'
import { trancaEnd } from '../../tranca-command.ts'
import { type Erp, SEQUENCE } from './erp.ts'
import { type Evidence, type Loss, type Verdict, verdictOn } from './verdict.ts'

/** What takes longer has not happened, even on a busy machine. */
export const PATIENCE_MS = 45_000
const POLL_MS = 500
const DOCUMENTS = 3

interface Finding {
  readonly code: string
  readonly values: Readonly<Record<string, string | number>>
}

interface Missing {
  readonly from: string
  readonly to: string
  readonly inDoubt: boolean
}

export async function findingsOf(rig: Rig): Promise<Finding[]> {
  const { stdout } = await trancaEnd(['doctor', '-o', 'json'], { addresses: rig.addresses, tls: rig.members.tls })
  return JSON.parse(stdout).findings
}

/** Resolves when each ERP has committed documents that began after this call. @throws NotInTimeError */
export async function whenPosting(erps: readonly Erp[], signal: AbortSignal): Promise<void> {
  const wait = async (erp: Erp): Promise<void> => {
    const [lastAct, count] = [erp.lastAct, erp.commits.length]
    const hasPosted = () => erp.commits.slice(count).filter(({ act }) => act > lastAct).length >= DOCUMENTS
    await until('new documents', hasPosted, { signal, timeoutMs: PATIENCE_MS }).catch((error: unknown) => {
      if (!(error instanceof NotInTimeError)) throw error
      const { error: code = 'none', message = '' } = erp.broken.at(-1) ?? {}
      throw new NotInTimeError(`${erp.name}: ${error.message}; last error: ${code} ${message}`)
    })
  }
  await Promise.all(erps.map(wait))
}

/** Follows one ERP through all faults. */
export class Judge {
  readonly erp: Erp
  readonly #rig: Rig
  readonly #signal: AbortSignal
  /** The numbers of earlier faults, which are gaps by now. */
  readonly #declared = new Set<string>()
  #brokenBefore = 0

  constructor(erp: Erp, rig: Rig, signal: AbortSignal) {
    this.erp = erp
    this.#rig = rig
    this.#signal = signal
  }

  /** Call it after a fault. The load goes on, and the cluster gets time to find the loss. */
  async judge(loss: Loss): Promise<Verdict> {
    const sinceMs = Date.now()
    for (;;) {
      const verdict = verdictOn(await this.#gather(sinceMs), loss)
      const { wrong, awaited } = verdict
      if (wrong.length > 0 || awaited.length === 0 || Date.now() > sinceMs + PATIENCE_MS) return verdict
      await delay(POLL_MS, undefined, { signal: this.#signal })
    }
  }

  /** `doctor` must name as many lost numbers as `sequence databases` lists. */
  compare(findings: readonly Finding[], { lost, doubts }: Verdict): string[] {
    const named = findings
      .filter(({ code, values }) => code === 'numbersLost' && values.namespace === this.erp.name)
      .reduce((sum, { values }) => sum + Number(values.count), 0)
    return named === lost + doubts ? [] : [`doctor names ${named} lost numbers, expected ${lost + doubts}`]
  }

  /** Makes gaps of the reported numbers, as `doctor` advises. */
  async declare(): Promise<void> {
    const { name, broken } = this.erp
    for (const range of (await this.#database())?.missing ?? []) {
      const options = ['--lost', '-n', name, '--reason', 'lost by the database']
      await this.#rig.tranca('sequence', 'declare', SEQUENCE, range.from, range.to, ...options)
      for (const number of numbersIn(range)) this.#declared.add(number)
    }
    this.#brokenBefore = broken.length
  }

  async #database(): Promise<{ database: number; checkedMs?: number; missing: Missing[] } | undefined> {
    return JSON.parse(await this.#rig.tranca('sequence', 'databases', '-n', this.erp.name, '-o', 'json'))[0]
  }

  /** The table is read last: it has every COMMIT and every confirmed number that was not lost. */
  async #gather(sinceMs: number): Promise<Evidence> {
    const { erp } = this
    const { admin } = this.#rig
    const namespace = erp.name
    const [known] = (await admin.request({ op: 'sequence.databases', namespace })).databases
    const asked = { op: 'sequence.inDoubt', namespace, database: known?.database ?? 1, reserved: true } as const
    const open = (await collect(admin, asked, 'numbers')).rows
    const { missing = [] } = (await this.#database()) ?? {}
    const gaps = (await collect(admin, { op: 'sequence.gaps', namespace, name: SEQUENCE }, 'gaps')).rows
    const commits = [...erp.commits]
    return {
      commits,
      broken: erp.broken.slice(this.#brokenBefore),
      declared: this.#declared,
      isChecked: (known?.checkedMs ?? 0) > sinceMs,
      unsettled: open.filter(({ row }) => row!.reservedMs < sinceMs).map(({ value }) => value),
      reported: missing.filter(({ inDoubt }) => !inDoubt).flatMap(numbersIn),
      held: missing.filter(({ inDoubt }) => inDoubt).flatMap(numbersIn),
      unused: gaps.filter(({ filing }) => filing?.state !== 'used').flatMap(numbersIn),
      invoices: await erp.invoices(),
    }
  }
}

function numbersIn({ from, to }: Pick<Missing, 'from' | 'to'>): string[] {
  const length = Number(to) - Number(from) + 1
  return Array.from({ length }, (_, at) => String(Number(from) + at).padStart(from.length, '0'))
}
