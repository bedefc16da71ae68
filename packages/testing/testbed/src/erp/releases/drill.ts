import { setMaxListeners } from 'node:events'
import { wholeNumber } from '@tranca/tool'
import { buildRelease, checkoutOf, releases as earlier } from '../../earlier-build.ts'
import { MariaDb } from '../../mariadb.ts'
import { Postgres } from '../../postgres.ts'
import { type Check, type DrillContext, defineDrill, withCleanup } from '../../runner.ts'
import { generate, SHORT_SEEDS } from './generate.ts'
import { differences, newWaits } from './judge.ts'
import { describe, type Program } from './program.ts'
import { playRound } from './round.ts'

/** Programs that share a member. With more of them, `doctor` would cut its lists short. */
const AT_A_TIME = 6

export const releases = defineDrill({
  name: 'releases',
  summary: 'generated programs must work as well as on the last release',
  about: `A seed makes a program in TypeScript or Python that numbers invoices on PostgreSQL or MariaDB. It runs with the library and
    the member of the last release, and with those of this build. This build must store each invoice that the release
    stored. It may bring no new error, wait, hole, gap or number in doubt, and no worse answer of settle or doctor. The programs have
    the seeds from --seed on.`,
  needs: ['erp-table'],
  isSeeded: true,
  options: {
    short: { about: 'the programs of CI, with fixed seeds', notWith: ['programs', 'minutes', 'count'] },
    programs: { about: 'the programs with these seeds', text: 'SEED,...', notWith: ['minutes', 'count'] },
    count: { about: 'how many programs', range: [1, 100_000], default: 30 },
    minutes: { about: 'begins further programs for this time', range: [1, 100_000], notWith: ['count'] },
    build: { about: 'tests this commit, or this checkout that is built', text: 'WHICH' },
  },
  async run({ short, programs, count, minutes, build: which }, context) {
    const listed = short
      ? SHORT_SEEDS
      : programs?.split(',').map((text) => wholeNumber('--programs', text, 0, 2 ** 33)!)
    const builds = [
      await buildRelease(earlier.last),
      which === undefined ? undefined : await checkoutOf(which),
    ]
    setMaxListeners(0, context.signal)
    const total = listed?.length ?? (minutes === undefined ? count : Number.POSITIVE_INFINITY)
    const endMs = performance.now() + (minutes ?? Number.POSITIVE_INFINITY) * 60_000
    const repeat = `npm run drill -- releases${which === undefined ? '' : ` --build ${which}`} --programs`
    const broken: Check[] = []
    let done = 0
    while (done < total && performance.now() < endMs) {
      const seeds = Array.from(
        { length: Math.min(AT_A_TIME, total - done) },
        (_, at) => listed?.[done + at] ?? context.seed + done + at,
      )
      const round = seeds.map(generate)
      const faults = await withCleanup((defer) => faultsOf(round, builds, { ...context, defer }))
      for (const [at, program] of round.entries()) {
        const violations = faults[at]!
        context.say(`program ${program.seed}: ${violations.length > 0 ? 'BROKEN' : 'ok'}`)
        if (violations.length === 0) continue
        for (const line of [...describe(program), ...violations]) context.say(`  ${line}`)
        broken.push({ promise: `${repeat} ${program.seed}`, violations })
      }
      done += seeds.length
    }
    const promise = `${done - broken.length} of ${done} programs work as well as on release ${earlier.last}`
    return [...broken, { promise, violations: [] }]
  },
})

/** For each program, where it fares worse on the second build, the one under test, than on the first. */
async function faultsOf(
  programs: readonly Program[],
  builds: readonly (string | undefined)[],
  { directory, signal, defer }: DrillContext,
): Promise<string[][]> {
  const postgresql = await Postgres.open()
  defer(() => postgresql.close())
  const mariadb = await MariaDb.open()
  defer(() => mariadb.close())
  const place = { builds, servers: { postgresql, mariadb }, directory, signal }
  const outcomes = await playRound(programs, { ...place, name: `from${programs[0]!.seed}` })
  const faults: string[][] = []
  for (const [at, program] of programs.entries()) {
    const [release, build] = [outcomes[0]![at]!, outcomes[1]![at]!]
    let found = differences(program, release, build)
    if (found.length > 0 && found.every(({ rule }) => rule === 'wait')) {
      // A timer is as long in a second run, so more readings can only remove the effect of the load.
      const second = (await playRound([program], { ...place, name: `alone${program.seed}` })).flat()
      found = newWaits([release, second[0]!], [build, second[1]!])
    }
    faults.push(found.map(({ text }) => text))
  }
  return faults
}
