import { randomUUID } from 'node:crypto'
import { Driver } from '../driver.ts'
import { scarceProduct } from '../license.ts'
import { after, patienceMs } from '../stage.ts'
import { binaryGround, type Ground, httpGround } from './grounds.ts'
import type { Pace } from './nested/generate.ts'
import { playNested } from './nested/play.ts'
import { type ProgramStage, play } from './play.ts'
import { type SearchOptions, searchNested, searchPrograms } from './search.ts'

export interface ProgramOptions extends SearchOptions {
  /** For a client that speaks HTTP: a gateway whose cluster has the key of `kitKey`, and serves nobody else. */
  readonly gateway?: string | undefined
}

/** No busy machine ends a session. */
const ttlMs = 120_000
const pauseMaxMs = 100
/** One program of nested blocks is played for so many others. A patient one may wait for the timer of 5 s several times. */
const programsPerNested = { quick: 10, patient: 200 }
/** Shrinking meets many failures, and each one takes the whole patience. */
const shrinkingPatienceMs = 4_000

/**
 * Lets the client that a command starts play generated programs.
 *
 * @param command what a shell would run: see the README
 * @returns the seed and the smallest program that fails, for people; undefined if none has failed
 */
export async function runPrograms(command: string, options: ProgramOptions): Promise<string | undefined> {
  const { gateway } = options
  let match: { readonly driver: Driver; readonly ground: Ground } | undefined
  const end = async () => {
    await match?.driver.end()
    await match?.ground.close()
    match = undefined
  }
  const withDriver =
    <P>(playOn: (program: P, stage: ProgramStage) => Promise<void>) =>
    async (program: P, isShrinking: boolean) => {
      match ??= {
        ground: await (gateway === undefined ? binaryGround() : httpGround(gateway)),
        driver: new Driver(command),
      }
      try {
        await playOn(program, stageOf(match.driver, match.ground, isShrinking))
      } catch (error) {
        await end()
        throw error
      }
    }
  const nested = async (pace: Pace, runs: number) =>
    runs === 0 ? undefined : searchNested(withDriver(playNested), { ...options, pace, runs })
  try {
    return (
      (await searchPrograms(withDriver(play), options)) ??
      (await nested('quick', Math.ceil(options.runs / programsPerNested.quick))) ??
      (await nested('patient', Math.floor(options.runs / programsPerNested.patient)))
    )
  } finally {
    await end()
  }
}

function stageOf(driver: Driver, ground: Ground, isShrinking: boolean): ProgramStage {
  const namespace = `program-${randomUUID()}`
  const place = { addresses: ground.addresses, namespace, ttlMs }
  return {
    ask: (op, fields) => driver.ask(op, op === 'open' ? { ...fields, ...place } : fields),
    read: ground.read,
    namespace,
    product: scarceProduct,
    patienceMs: isShrinking ? shrinkingPatienceMs : patienceMs,
    isSimulated: false,
    complaint: () => ground.complaints[0],
    nowMs: () => performance.now(),
    pause: (ms) => after(Math.min(ms, pauseMaxMs)),
    failover: async () => ground.failover(),
    outage: () => ground.outage(),
  }
}
