import { prefixOf } from '@tranca/protocol/internal'
import { InvalidRequestError, RefusedError, TrancaError } from '../errors.ts'
import type { Reservation, SequenceOptions, SequenceSpec } from '../sequence.ts'
import type { Session } from '../session.ts'
import type { Fallback } from './fallback.ts'
import { branchKey, type Mention, reportsOf } from './fallback-reports.ts'
import type { EmergencyNumber, Given } from './journal.ts'
import type { Memory } from './memory.ts'
import { asDefined, isPeriodOf, normalize, periodAt } from './number-form.ts'
import { settleNumbers } from './settle.ts'

/** A number that is used once, whoever gave it. */
export interface SteadyNumber {
  readonly text: string
  readonly value: string
  /** It came from the fallback. If it is rolled back, it becomes a gap. */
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

/** The cluster takes a report about such a counter all the same. */
const absent: ReadonlySet<string> = new Set(['unknownSequence', 'sequenceRemoved'])

type Counter = Omit<EmergencyNumber, 'value'>

/** Numbers from the application's fallback: it gives them the form of their sequence, and settles them afterwards. */
export class FallbackNumbers {
  readonly #parts: FallbackParts
  /** Sequences whose definitions this session has asked for. */
  readonly #asked = new WeakMap<Session, Set<string>>()
  /** What the cluster has refused to take, by company and branch. This process draws nothing from these counters. */
  readonly #refused = new Map<string, readonly Mention[]>()
  /** `fallback.begin` of an emergency, by the signal that ends it. */
  readonly #begun = new WeakMap<AbortSignal, Promise<void>>()

  constructor(parts: FallbackParts) {
    this.#parts = parts
  }

  get isSettled(): boolean {
    return this.#refused.size === 0
  }

  /** The fallback, ready for the emergency that `until` ends. */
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

  /** @throws RefusedError `unsettled` */
  mustBeSettled(counter: Counter): void {
    const value = this.isSettled ? undefined : this.#refused.get(branchKey(counter))?.at(-1)?.number.value
    if (value !== undefined)
      throw new RefusedError('sequence.reserve', 'unsettled', { name: counter.name, value })
  }

  /** Remembers the form of a number that the cluster gave. */
  learn(session: Session, counter: Counter, { sequence, text, value, reissued }: Reservation): void {
    const { fallback, memory, namespace } = this.#parts
    if (fallback === undefined) return
    // A number that came back may be of an earlier range.
    if (!reissued) memory.write(['prefix', namespace, branchKey(counter)], text.slice(0, -value.length))
    const asked = this.#asked.get(session) ?? new Set()
    if (asked.has(counter.name)) return
    this.#asked.set(session, asked.add(counter.name))
    sequence.get().then(
      ({ spec }) => memory.write(['spec', namespace, counter.name], spec),
      () => asked.delete(counter.name),
    )
  }

  /** `write` puts a line into the journal. */
  async issue(
    fallback: Fallback,
    name: string,
    options: SequenceOptions,
    write: (given: Given) => void,
  ): Promise<SteadyNumber> {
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
    // On the disk before anybody uses it.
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

  /** Ends the fallback in all processes, and returns its last numbers. */
  async end(): Promise<Mention[]> {
    const { fallback, wallMs } = this.#parts
    return ((await fallback?.end()) ?? []).map((number) => ({ number, what: 'last', atMs: wallMs() }))
  }

  /**
   * Reports the numbers to the cluster. A counter whose report is refused holds up no other one.
   *
   * @param mentions all that the journals say, and then what {@link end} returned
   */
  async settle(session: Session, mentions: readonly Mention[]): Promise<void> {
    // The journals of what was refused are still there, but the last numbers are not.
    const earlier = [...this.#refused.values()].flat().filter(({ what }) => what === 'last')
    const groups = new Map<string, Mention[]>()
    for (const mention of [...mentions, ...earlier]) {
      const key = branchKey(mention.number)
      const group = groups.get(key) ?? []
      group.push(mention)
      groups.set(key, group)
    }
    // Another process has settled these.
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

  async #settleBranch(session: Session, mentions: readonly Mention[]): Promise<void> {
    const { namespace, onTwice, onUnsettled } = this.#parts
    const { name, company, branch } = mentions[0]!.number
    const known = await session
      .request({ op: 'sequence.get', namespace, name, scope: { company, branch } })
      .catch((error: unknown) => {
        if (!(error instanceof RefusedError && absent.has(error.code))) throw error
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
