import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { javaProgram } from '@tranca/testbed/erp/drivers/programs'
import { etcd } from '@tranca/testbed/peers/etcd'
import { gapText, measureGaps, medianGap, type PeerFault, type PeerGaps } from '@tranca/testbed/peers/gaps'
import { failureLine } from '@tranca/testbed/print'
import { type DrillOptions, runScenario } from '@tranca/testbed/run'
import type { Scenario } from '@tranca/testbed/scenarios/scenario'
import type { TrialResult } from '@tranca/testbed/trial'
import type { Figure, PartOptions } from './figure.ts'

const packages = fileURLToPath(new URL('../../../../packages/', import.meta.url))
const TRIALS = 3
const CLIENTS = 10
/** Each is a process of its own. */
const DRIVERS = 5

export const silences = (trials: readonly TrialResult[]): number[] =>
  trials.map((trial) => trial.silences.all!)

/** Runs a drill on a cluster as it is shipped. */
export async function strike(
  options: PartOptions,
  scenario: Scenario,
  what: string,
  drill: Partial<DrillOptions>,
): Promise<readonly TrialResult[]> {
  const { home, signal, onEvent } = options
  const usual = { trials: TRIALS, clients: CLIENTS, seed: 1, tls: true, hardlocks: true }
  const result = await runScenario(scenario, { ...usual, ...drill, home, signal, onTrial: () => undefined })
  if (!result.ok) throw new Error(`${what}: ${failureLine(result)}`)
  onEvent(`  ${scenario.name}, ${what}, ms: ${silences(result.trials).map(Math.round).join(' ')}`)
  return result.trials
}

/** The silences of each client but the one for TypeScript. */
export async function otherClients(options: PartOptions, scenario: Scenario): Promise<[string, number[]][]> {
  const folder = mkdtempSync(join(options.home, 'java-'))
  try {
    const source = join(packages, 'client-java/test/java/tranca/Driver.java')
    const library = '/usr/share/java/gson.jar'
    const java = await javaProgram(folder, options.signal, { source, name: 'tranca.Driver', library })
    const clients = {
      Python: { driver: commandOf(['python3', '-B', join(packages, 'client-python/test/driver.py')]) },
      Java: { driver: commandOf(java.command) },
      HTTP: { http: true },
    }
    const all: [string, number[]][] = []
    for (const [name, client] of Object.entries(clients)) {
      all.push([name, silences(await strike(options, scenario, name, { clients: DRIVERS, ...client }))])
    }
    return all
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** The median silence of etcd, over the trials of all these faults. */
export async function etcdSilence(
  options: PartOptions,
  faults: readonly PeerFault[],
): Promise<Figure['beside']> {
  const runs: PeerGaps[] = []
  for (const fault of faults) {
    const texts: string[] = []
    const drill = { fault, tls: true, trials: TRIALS, clients: CLIENTS, name: 'etcd', peer: etcd } as const
    try {
      runs.push(await measureGaps({ ...options, ...drill, onTrial: (_, gap) => texts.push(gapText(gap)) }))
    } catch (cause) {
      throw new Error(`etcd, ${fault}: ${(cause as Error).message}`, { cause })
    }
    options.onEvent(`  ${fault}, etcd: ${texts.join(', ')}`)
  }
  const { ms, isLowerBound } = medianGap(runs)
  return { name: `etcd ${runs[0]!.version}`, value: ms, isLowerBound }
}

function commandOf(words: readonly string[]): string {
  return words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' ')
}
