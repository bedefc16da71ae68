import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { nowMs } from '@tranca/testbed/clock'
import type { Task } from '@tranca/testbed/load/messages'
import { thisMachine } from '@tranca/testbed/machine'
import { whyNot } from '@tranca/testbed/needs'
import type { Need } from '@tranca/testbed/scenarios/scenario'
import { TrancaSystem } from '@tranca/testbed/tranca-system'
import { holds } from '@tranca/testbed/verdict'
import { UsageError } from '@tranca/tool'
import type { Protection } from '../measure/cluster.ts'
import { growLog } from './grow-log.ts'
import { type Phase, phases } from './phases.ts'
import { type AdversityResult, missedAims, momentsOf, type PhaseResult, phaseResult } from './result.ts'

/** Each does ten tasks a second. */
const CLIENTS = 20
const EVERY_MS = 100
const WARM_MS = 3_000
const SEED = 17

export interface AdversityOptions extends Protection {
  /** As it was typed, for the record. */
  readonly command: string
  /** The shortest duration of each phase. */
  readonly seconds: number
  /** Phases, with hyphens in place of spaces; the calm one is always done. Undefined: all. */
  readonly only?: readonly string[] | undefined
  readonly home: string
  readonly signal: AbortSignal
  readonly onEvent: (text: string) => void
}

/** One cluster and the same load all the time, while one thing after the other goes wrong. */
export async function runAdversity(options: AdversityOptions): Promise<AdversityResult> {
  const { command, home, signal, onEvent } = options
  const machine = thisMachine()
  const startedAt = new Date().toISOString()
  const { possible, skipped } = await sorted(phasesNamed(options.only))
  for (const { name, reason } of skipped) onEvent(`${name}: not done: ${reason}`)
  mkdirSync(home, { recursive: true })
  const directory = mkdtempSync(join(home, 'adversity-'))
  let system: TrancaSystem | undefined
  try {
    system = await TrancaSystem.open({
      directory,
      clients: CLIENTS,
      everyMs: EVERY_MS,
      seed: SEED,
      tls: options.tls !== false,
      hardlocks: options.hardlocks !== false,
      needs: [...new Set(possible.map(({ needs }) => needs))],
      shortLog: true,
      signal,
    })
    await delay(WARM_MS, undefined, { signal })
    await system.whenStoodBy()
    await system.load.tasks()
    const windows: Parameters<typeof phaseResult>[0][] = []
    const tasks: Task[] = []
    for (const phase of possible) {
      onEvent(phase.name)
      windows.push(await runPhase(phase, system, options))
      tasks.push(...(await system.load.tasks()))
    }
    const { verdict } = await system.judge()
    const results = windows.map((window): PhaseResult => phaseResult(window, tasks))
    const whole = { fromMs: windows[0]!.fromMs, toMs: windows.at(-1)!.toMs }
    return {
      format: 1,
      name: 'tranca-adversity',
      startedAt,
      command,
      machine,
      offered: (CLIENTS * 1_000) / EVERY_MS,
      clients: CLIENTS,
      phases: results,
      moments: momentsOf(tasks, whole),
      skipped,
      missed: missedAims(results),
      verdict,
      ok: holds(verdict),
    }
  } finally {
    await system?.close()
    rmSync(directory, { recursive: true, force: true })
  }
}

async function runPhase(
  phase: Phase,
  system: TrancaSystem,
  { seconds, signal }: AdversityOptions,
): Promise<Parameters<typeof phaseResult>[0]> {
  const fromMs = nowMs()
  const until = (share: number): Promise<void> =>
    delay(Math.max(0, fromMs + share * seconds * 1_000 - nowMs()), undefined, { signal })
  await phase.run({ system, lasts: () => until(2 / 3), growLog: () => growLog(system.place) })
  await system.whenHealthy()
  await until(1)
  return { name: phase.name, leaderIsSilent: phase.leaderIsSilent === true, fromMs, toMs: nowMs() }
}

/** @throws UsageError */
export function phasesNamed(only: readonly string[] | undefined): readonly Phase[] {
  if (only === undefined) return phases
  const names = phases.map(({ name }) => name.replaceAll(' ', '-'))
  const odd = only.find((name) => !names.includes(name))
  if (odd !== undefined) {
    throw new UsageError(`--only: ${JSON.stringify(odd)} is no phase; there are ${names.join(', ')}`)
  }
  return phases.filter((_, at) => at === 0 || only.includes(names[at]!))
}

/** The phases that this machine and user can have, and the reasons for the others. */
async function sorted(
  all: readonly Phase[],
): Promise<{ possible: readonly Phase[]; skipped: AdversityResult['skipped'] }> {
  const reasons = new Map<Need, string | undefined>()
  for (const need of new Set(all.map(({ needs }) => needs))) reasons.set(need, await whyNot[need]())
  return {
    possible: all.filter(({ needs }) => reasons.get(needs) === undefined),
    skipped: all.flatMap(({ name, needs }) => {
      const reason = reasons.get(needs)
      return reason === undefined ? [] : [{ name, reason }]
    }),
  }
}
