import { limits } from './limits.ts'
import type { Load } from './load.ts'
import type { Step } from './report.ts'
import { pause } from './waiting.ts'

/** Searches for the cluster's capacity, in steps that take at most `durationMs` together. */
export async function raiseRate(load: Load, durationMs: number, signal: AbortSignal): Promise<Step[]> {
  const steps: Step[] = []
  for (let wanted: number | undefined = load.rate; wanted !== undefined; wanted = nextRate(steps)) {
    const atMs = load.now()
    load.rate = wanted
    load.delays.beginStep()
    await pause(durationMs / limits.stepsMax, signal)
    if (signal.aborted) break
    const lengthMs = load.now() - atMs
    load.dropUnsent()
    steps.push({ atMs: Math.round(atMs), wanted, ...load.delays.step.figures(lengthMs) })
  }
  return steps
}

/**
 * Returns the rate of the next step, or undefined if the search is over. The rate doubles until the cluster falls
 * behind. Then each step halves the distance between the highest rate that was kept and the lowest one above it.
 */
export function nextRate(steps: readonly Step[]): number | undefined {
  if (steps.length >= limits.stepsMax) return undefined
  const kept = highestKept(steps)
  const missed = steps.flatMap(({ wanted }) => (wanted > kept ? wanted : []))
  if (missed.length === 0) return kept * 2
  // One step in which the cluster falls behind may be due to a short stall, so its rate is tried again.
  if (missed.length === 1) return missed[0]
  const lowest = Math.min(...missed)
  return kept === 0 || lowest <= kept * limits.capacityFactor ? undefined : Math.round((kept + lowest) / 2)
}

/**
 * Returns the highest rate that the cluster has kept, or 0 if it kept none. Returns null if no higher rate was tried,
 * because the cluster's limit was then not reached.
 */
export function capacityOf(steps: readonly Step[]): number | null {
  const kept = highestKept(steps)
  return steps.some(({ wanted }) => wanted > kept) ? kept : null
}

export function isKept({ answers, rate, unsent, wanted }: Step): boolean {
  return rate >= wanted * limits.keptUpShare && unsent <= answers * limits.unsentShare
}

function highestKept(steps: readonly Step[]): number {
  return Math.max(0, ...steps.filter(isKept).map(({ wanted }) => wanted))
}
