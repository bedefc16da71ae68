import { SilenceMeter } from '@tranca/drill/internal/silence-meter'
import { quantile } from '@tranca/observe'
import { type Kind, kinds } from './kinds.ts'
import type { AnswerTimes } from './load/messages.ts'

/** A period of the clock that all processes share. */
export interface Window {
  readonly fromMs: number
  readonly toMs: number
}

/** Longest time without an answer, in milliseconds: for each kind, and `all` for no answer of any kind. */
export type Silences = Partial<Record<Kind | 'all', number>>

/**
 * The longest time between two answers of a kind that overlaps with a window. Clients send requests all the time, so
 * this is the time without service, plus at most the pause of a client. If a kind had no answer in the window, its time
 * lasts until the end of the window.
 *
 * @param times sorted, from before the window
 */
export function silencesOf(times: AnswerTimes, window: Window): Silences {
  const silences: Silences = {}
  const all = kinds.flatMap((kind) => times[kind] ?? [])
  for (const kind of kinds) {
    const answers = times[kind]
    if (answers !== undefined) silences[kind] = longestGap(answers, window)
  }
  silences.all = longestGap(
    all.sort((a, b) => a - b),
    window,
  )
  return silences
}

function longestGap(answers: readonly number[], { fromMs, toMs }: Window): number {
  const first = answers.findIndex((atMs) => atMs > fromMs)
  const since = first < 0 ? answers.length : first
  const meter = new SilenceMeter()
  // `SilenceMeter` measures how long a request stays unanswered. To get the gaps between answers from it, pretend that
  // a new request follows each answer at once. The first gap begins at the last answer before `fromMs`.
  meter.called(answers[since - 1] ?? fromMs)
  let longest = 0
  for (const atMs of answers.slice(since)) {
    longest = Math.max(longest, meter.ended(atMs, true).lengthMs)
    if (atMs >= toMs) return longest
    meter.called(atMs)
  }
  return Math.max(longest, meter.silentMs(toMs))
}

/** Milliseconds over all trials. */
export interface SilenceSummary {
  readonly kind: Kind | 'all'
  readonly trials: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly maxMs: number
}

export function summarize(trials: readonly Silences[]): SilenceSummary[] {
  const order = ['all', ...kinds] as const
  return order.flatMap((kind) => {
    const values = trials.flatMap((silences) => silences[kind] ?? []).sort((a, b) => a - b)
    if (values.length === 0) return []
    return [
      {
        kind,
        trials: values.length,
        p50Ms: quantile(values, 0.5),
        p99Ms: quantile(values, 0.99),
        maxMs: quantile(values, 1),
      },
    ]
  })
}
