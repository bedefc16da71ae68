import { prefixOf } from '@tranca/protocol/internal'
import { InvalidRequestError, RefusedError, TrancaError } from '../errors.ts'
import type { Reservation, SequenceOptions, SequenceSpec } from '../sequence.ts'
import type { Session } from '../session.ts'
import type { Fallback } from './fallback.ts'
import { branchKey, type NumberRecord, reportsOf } from './fallback-reports.ts'
import type { EmergencyNumber, JournalEvent } from './journal.ts'
import type { Memory } from './memory.ts'
import { asDefined, isPeriodOf, normalize, periodAt } from './number-form.ts'
import { settleNumbers } from './settle.ts'

/**
 * A sequence number for one document. It comes from the cluster or, in an emergency, from the application's fallback,
 * and is used in the same way in both cases.
 */
export interface EmergencyAwareNumber {
  readonly text: string
  readonly value: string
  /**
   * True if the number came from the application's fallback and not from the cluster. Such a number becomes a gap if it
   * is rolled back.
   */
  readonly isEmergency: boolean
  confirm(): Promise<void>
  rollback(): Promise<void>
}

export interface FallbackParts {
  readonly fallback: Fallback | undefined
  readonly namespace: string
  readonly memory: Memory
  readonly wallMs: () => number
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
 * Manages the numbers that the application's fallback issues in an emergency. It formats them as their sequence
 * requires, and reports them to the cluster afterwards.
 */
export class FallbackNumbers {
  readonly #parts: FallbackParts
  /** For each session, the names of the sequences whose definitions it has already requested from the cluster. */
  readonly #requestedDefinitions = new WeakMap<Session, Set<string>>()
  /**
   * The records of emergency numbers whose report the cluster has refused, by sequence, company and branch. This
   * process draws no number of those counters from the cluster until the report succeeds.
   */
  readonly #refused = new Map<string, readonly NumberRecord[]>()
  /**
   * The promise of the call `fallback.begin()` for each emergency, so that it is called only once. The key is the
   * signal that fires when that emergency ends.
   */
  readonly #begun = new WeakMap<AbortSignal, Promise<void>>()

  constructor(parts: FallbackParts) {
    this.#parts = parts
  }

  get isSettled(): boolean {
    return this.#refused.size === 0
  }

  /**
   * Returns the application's fallback, after calling its `begin` once for the current emergency. `until` fires when
   * that emergency ends.
   */
  async open(operation: string, until: AbortSignal): Promise<Fallback> {
    const { fallback } = this.#parts
    if (fallback === undefined) throw new RefusedError(operation, 'emergencyOnly', {})
    const begun = this.#begun.get(until) ?? fallback.begin?.()
    if (begun !== undefined) this.#begun.set(until, begun)
    try {
      await begun
    } catch (error) {
      this.#begun.delete(until)
      throw error
    }
    until.throwIfAborted()
    return fallback
  }

  /**
   * Checks that the counter has no emergency numbers whose report the cluster has refused.
   *
   * @throws RefusedError `unsettled` if it has such numbers
   */
  mustBeSettled(counter: Counter): void {
    const value = this.isSettled ? undefined : this.#refused.get(branchKey(counter))?.at(-1)?.number.value
    if (value !== undefined)
      throw new RefusedError('sequence.reserve', 'unsettled', { name: counter.name, value })
  }

  /**
   * Caches the prefix and the sequence definition of a number from the cluster, so that numbers from the application's
   * fallback can get the same format in an emergency.
   */
  learn(session: Session, counter: Counter, { sequence, text, value, reissued }: Reservation): void {
    const { fallback, memory, namespace } = this.#parts
    if (fallback === undefined) return
    // Cache the prefix only from a new number. A reissued number may belong to an earlier authorized range, which can
    // have another prefix.
    if (!reissued) memory.write(['prefix', namespace, branchKey(counter)], text.slice(0, -value.length))
    const asked = this.#requestedDefinitions.get(session) ?? new Set()
    if (asked.has(counter.name)) return
    this.#requestedDefinitions.set(session, asked.add(counter.name))
    sequence.get().then(
      ({ spec }) => memory.write(['spec', namespace, counter.name], spec),
      () => asked.delete(counter.name),
    )
  }

