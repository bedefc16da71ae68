import { figuresOf } from './delays.ts'
import { limits } from './limits.ts'
import type { Load } from './load.ts'
import type { Step } from './report.ts'
import { pause } from './waiting.ts'

/**
 * Searches for the cluster's capacity. Doubles the request rate step by step, until the cluster cannot keep up or
 * `durationMs` has passed.
 */
export async function raiseRate(load: Load, durationMs: number, signal: AbortSignal): Promise<Step[]> {
  const steps: Step[] = []
  while (steps.length < limits.stepsMax) {
    const [atMs, wanted] = [load.now(), load.rate]
    load.delays.beginStep()
    await pause(durationMs / limits.stepsMax, signal)
    if (signal.aborted) break
    const step = { atMs: Math.round(atMs), wanted, ...figuresOf(load.delays.step, load.now() - atMs) }
    steps.push(step)
    // One step in which the cluster falls behind may be due to a short stall. So the search for the capacity ends only
    // after two such steps in a row.
    if (steps.length > 1 && steps.slice(-2).every(isBehind)) break
    load.rate *= 2
  }
  return steps
}

/**
 * Returns the cluster's capacity: the highest rate of answers in any step. Returns null if the cluster kept up with the
 * last step, because its limit was then not reached.
 */
export function capacityOf(steps: readonly Step[]): number | null {
  const last = steps.at(-1)
  return last !== undefined && isBehind(last) ? Math.max(...steps.map(({ rate }) => rate)) : null
}

function isBehind({ rate, wanted }: Step): boolean {
  return rate < wanted * limits.keptUpShare
}
