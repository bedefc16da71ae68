import { InvalidRequestError, RefusedError } from '../errors.ts'
import type { Session } from '../session/session.ts'
import type { EmergencyNumber } from './journal.ts'
import { branchKey, type NumberRecord, reportsOf } from './journal-reports.ts'
import type { Memory } from './memory.ts'
import { asDefined } from './number-form.ts'
import { settleNumbers } from './settle.ts'

interface Parts {
  readonly namespace: string
  readonly memory: Memory
  onTwice(number: EmergencyNumber): void
  onUnsettled(number: EmergencyNumber, error: Error): void
}

/**
 * The refusal codes that mean that the cluster does not have a sequence. They are ignored when the client reads the
 * sequence's definition before it reports emergency numbers, because the cluster accepts that report anyway.
 */
const absentSequenceCodes: ReadonlySet<string> = new Set(['unknownSequence', 'sequenceRemoved'])

type Counter = Omit<EmergencyNumber, 'value'>

/**
 * Reports the numbers in journal files to the cluster, so that it does not issue them again. The client writes no
 * numbers to a journal, but a stored journal can have them.
 */
export class JournalNumbers {
  readonly #parts: Parts
  /**
   * The last emergency number of each sequence, company and branch whose report the cluster has refused. Transactions
   * draw no number of those counters from the cluster until the report succeeds.
   */
  readonly #refused = new Map<string, string>()

  constructor(parts: Parts) {
    this.#parts = parts
  }

  get isSettled(): boolean {
    return this.#refused.size === 0
  }

  /**
   * Checks that the counter has no emergency numbers whose report the cluster has refused.
   *
   * @throws RefusedError `unsettled` if it has such numbers
   */
  mustBeSettled(name: string, { company, branch }: Pick<Counter, 'company' | 'branch'>): void {
    const value = this.isSettled ? undefined : this.#refused.get(branchKey({ name, company, branch }))
    if (value !== undefined) throw new RefusedError('sequence.reserve', 'unsettled', { name, value })
  }

  /**
   * Reports the number records of all journal files to the cluster. If the report of one counter is refused, the other
   * counters are still reported.
   */
  async settle(session: Session, mentions: readonly NumberRecord[]): Promise<void> {
    const groups = Map.groupBy(mentions, ({ number }) => branchKey(number))
    // Forget a refused report if no record of its numbers is left, because another process has then reported them.
    for (const key of this.#refused.keys()) if (!groups.has(key)) this.#refused.delete(key)
    for (const [key, group] of groups) {
      try {
        await this.#settleBranch(session, group)
        this.#refused.delete(key)
      } catch (error) {
        if (!(error instanceof RefusedError || error instanceof InvalidRequestError)) throw error
        const isNew = !this.#refused.has(key)
        const { number } = group.at(-1)!
        this.#refused.set(key, number.value)
        if (isNew) this.#parts.onUnsettled(number, error)
      }
    }
  }

  async #settleBranch(session: Session, mentions: readonly NumberRecord[]): Promise<void> {
    const { namespace, onTwice, onUnsettled } = this.#parts
    const { name, company, branch } = mentions[0]!.number
    const known = await session
      .request({ op: 'sequence.get', namespace, name, scope: { company, branch } })
      .catch((error: unknown) => {
        if (!(error instanceof RefusedError && absentSequenceCodes.has(error.code))) throw error
      })
    const newSpec = known === undefined ? mentions.find(({ spec }) => spec)?.spec : undefined
    const spec = known?.spec ?? (newSpec && asDefined(newSpec))
    const prefix = this.#prefixOf({ name, company, branch })
    for (const report of reportsOf(mentions, spec && { spec, prefix })) {
      const { twice, isSettled } = await settleNumbers(session, { ...report, spec: newSpec })
      const { period } = report.scope
      const counter = { name, company, branch, ...(period && { period }) }
      for (const value of twice) onTwice({ ...counter, value })
      if (isSettled) continue
      const value = report.last
      onUnsettled({ ...counter, value }, new RefusedError('sequence.reserve', 'unsettled', { name, value }))
    }
  }

  #prefixOf(counter: Counter): string | undefined {
    const { memory, namespace } = this.#parts
    const prefix = memory.read(['prefix', namespace, branchKey(counter)])
    return typeof prefix === 'string' ? prefix : undefined
  }
}