  /**
   * Gets the next number from the application's fallback, and formats it as the sequence requires. The callback `write`
   * appends a record of the number to the emergency journal file.
   */
  async issue(
    fallback: Fallback,
    name: string,
    options: SequenceOptions,
    write: (given: JournalEvent) => void,
  ): Promise<EmergencyAwareNumber> {
    const { memory, namespace, wallMs } = this.#parts
    const { company = '', branch = '' } = options
    const spec =
      (memory.read(['spec', namespace, name]) as SequenceSpec | undefined) ??
      (options.spec && asDefined(options.spec))
    if (spec !== undefined && options.period && !isPeriodOf(spec, options.period)) {
      throw new TrancaError('invalid', `period: ${JSON.stringify(options.period)}: expected one of ${name}`)
    }
    const period = options.period || (spec && periodAt(spec, wallMs()))
    const counter = { name, company, branch, ...(period && { period }) }
    const prefix = spec?.hasPeriodPrefix
      ? prefixOf(spec, period ?? '')
      : (this.#prefixOf(counter) ?? spec?.prefix ?? '')
    const given = String(await fallback.number({ ...counter }))
    const value = spec === undefined ? given : normalize(given, spec, prefix)
    if (value === undefined) {
      const expected = `up to ${spec!.width} ${spec!.digits} digits`
      throw new TrancaError('invalid', `fallback.number: ${JSON.stringify(given)}: expected ${expected}`)
    }
    const line = { number: { ...counter, value }, namespace, ...(options.spec && { spec: options.spec }) }
    // Write the number to the journal on disk before the application can use it.
    write({ what: 'number', ...line })
    let isOpen = true
    return {
      text: prefix + value,
      value,
      isEmergency: true,
      confirm: async () => {
        isOpen = false
      },
      rollback: async () => {
        if (isOpen) write({ what: 'rolledBack', ...line })
        isOpen = false
      },
    }
  }

  /**
   * Makes the application's fallback stop issuing numbers in all processes, and returns the last number that it issued
   * for each counter.
   */
  async end(): Promise<NumberRecord[]> {
    const { fallback, wallMs } = this.#parts
    return ((await fallback?.end()) ?? []).map((number) => ({ number, what: 'last', atMs: wallMs() }))
  }

  /**
   * Reports to the cluster the numbers that the application's fallback issued in an emergency. If the report of one
   * counter is refused, the other counters are still reported.
   *
   * @param mentions all number records from the journal files, followed by the last numbers that {@link end} returned
   */
  async settle(session: Session, mentions: readonly NumberRecord[]): Promise<void> {
    // Collect the records of kind `last` (a counter's last emergency number) from reports that the cluster refused
    // earlier, to send them again. These records exist only in memory, while the other kinds are read again from the
    // journal files.
    const earlier = [...this.#refused.values()].flat().filter(({ what }) => what === 'last')
    const groups = new Map<string, NumberRecord[]>()
    for (const mention of [...mentions, ...earlier]) {
      const key = branchKey(mention.number)
      const group = groups.get(key) ?? []
      group.push(mention)
      groups.set(key, group)
    }
    // Forget a refused report if no record of its numbers is left, because another process has then reported them.
    for (const key of this.#refused.keys()) if (!groups.has(key)) this.#refused.delete(key)
    for (const [key, group] of groups) {
      try {
        await this.#settleBranch(session, group)
        this.#refused.delete(key)
      } catch (error) {
        if (!(error instanceof RefusedError || error instanceof InvalidRequestError)) throw error
        const isNew = !this.#refused.has(key)
        this.#refused.set(key, group)
        if (isNew) this.#parts.onUnsettled(group.at(-1)!.number, error)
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
