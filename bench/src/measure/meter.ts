import { Histogram } from '@tranca/drill/internal'
import type { LoadReport } from './job.ts'

interface Recording {
  readonly startedMs: number
  readonly cpu: NodeJS.CpuUsage
  readonly operations: Histogram
  readonly steps: readonly Histogram[]
}

/** Counts the operations that end during the recording. Times are milliseconds of this process's clock. */
export class Meter {
  readonly #steps: readonly string[]
  #recording: Recording | undefined
  #workedOnce: (() => void) | undefined

  /** @param steps the names of the requests in an operation */
  constructor(steps: readonly string[]) {
    this.#steps = steps
  }

  now(): number {
    return performance.now()
  }

  /** A request of an operation has been answered. */
  step(number: number, sinceMs: number): void {
    this.#recording?.steps[number]?.record(performance.now() - sinceMs)
  }

  /** A whole operation is done. */
  operation(sinceMs: number): void {
    this.#recording?.operations.record(performance.now() - sinceMs)
    this.#workedOnce?.()
  }

  /** Until the first operation of this recording is done. */
  async worked(): Promise<void> {
    if (this.#recording !== undefined && this.#recording.operations.count > 0) return
    await new Promise<void>((resolve) => {
      this.#workedOnce = resolve
    })
    this.#workedOnce = undefined
  }

  record(): void {
    this.#recording = {
      startedMs: performance.now(),
      cpu: process.cpuUsage(),
      operations: new Histogram(),
      steps: this.#steps.map(() => new Histogram()),
    }
  }

  stop(): LoadReport {
    const recording = this.#recording
    if (recording === undefined) throw new Error('nothing was recorded')
    const elapsedMs = performance.now() - recording.startedMs
    this.#recording = undefined
    const { user, system } = process.cpuUsage(recording.cpu)
    return {
      elapsedMs,
      operations: recording.operations.data(),
      steps: this.#steps.map((name, number) => ({ name, times: recording.steps[number]!.data() })),
      cpuSeconds: (user + system) / 1e6,
      rssBytes: process.memoryUsage.rss(),
    }
  }
}
