import { Histogram } from './histogram.ts'
import { limits } from './limits.ts'
import type { Figures, Timeline } from './report.ts'

interface Bucket {
  answers: number
  sumMs: number
  maxMs: number
}

/** The counts and delays of the requests that were due in one period. */
class Tally {
  /** The time from when each request was due until it was answered or given up. */
  readonly delays = new Histogram()
  answers = 0
  unanswered = 0
  unsent = 0
  invoices = 0

  figures(durationMs: number): Figures {
    const { count, p50Ms, p99Ms } = this.delays.quantiles()
    const perSecond = (amount: number) => Math.round((amount * 1_000) / Math.max(1, durationMs))
    return {
      answers: this.answers,
      unanswered: this.unanswered,
      unsent: this.unsent,
      rate: perSecond(this.answers),
      invoiceRate: perSecond(this.invoices),
      medianMs: count === 0 ? null : rounded(p50Ms),
      p99Ms: count === 0 ? null : rounded(p99Ms),
    }
  }
}

/** Records the delays of all requests, both as a histogram and as a timeline. */
export class Delays {
  readonly all = new Tally()
  /** The current step of a capacity test, which changes the request rate step by step. */
  step = new Tally()
  #stepMs: number = limits.firstStepMs
  #buckets = new Map<number, Bucket>()

  record(atMs: number, delayMs: number): void {
    this.#count('answers', delayMs)
    while (atMs >= this.#stepMs * limits.pointsMax) this.#doubleStep()
    this.#add(Math.floor(atMs / this.#stepMs), { answers: 1, sumMs: delayMs, maxMs: delayMs })
  }

  /** Records requests that got no answer. They count with the time that they have waited, which is a lower bound. */
  giveUp(outcome: 'unanswered' | 'unsent', waitedMs: number, count = 1): void {
    for (let left = count; left > 0; left--) this.#count(outcome, waitedMs)
  }

  countInvoice(): void {
    this.all.invoices++
    this.step.invoices++
  }

  beginStep(): void {
    this.step = new Tally()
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

  #count(outcome: 'answers' | 'unanswered' | 'unsent', delayMs: number): void {
    for (const tally of [this.all, this.step]) {
      tally[outcome]++
      tally.delays.record(delayMs)
    }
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

function rounded(ms: number): number {
  return Math.round(ms * 100) / 100
}
