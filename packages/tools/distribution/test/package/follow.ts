import { missingLine, type Step } from '@tranca/testbed/transcript'
import type { Machines } from './machines.ts'

/** A step may come before the cluster has noticed the one before. */
const PATIENCE_MS = 30_000
/** What only looks may be repeated, and nothing else. */
const LOOKS = /^tranca (doctor|status|health|history|address status|hardlock status|upgrade check)/

/**
 * Runs a command of a page, and returns what it printed.
 *
 * @throws Error if it fails, or does not print what the page shows
 */
export async function runStep(machines: Machines, step: Step): Promise<string> {
  const language = step.place.includes('pt-BR') ? 'pt_BR.UTF-8' : 'C.UTF-8'
  const untilMs = performance.now() + PATIENCE_MS
  for (;;) {
    const { code, text } = await machines.run(step.machine, step.command, language)
    const missing = missingLine(step, text)
    if (code === 0 && missing === undefined) return text
    if (LOOKS.test(step.command) && performance.now() < untilMs) continue
    const trouble = code !== 0 ? `exit code ${code}` : `expected: ${missing}\nprinted:`
    throw new Error(`${step.place}: ${step.machine}: ${step.command}\n${trouble}\n${text}`)
  }
}
