import { Histogram } from './histogram.ts'
import { limits } from './limits.ts'
import type { Timeline } from './report.ts'

interface Bucket {
  answers: number
  sumMs: number
  maxMs: number
}

/** Records the response times of all requests, both as a histogram and as a timeline. */
export class Delays {
  readonly all = new Histogram()
  /**
   * The response times in the current step of a capacity test, which raises the request rate step by step. `beginStep`
   * resets them.
   */
  step = new Histogram()
  #stepMs: number = limits.firstStepMs
  #buckets = new Map<number, Bucket>()

  record(atMs: number, delayMs: number): void {
    this.all.record(delayMs)
    this.step.record(delayMs)
    while (atMs >= this.#stepMs * limits.pointsMax) this.#doubleStep()
    this.#add(Math.floor(atMs / this.#stepMs), { answers: 1, sumMs: delayMs, maxMs: delayMs })
  }

  beginStep(): void {
    this.step = new Histogram()
  }

  timeline(): Timeline {
    const points = [...this.#buckets].map(([index, { answers, sumMs, maxMs }]) => ({
      atMs: index * this.#stepMs,
      answers,
      meanMs: rounded(sumMs / answers),
      maxMs: rounded(maxMs),
    }))
    return { stepMs: this.#stepMs, points }
  }

  #add(index: number, more: Bucket): void {
    const bucket = this.#buckets.get(index)
    if (bucket === undefined) {
      this.#buckets.set(index, more)
      return
    }
    bucket.answers += more.answers
    bucket.sumMs += more.sumMs
    bucket.maxMs = Math.max(bucket.maxMs, more.maxMs)
  }

  #doubleStep(): void {
    const finer = this.#buckets
    this.#buckets = new Map()
    this.#stepMs *= 2
    for (const [index, bucket] of finer) this.#add(Math.floor(index / 2), bucket)
  }
}

/** Returns the rate of the answers in a period, and the median and 99th percentile of their delays. */
export function figuresOf(histogram: Histogram, durationMs: number) {
  const { count, p50Ms, p99Ms } = histogram.quantiles()
  if (count === 0) return { rate: 0, medianMs: null, p99Ms: null }
  return { rate: Math.round((count * 1_000) / durationMs), medianMs: rounded(p50Ms), p99Ms: rounded(p99Ms) }
}

function rounded(ms: number): number {
  return Math.round(ms * 100) / 100
}
