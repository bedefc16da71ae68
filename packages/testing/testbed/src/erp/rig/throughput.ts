import { cpus } from 'node:os'

export interface Throughput {
  readonly perSecond: number
  /** Requests that the ERP answered with an error. */
  readonly errors: readonly string[]
  /** The share of the time in which the machine's cores worked. */
  readonly busy: number
}

interface Terms {
  readonly warmMs: number
  readonly measuredMs: number
  /** The class of the ERP's errors. Any other error ends the measurement. */
  readonly refusal: new (
    ...args: never[]
  ) => Error
  readonly signal: AbortSignal
}

/** Each function posts a document for one user, and is called again as soon as it has ended. */
export async function measureThroughput(
  users: readonly (() => Promise<unknown>)[],
  { warmMs, measuredMs, refusal, signal }: Terms,
): Promise<Throughput> {
  const errors: string[] = []
  const fromMs = performance.now() + warmMs
  const untilMs = fromMs + measuredMs
  const before = coreTimes()
  let posted = 0
  const work = users.map(async (post) => {
    while (performance.now() < untilMs) {
      signal.throwIfAborted()
      try {
        await post()
        if (performance.now() >= fromMs && performance.now() < untilMs) posted += 1
      } catch (error) {
        if (!(error instanceof refusal)) throw error
        errors.push(error.message)
      }
    }
  })
  await Promise.all(work)
  const after = coreTimes()
  const busy = 1 - (after.idle - before.idle) / (after.all - before.all)
  return { perSecond: (1_000 * posted) / measuredMs, errors, busy }
}

function coreTimes(): { readonly idle: number; readonly all: number } {
  const times = cpus().map((core) => core.times)
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap(Object.values)) }
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}
