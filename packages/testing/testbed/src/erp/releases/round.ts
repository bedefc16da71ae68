import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { plain, Rig } from '../../rig.ts'
import { withCleanup } from '../../runner.ts'
import type { Engine } from '../careless/cases.ts'
import { drivers } from '../drivers/programs.ts'
import type { Server } from './database.ts'
import { Namespace } from './namespace.ts'
import type { Outcome } from './outcome.ts'
import type { Program } from './program.ts'
import { Run } from './run.ts'

export interface Round {
  /** The name of its folder, and part of the names of its databases. */
  readonly name: string
  /** Checkouts that are built. Undefined is this checkout. */
  readonly builds: readonly (string | undefined)[]
  readonly servers: Readonly<Record<Engine, Server>>
  readonly directory: string
  readonly signal: AbortSignal
}

/** Runs all programs side by side, on a new member of each build. The result has a list of outcomes for each build. */
export function playRound(programs: readonly Program[], round: Round): Promise<Outcome[][]> {
  const { name, builds, servers, signal } = round
  const playOn = (build: string | undefined, at: number): Promise<Outcome[]> =>
    withCleanup(async (defer) => {
      const directory = join(round.directory, name, `build-${at}`)
      mkdirSync(directory, { recursive: true })
      const rig = await Rig.open(directory, signal, { ...plain, members: 1, build })
      defer(() => rig.close())
      const play = async (program: Program): Promise<Outcome> => {
        const namespace = new Namespace(rig, `p${program.seed}_${name}_${at}`)
        const launch = await drivers[program.client]({ folder: directory, signal, build })
        const outcome = await new Run(program, {
          namespace,
          server: servers[program.engine],
          launch,
          directory,
          signal,
        }).play()
        writeFileSync(join(directory, `${namespace.name}.json`), JSON.stringify(outcome, undefined, 1))
        return outcome
      }
      return allEnded(programs.map(play))
    })
  return allEnded(builds.map(playOn))
}

/** As `Promise.all`, but a failure waits for the others: they still use the servers. */
async function allEnded<T>(work: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(work)
  return Promise.all(work)
}
