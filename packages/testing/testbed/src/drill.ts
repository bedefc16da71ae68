import { writeFileSync } from 'node:fs'
import type { DrillArguments } from './arguments.ts'
import { exitCodes } from './exit-codes.ts'
import { DrivenSession } from './load/driven-session.ts'
import { thisMachine } from './machine.ts'
import { median } from './median.ts'
import { whyNot } from './needs.ts'
import { PeerError } from './peers/errors.ts'
import { gapText, measureGaps, type PeerGaps, peerFaults } from './peers/gaps.ts'
import type { DrilledName, Peer } from './peers/peer.ts'
import { failureLine, gapLine, scenarioLines, trialLine } from './print.ts'
import { type DrillOptions, runScenario, type ScenarioResult } from './run.ts'
import { type Surroundings as DrillSurroundings, defaultSeed } from './runner.ts'
import type { Need, Scenario } from './scenarios/scenario.ts'

export interface Surroundings extends DrillSurroundings {
  /** The typed command line. It is stored with the results. */
  readonly command: string
  readonly peers: Readonly<Record<DrilledName, Pick<Peer, 'build' | 'start' | 'startOn'>>>
  /** Replaces the cluster of processes. */
  readonly open?: DrillOptions['open']
}

/** Another system whose test failed before its end. */
interface FailedPeer {
  readonly scenario: string
  readonly peer: DrilledName
  readonly reason: string
}

/**
 * Runs the scenarios with Tranca and then with the other systems, prints and stores the results, and returns the exit
 * code.
 */
export async function drill(given: DrillArguments, surroundings: Surroundings): Promise<number> {
  const { command, say } = surroundings
  const machine = thisMachine()
  const startedAt = new Date().toISOString()
  const results: ScenarioResult[] = []
  const gaps: PeerGaps[] = []
  const failed: FailedPeer[] = []
  const cannot: { scenario: string; reason: string }[] = []
  const reasons = new Map<Need, string | undefined>()
  for (const scenario of given.scenarios) {
    const { needs } = scenario
    if (!reasons.has(needs)) reasons.set(needs, await whyNot[needs]())
    const reason = reasons.get(needs)
    if (reason !== undefined) {
      say(`${scenario.name}: not done: ${reason}`)
      cannot.push({ scenario: scenario.name, reason })
      continue
    }
    const result = await drillTranca(scenario, given, surroundings)
    results.push(result)
    const oursMs = median(result.trials.flatMap(({ silences }) => silences.all ?? []))
    for (const name of given.peers) {
      const seen = await drillPeer(name, scenario, given, surroundings)
      if ('reason' in seen) {
        failed.push(seen)
        continue
      }
      say(gapLine(seen, oursMs))
      gaps.push(seen)
    }
  }
  if (given.json !== undefined) {
    const about = { format: 1, name: 'tranca-drill', startedAt, command, machine }
    const all = { ...about, results, peers: gaps, failed, cannot }
    writeFileSync(given.json, `${JSON.stringify(all, undefined, 2)}\n`)
  }
  for (const result of results) if (!result.ok) say(failureLine(result))
  for (const { scenario, peer, reason } of failed) say(`failed: ${scenario} of ${peer}: ${reason}`)
  if (results.some(({ verdict, ok }) => verdict !== undefined && !ok)) return exitCodes.broken
  if (failed.length > 0 || results.some(({ ok }) => !ok)) return exitCodes.failed
  return cannot.length > 0 ? exitCodes.cannot : exitCodes.ok
}

async function drillTranca(
  scenario: Scenario,
  {
    trials,
    minutes,
    clients,
    electionMs,
    cutMs,
    tls,
    driver,
    http,
    hardlocks,
    hardlockMs,
    from,
    histories,
    seed = defaultSeed(),
  }: DrillArguments,
  { home, signal, say, open }: Surroundings,
): Promise<ScenarioResult> {
  say(`${scenario.name}: ${scenario.summary} (seed ${seed})`)
  if (http && scenario.beginsEarlier)
    say('  its clients do not speak HTTP: a gateway needs members of its version')
  const hasTls = tls && (driver === undefined || (await DrivenSession.has(driver, 'tls')))
  if (hasTls !== tls) say('  without TLS: the driver does not answer `features` with `tls`')
  const onTrial: DrillOptions['onTrial'] = (trial) => say(trialLine(trial))
  const load = { trials, minutes, clients, seed, electionMs, cutMs, tls: hasTls, driver, http, from }
  const result = await runScenario(scenario, {
    ...load,
    hardlocks,
    hardlockMs,
    histories,
    home,
    signal,
    onTrial,
    ...(open && { open }),
  })
  for (const line of scenarioLines(result)) say(line)
  return result
}

/** If another system fails, this is reported and stored, and the results of the others are kept. */
async function drillPeer(
  name: DrilledName,
  scenario: Scenario,
  { trials, clients, tls }: DrillArguments,
  { home, signal, say, peers }: Surroundings,
): Promise<PeerGaps | FailedPeer> {
  say(`${scenario.name} of ${name}`)
  try {
    return await measureGaps({
      name,
      peer: peers[name],
      // With other systems, the arguments allow only these scenarios.
      fault: peerFaults.find((fault) => fault === scenario.name)!,
      trials,
      clients,
      tls,
      home,
      signal,
      onTrial: (number, gap) => say(`  ${name}, trial ${number}: ${gapText(gap)} without an answer`),
    })
  } catch (error) {
    if (signal.aborted || !(error instanceof PeerError)) throw error
    say(`  FAILED: ${name}: ${error.message}`)
    return { scenario: scenario.name, peer: name, reason: error.message }
  }
}
