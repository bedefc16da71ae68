// Compares the COMMITs that programs saw with the database, and with what the cluster reports by itself.
import { setTimeout as delay } from 'node:timers/promises'
import { collect } from '@tranca/client/internal'
import { NotInTimeError, until } from '@tranca/tool/until'
import type { Rig } from '../../rig.ts'
import type { Calendar } from './calendar.ts'
import type { Store } from './databases.ts'
import { type Erp, SEQUENCE } from './erp.ts'
import { type Evidence, type GoingBackVerdict, type Loss, listed, verdictOn } from './verdict.ts'

/** What takes longer has not happened, even on a busy machine. */
export const PATIENCE_MS = 90_000
const POLL_MS = 1_000
const DOCUMENTS = 3

/** Resolves when each ERP has committed documents that began after this call. @throws NotInTimeError */
export async function whenPosting(erps: readonly Erp<Store>[], signal: AbortSignal): Promise<void> {
  const wait = async (erp: Erp<Store>): Promise<void> => {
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

  /** Call it before a fault. Acts that broke earlier excuse no doubt. */
  begin(): void {
    this.#brokenBefore = this.erp.broken.length
  }

  /**
   * Call it after a fault. The load goes on, and the cluster gets time to find the loss. It also holds numbers that are open
   * while it counts, so a second verdict waits for those.
   */
  async judge(loss: Loss, calendar: Calendar): Promise<GoingBackVerdict> {
    const verdict = await this.#await(loss, calendar.nowMs())
    const isFinal = loss === 'nothing' || verdict.wrong.length + verdict.awaited.length > 0
    return isFinal ? verdict : this.#await(loss, calendar.nowMs())
  }

  async #await(loss: Loss, sinceMs: number): Promise<GoingBackVerdict> {
    const endMs = Date.now() + PATIENCE_MS
    for (;;) {
      const verdict = verdictOn(await this.#gather(sinceMs), loss)
      const { wrong, awaited } = verdict
      if (wrong.length > 0 || awaited.length === 0 || Date.now() > endMs) return verdict
      await delay(POLL_MS, undefined, { signal: this.#signal })
    }
  }

  /** Call it after the numbers were settled. Each COMMIT that the database has lost must be a gap now, and no invoice may be. */
  async judgeSettled(): Promise<string[]> {
    const evidence = await this.#gather(0)
    for (const number of evidence.unused) this.#declared.add(number)
    const { wrong } = verdictOn(evidence, 'nothing')
    return [...wrong, ...listed('still open', [...evidence.reported, ...evidence.held])]
  }

  async #database() {
    const { databases } = await this.#rig.admin.request({
      op: 'sequence.databases',
      namespace: this.erp.name,
      database: await this.erp.tableId(),
    })
    return databases[0]
  }

  /** The table is read last: it has every COMMIT and every confirmed number that was not lost. */
  async #gather(sinceMs: number): Promise<Evidence> {
    const { erp } = this
    const { admin } = this.#rig
    const namespace = erp.name
    const known = await this.#database()
    const asked = {
      op: 'sequence.inDoubt',
      namespace,
      database: known?.database ?? 1,
      reserved: true,
    } as const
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

export function numbersIn({ from, to }: { readonly from: string; readonly to: string }): string[] {
  const length = Number(to) - Number(from) + 1
  return Array.from({ length }, (_, at) => String(Number(from) + at).padStart(from.length, '0'))
}
