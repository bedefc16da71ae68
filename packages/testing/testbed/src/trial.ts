import type { Random } from '@tranca/tool'
import { nowMs } from './clock.ts'
import type { AnswerTimes } from './load/messages.ts'
import { type Silences, silencesOf } from './silence.ts'
import type { SystemUnderDrill } from './system.ts'

export interface TrialResult {
  readonly number: number
  /** The steps of the trial, with their times after the start of the fault, in milliseconds. */
  readonly events: readonly { readonly text: string; readonly atMs: number }[]
  /** Times without answers, from the fault until clients of every kind had answers again. */
  readonly silences: Silences
  /** Times without answers during the repair, such as the return of a member. */
  readonly mending: Silences
  /** Of clients that work by a schedule: the longest time that a task waited after the fault. */
  readonly slowestTaskMs?: number
}

/**
 * One trial: a fault, then answers of every kind, then the repair. Each step waits for its effect, so there are no
 * fixed times.
 */
export class Trial<S extends SystemUnderDrill = SystemUnderDrill> {
  readonly number: number
  readonly random: Random
  readonly system: S
  readonly signal: AbortSignal
  /** The duration of a cut; undefined: the scenario decides. */
  readonly cutMs: number | undefined
  readonly #events: { text: string; atMs: number }[] = []
  #faultMs: number | undefined
  #recoveredMs: number | undefined

  constructor(options: {
    readonly number: number
    readonly random: Random
    readonly system: S
    readonly signal: AbortSignal
    readonly cutMs?: number | undefined
  }) {
    this.number = options.number
    this.random = options.random
    this.system = options.system
    this.signal = options.signal
    this.cutMs = options.cutMs
  }

  /** Causes the fault, and waits until clients of every kind have answers again. */
  async fault(text: string, act: () => Promise<void>): Promise<void> {
    this.#faultMs = nowMs()
    await this.step(text, act)
    await this.system.load.answered()
    this.#recoveredMs = nowMs()
    this.#note('all kinds answered')
  }

  /** Repairs everything, and waits until all members are healthy and clients have answers. */
  async mend(text: string, act: () => Promise<void>): Promise<void> {
    await this.step(text, act)
    await this.system.whenHealthy()
    await this.system.load.answered()
    this.#note('all healthy')
  }

  /** A step of the fault or of the repair, which is recorded. */
  async step(text: string, act: () => Promise<void>): Promise<void> {
    this.#note(text)
    this.signal.throwIfAborted()
    await act()
  }

  async result(): Promise<TrialResult> {
    const times: AnswerTimes = await this.system.load.take()
    const fromMs = this.#faultMs ?? nowMs()
    const recoveredMs = this.#recoveredMs ?? nowMs()
    const tasks = (await this.system.load.tasks?.()) ?? []
    const met = tasks.filter(({ dueMs, endMs }) => endMs > fromMs && dueMs < recoveredMs)
    return {
      ...(met.length > 0 && {
        slowestTaskMs: Math.max(...met.map(({ dueMs, endMs }) => endMs - Math.max(dueMs, fromMs))),
      }),
      number: this.number,
      events: this.#events,
      silences: silencesOf(times, { fromMs, toMs: recoveredMs }),
      mending: silencesOf(times, { fromMs: recoveredMs, toMs: nowMs() }),
    }
  }

  #note(text: string): void {
    this.#events.push({ text, atMs: nowMs() - (this.#faultMs ?? nowMs()) })
  }
}
