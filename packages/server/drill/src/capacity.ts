import { figuresOf } from './delays.ts'
import { limits } from './limits.ts'
import type { Load } from './load.ts'
import type { Step } from './report.ts'
import { pause } from './waiting.ts'

/** Doubles the rate of the load step by step, until the answers fall behind or the time has passed. */
export async function raiseRate(load: Load, durationMs: number, signal: AbortSignal): Promise<Step[]> {
  const steps: Step[] = []
  while (steps.length < limits.stepsMax) {
    const [atMs, wanted] = [load.now(), load.rate]
    load.delays.beginStep()
    await pause(durationMs / limits.stepsMax, signal)
    if (signal.aborted) break
    const step = { atMs: Math.round(atMs), wanted, ...figuresOf(load.delays.step, load.now() - atMs) }
    steps.push(step)
    // One slow step may be a short stall. The capacity is reached when a higher wanted rate falls behind too.
    if (steps.length > 1 && steps.slice(-2).every(isBehind)) break
    load.rate *= 2
  }
  return steps
}

/** Returns the highest rate of answers, or null if the cluster kept up with the last step. */
export function capacityOf(steps: readonly Step[]): number | null {
  const last = steps.at(-1)
  return last !== undefined && isBehind(last) ? Math.max(...steps.map(({ rate }) => rate)) : null
}

function isBehind({ rate, wanted }: Step): boolean {
  return rate < wanted * limits.keptUpShare
}
