import { Histogram, type Quantiles } from '@tranca/drill/internal'
import type { AnswerTimes, Task } from '@tranca/testbed/load/messages'
import type { Machine } from '@tranca/testbed/machine'
import { silencesOf, type Window } from '@tranca/testbed/silence'
import type { ScenarioVerdict } from '@tranca/testbed/verdict'

/** What the clients saw in one phase. */
export interface PhaseResult extends Window {
  readonly name: string
  readonly leaderIsSilent: boolean
  readonly perSecond: number
  /** From the moment at which a task was due to its end. */
  readonly latency: Quantiles
  readonly errors: number
  /** The longest time in which a kind of work was not done for anybody. */
  readonly silenceMs: number
}

/** One point of the curves. */
export interface Moment {
  readonly atMs: number
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
}

export interface AdversityResult {
  readonly format: 1
  readonly name: 'tranca-adversity'
  readonly startedAt: string
  readonly command: string
  readonly machine: Machine
  /** Tasks that fall due in a second. */
  readonly offered: number
  readonly clients: number
  readonly phases: readonly PhaseResult[]
  readonly moments: readonly Moment[]
  /** Phases that could not be done here. */
  readonly skipped: readonly { readonly name: string; readonly reason: string }[]
  readonly missed: readonly string[]
  readonly verdict: ScenarioVerdict
  readonly ok: boolean
}

/** The aims for each phase, compared with the calm one. */
export const aims = { p99Times: 3, silenceMs: 150 } as const

const POINTS = 200
const MOMENT_MS_MIN = 250

export function phaseResult(
  {
    name,
    leaderIsSilent,
    fromMs,
    toMs,
  }: Window & { readonly name: string; readonly leaderIsSilent: boolean },
  tasks: readonly Task[],
): PhaseResult {
  const times: AnswerTimes = {}
  for (const { kind, endMs } of tasks) {
    const ends = times[kind]
    if (ends === undefined) times[kind] = [endMs]
    else ends.push(endMs)
  }
  for (const ends of Object.values(times)) ends.sort((a, b) => a - b)
  const { all: _, ...silences } = silencesOf(times, { fromMs, toMs })
  const due = tasks.filter(({ dueMs }) => dueMs >= fromMs && dueMs < toMs)
  const done = tasks.filter(({ endMs, ok }) => ok && endMs >= fromMs && endMs < toMs)
  return {
    name,
    leaderIsSilent,
    fromMs,
    toMs,
    perSecond: done.length / ((toMs - fromMs) / 1_000),
    latency: quantilesOf(due),
    errors: due.filter(({ ok }) => !ok).length,
    silenceMs: Math.max(0, ...Object.values(silences)),
  }
}

/** The whole run in steps of equal length. */
export function momentsOf(tasks: readonly Task[], { fromMs, toMs }: Window): Moment[] {
  const stepMs = Math.max(MOMENT_MS_MIN, (toMs - fromMs) / POINTS)
  const steps: Task[][] = Array.from({ length: Math.floor((toMs - fromMs) / stepMs) }, () => [])
  for (const task of tasks) steps[Math.floor((task.dueMs - fromMs) / stepMs)]?.push(task)
  return steps.map((due, step) => {
    const { p50Ms, p99Ms } = quantilesOf(due)
    return { atMs: step * stepMs, perSecond: due.length / (stepMs / 1_000), p50Ms, p99Ms }
  })
}

/** In words, each aim that a phase missed. */
export function missedAims(phases: readonly PhaseResult[]): string[] {
  const calm = phases.find(({ name }) => name === 'calm')
  return phases.flatMap(({ name, latency, errors, silenceMs, leaderIsSilent }) => {
    const missed: string[] = []
    const times = latency.p99Ms / (calm?.latency.p99Ms ?? Number.NaN)
    if (times > aims.p99Times) missed.push(`${name}: p99 is ${times.toFixed(1)} times the calm one`)
    if (silenceMs > aims.silenceMs && !leaderIsSilent) {
      missed.push(`${name}: nothing was answered for ${Math.round(silenceMs)} ms`)
    }
    if (errors > 0) missed.push(`${name}: ${errors} errors`)
    return missed
  })
}

function quantilesOf(tasks: readonly Task[]): Quantiles {
  const times = new Histogram()
  for (const { dueMs, endMs } of tasks) times.record(endMs - dueMs)
  return times.quantiles()
}
