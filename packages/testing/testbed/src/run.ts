import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeHistory } from '@tranca/history-checker'
import { Random } from '@tranca/tool'
import { buildRelease, releases } from './earlier-build.ts'
import { limits } from './limits.ts'
import type { Scenario } from './scenarios/scenario.ts'
import { type SilenceSummary, summarize } from './silence.ts'
import type { ManagedSystem } from './system.ts'
import { TrancaSystem } from './tranca-system.ts'
import { Trial, type TrialResult } from './trial.ts'
import { holds, type ScenarioVerdict } from './verdict.ts'

export interface DrillOptions {
  /** So many trials; or as many as begin within `minutes`. */
  readonly trials: number
  readonly minutes?: number | undefined
  readonly clients: number
  readonly seed: number
  /** Election time-out in ms; undefined: the default. */
  readonly electionMs?: number | undefined
  /** Duration of the cut in `silent-partition`; undefined: the default. */
  readonly cutMs?: number | undefined
  readonly tls?: boolean
  /** The command of a driver that replaces the client library. */
  readonly driver?: string | undefined
  /** The clients speak HTTP, also if the scenario does not need it. */
  readonly http?: boolean
  /** A checkout with an earlier build, for scenarios that begin with one. */
  readonly from?: string | undefined
  /** A checkout whose members and client run in all trials; undefined: this one. */
  readonly build?: string
  /** Use hardlocks even if the scenario does not need them. */
  readonly hardlocks?: boolean
  /** Their time for an answer. */
  readonly hardlockMs?: number | undefined
  /** Directory for the calls of the clients, with a file for each scenario and seed. */
  readonly histories?: string | undefined
  /** The members get a new directory in it. It is removed if everything was correct. */
  readonly home: string
  readonly signal: AbortSignal
  readonly onTrial: (trial: TrialResult) => void
  /** Replaces the cluster of processes. */
  readonly open?: (directory: string) => Promise<ManagedSystem>
}

export interface ScenarioResult {
  readonly scenario: string
  readonly seed: number
  readonly trials: readonly TrialResult[]
  readonly silences: readonly SilenceSummary[]
  readonly mending: readonly SilenceSummary[]
  /** Absent if the drill failed before the check. */
  readonly verdict?: ScenarioVerdict
  /** The reason why the trials ended early. */
  readonly failure?: string
  readonly ok: boolean
  /** The directory with the logs of the members and the history, if something was wrong. */
  readonly directory?: string
}

/** Runs one scenario with a new cluster. */
export async function runScenario(scenario: Scenario, options: DrillOptions): Promise<ScenarioResult> {
  const { home, clients, seed, electionMs, signal } = options
  mkdirSync(home, { recursive: true })
  const directory = mkdtempSync(join(home, `drill-${scenario.name}-`))
  const { needs } = scenario
  const hardlocks = options.hardlocks === true || scenario.hasHardlocks === true
  // A gateway needs members of today's version.
  const http = (options.http === true || scenario.overHttp === true) && !scenario.beginsEarlier
  // It speaks one of the two ways.
  const driver = http === (options.http === true) ? options.driver : undefined
  const tls = options.tls === true
  const everyMs = clients > limits.busyClientsMax ? (1_000 * clients) / limits.crowdTasksPerSecond : undefined
  const open =
    options.open ??
    (async (place: string) =>
      TrancaSystem.open({
        directory: place,
        clients,
        seed,
        everyMs,
        electionMs,
        tls,
        driver,
        signal,
        needs: [needs],
        clocks: scenario.movesClocks === true,
        hardlocks,
        hardlockMs: options.hardlockMs,
        http,
        earlier: scenario.beginsEarlier
          ? (options.from ?? (await buildRelease(releases.last)))
          : options.build,
      }))
  const done: TrialResult[] = []
  let failure: string | undefined
  let verdict: ScenarioVerdict | undefined
  let system: ManagedSystem | undefined
  try {
    system = await open(directory)
    const random = new Random(seed)
    const more = untilOf(scenario.beginsEarlier ? { ...options, trials: 1, minutes: undefined } : options)
    for (let number = 1; more(number); number++) {
      const trial = await runTrial(
        scenario,
        new Trial({ number, random: random.fork(), system, signal, cutMs: options.cutMs }),
      )
      done.push(trial)
      options.onTrial(trial)
    }
    const judgment = await system.judge()
    verdict = judgment.verdict
    const text = writeHistory(judgment.operations)
    if (options.histories !== undefined) {
      mkdirSync(options.histories, { recursive: true })
      writeFileSync(join(options.histories, `${scenario.name}-${seed}.jsonl`), text)
    }
    writeFileSync(join(directory, 'history.jsonl'), text)
  } catch (error) {
    signal.throwIfAborted()
    failure = error instanceof Error ? error.message : String(error)
  } finally {
    await system?.close()
    if (signal.aborted) rmSync(directory, { recursive: true, force: true })
  }
  const ok = failure === undefined && verdict !== undefined && holds(verdict)
  if (ok) rmSync(directory, { recursive: true, force: true })
  return {
    scenario: scenario.name,
    seed,
    trials: done,
    silences: summarize(done.map(({ silences }) => silences)),
    mending: summarize(done.map(({ mending }) => mending)),
    ...(verdict === undefined ? {} : { verdict }),
    ...(failure === undefined ? {} : { failure }),
    ok,
    ...(ok ? {} : { directory }),
  }
}

/** Says whether the next trial begins. */
function untilOf({ trials, minutes }: DrillOptions): (number: number) => boolean {
  if (minutes === undefined) return (number) => number <= trials
  const endMs = performance.now() + minutes * 60_000
  return () => performance.now() < endMs
}

async function runTrial(scenario: Scenario, trial: Trial<ManagedSystem>): Promise<TrialResult> {
  const { load } = trial.system
  await load.take()
  // Before the fault, clients of every kind get answers.
  await load.answered()
  await scenario.run(trial)
  return trial.result()
}
