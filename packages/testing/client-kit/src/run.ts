import { KitCluster } from './cluster/kit-cluster.ts'
import { Driver } from './driver.ts'
import { HttpStage } from './http/http-stage.ts'
import { RudeGateways } from './http/rude-gateways.ts'
import { httpScenarios } from './http/scenarios.ts'
import { scenarios } from './scenarios/index.ts'
import { type Scenario, Stage, Unexpected, Unsupported } from './stage.ts'

export interface Report {
  readonly scenario: Pick<Scenario, 'name' | 'expects' | 'isParallel'>
  readonly verdict: 'passed' | 'failed' | 'skipped'
  /** What was seen, in words. */
  readonly seen: string
}

const scenarioMaxMs = 180_000
const complaintsShown = 3

export interface RunOptions {
  /** Names of scenarios. Default: all. */
  readonly only?: readonly string[] | undefined
  /** So many at a time. Default: 4. */
  readonly jobs?: number
  readonly onReport?: (report: Report) => void
}

/** What misbehaves: nodes, or gateways. */
interface Opponent {
  /** Rules that the client broke. */
  readonly complaints: readonly string[]
  /** The last request that came, in words. */
  readonly last: string | undefined
  close(): Promise<void>
}

interface Match {
  readonly opponent: Opponent
  play(driver: Driver): Promise<string>
}

/**
 * Runs the client that a command starts through the scenarios of the binary protocol.
 *
 * @param command what a shell would run: see the README
 */
export function runClient(command: string, options: RunOptions = {}): Promise<Report[]> {
  return runAll(command, scenarios, options, async (scenario) => {
    const cluster = await KitCluster.start()
    return { opponent: cluster, play: (driver) => scenario.run(new Stage(cluster, driver, scenario)) }
  })
}

/**
 * The same for a client that speaks HTTP.
 *
 * @param gateway address of a gateway, without TLS, whose cluster may be used for tests
 */
export function runHttpClient(command: string, gateway: string, options: RunOptions = {}): Promise<Report[]> {
  return runAll(command, httpScenarios, options, async (scenario) => {
    const gateways = await RudeGateways.start(gateway)
    return { opponent: gateways, play: (driver) => scenario.run(new HttpStage(gateways, driver, scenario)) }
  })
}

async function runAll<On>(
  command: string,
  all: readonly Scenario<On>[],
  { only, jobs = 4, onReport = () => undefined }: RunOptions,
  begin: (scenario: Scenario<On>) => Promise<Match>,
): Promise<Report[]> {
  const chosen = all.filter(({ name }) => only?.includes(name) ?? true)
  const reports: Report[] = []
  const work = async (left: Scenario<On>[]) => {
    for (let scenario = left.shift(); scenario !== undefined; scenario = left.shift()) {
      const report = { scenario, ...(await runOne(command, await begin(scenario))) }
      reports.push(report)
      onReport(report)
    }
  }
  // Timed scenarios mostly wait. They run last, so that the others do not take the processor from them.
  for (const left of [chosen.filter(({ isTimed }) => !isTimed), chosen.filter(({ isTimed }) => isTimed)]) {
    await Promise.all(Array.from({ length: jobs }, () => work(left)))
  }
  return reports
}

/** Plays one scenario with a process of its own. */
async function runOne(command: string, { opponent, play }: Match): Promise<Omit<Report, 'scenario'>> {
  const driver = new Driver(command)
  let timer: NodeJS.Timeout | undefined
  const tooLong = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Unexpected(silenceOf(opponent))), scenarioMaxMs)
  })
  try {
    const seen = await Promise.race([play(driver), tooLong])
    if (opponent.complaints.length === 0) return { verdict: 'passed', seen }
    return { verdict: 'failed', seen: rulesBroken(opponent) }
  } catch (error) {
    if (error instanceof Unsupported) return { verdict: 'skipped', seen: error.message }
    if (!(error instanceof Unexpected)) throw error
    const rules = opponent.complaints.length === 0 ? '' : `; ${rulesBroken(opponent)}`
    return { verdict: 'failed', seen: error.message + rules }
  } finally {
    clearTimeout(timer)
    await driver.end()
    await opponent.close()
  }
}

function rulesBroken({ complaints }: Opponent): string {
  return [...new Set(complaints)].slice(0, complaintsShown).join('; ')
}

function silenceOf({ last = 'nothing' }: Opponent): string {
  return `no end within ${scenarioMaxMs / 1_000} s; the last request was: ${last}`
}
