/** `npm run drill -- production`: see `usage`, and packages/testing/drills/README.md. */
import { randomInt } from 'node:crypto'
import { existsSync, mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { releases } from '@tranca/drills/earlier-build'
import { runTool, UsageError } from '@tranca/tool'
import { whatIsMissing } from '../package/machines.ts'
import { freshRoot } from '../package/root.ts'
import { type Act, acts, shortActs, shortFaults } from './acts.ts'
import { Administrator } from './administrator.ts'
import { type AlarmOptions, drawRounds } from './alarms.ts'
import { faults } from './fault-list.ts'
import { buildLastRelease, buildPackage } from './packages.ts'
import { type Site, withSite } from './site.ts'
import { checkTrail, startTrail } from './trail.ts'
import type { Played } from './trail-rules.ts'
import { installLastRelease } from './upgrade.ts'

const home = join(import.meta.dirname, '../../../../..')
const work = join(home, '.tranca/machines')

const ROUNDS = 4

const usage = `npm run drill -- production [ACT...] [OPTION...]
  Builds the package, installs it on three machines by docs/first-hour.md, and
  lets ERPs work through the acts. What rsyslog receives must explain them.
  Needs root, and the programs of scripts/system-packages.sh production.

${Object.entries(acts)
  .map(([name, { about }]) => `  ${name.padEnd(16)}${about}`)
  .join('\n')}

  --short         only ${shortActs.join(', ')}; one hurried round
  --package FILE  a .deb that was built before

For the act alarms:
  --seed N        draws the faults (default: a new one)
  --rounds N      how many rounds (${ROUNDS})
  --faults LIST   these instead: a,b:c is a round with a and b, then one with c
  --hurry         the drill starts the alarm jobs, and alarms do not wait

${Object.keys(faults)
  .join(' ')
  .replace(/(.{1,77})(?: |$)/g, '  $1\n')}
Exit codes: 0 all held, 1 something did not, 2 wrong arguments, 69 cannot run`

/** Prints how a part of the drill ended, and returns whether it held. */
async function play(name: string, site: Site, part: () => Promise<unknown>): Promise<boolean> {
  const startedMs = performance.now()
  const line = (verdict: string) =>
    `${verdict} ${name} (${Math.round((performance.now() - startedMs) / 1_000)} s)`
  try {
    const figure = await part()
    console.log(typeof figure === 'string' ? `${line('ok    ')}: ${figure}` : line('ok    '))
    return true
  } catch (error) {
    console.log(`${line('not ok')}: ${(error as Error).message}\n${await site.report()}`)
    return false
  }
}

/** One installation and its acts. The first failure ends it. */
async function playSite(
  root: string,
  deb: string,
  chosen: readonly [string, Act][],
  { isOld, options }: { readonly isOld: boolean; readonly options: AlarmOptions },
): Promise<boolean> {
  if (chosen.length === 0) return true
  const earlier = isOld ? await buildLastRelease(home, root) : undefined
  return withSite({ folder: work, root, checkout: earlier?.checkout ?? home }, async (site) => {
    const administrator = new Administrator(site, deb)
    const isInstalled = earlier
      ? await play(`install ${releases.last}`, site, () => installLastRelease(site, earlier))
      : await play('install', site, () => administrator.install())
    if (!isInstalled) return false
    const sendTrail = () => play('send the audit trail', site, () => startTrail(site))
    if (!isOld && !(await sendTrail())) return false
    const played: Played[] = []
    for (const [name, act] of chosen) {
      const fromMs = Date.now()
      const hasHeld = await play(name, site, async () => {
        const figure = await act.run(site, administrator, options)
        await site.untilHealthy()
        return figure
      })
      if (!hasHeld) return false
      const explains = typeof act.explains === 'function' ? act.explains(options) : act.explains
      played.push({ name, fromMs, untilMs: Date.now(), explains })
    }
    // The last release sends nothing, so its lines come now.
    if (isOld && !(await sendTrail())) return false
    if (!(await play('the audit trail', site, () => checkTrail(site, played)))) return false
    const numbers = site.erps.records().filter(({ kind }) => kind === 'number').length
    console.log(`       ${numbers} numbers, none twice; tokens only grew; no session lost with a majority`)
    return true
  })
}

function wholeNumber(flag: string, text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text)
  throw new UsageError(`${flag}: ${text}: expected a whole number from 1`)
}

function roundsOf(list: string): string[][] {
  return list.split(':').map((round) => {
    const names = round.split(',')
    const unknown = names.find((name) => !Object.hasOwn(faults, name))
    if (unknown !== undefined)
      throw new UsageError(`--faults: ${unknown}: expected a fault that --help names`)
    if (new Set(names.map((name) => faults[name]!.group)).size === names.length) return names
    throw new UsageError(`--faults: ${round}: these break the same thing; expected them in different rounds`)
  })
}

await runTool({
  name: 'drill -- production',
  usage,
  options: {
    short: { type: 'boolean' },
    package: { type: 'string' },
    seed: { type: 'string' },
    rounds: { type: 'string' },
    faults: { type: 'string' },
    hurry: { type: 'boolean' },
  },
  takesNames: true,
  async run({ short, package: given, ...drawn }, names) {
    const unknown = names.find((name) => !Object.hasOwn(acts, name))
    if (unknown !== undefined)
      throw new UsageError(`${unknown}: expected one of ${Object.keys(acts).join(', ')}`)
    if (short && names.length > 0) throw new UsageError('--short: expected no acts beside it')
    if (given !== undefined && !existsSync(given)) throw new UsageError(`--package: ${given}: no such file`)
    const seed = drawn.seed === undefined ? randomInt(1, 1e6) : wholeNumber('--seed', drawn.seed)
    const count = drawn.rounds === undefined ? ROUNDS : wholeNumber('--rounds', drawn.rounds)
    const named = drawn.faults ?? (short ? shortFaults.join(',') : undefined)
    const rounds = named === undefined ? drawRounds(seed, count) : roundsOf(named)
    const options = { seed, rounds, isHurried: Boolean(short || drawn.hurry) }
    const reason = whatIsMissing(['openssl'], 'production')
    if (reason !== undefined) {
      console.error(`not done: ${reason}`)
      return 69
    }
    mkdirSync(work, { recursive: true })
    const [root, deb] = await Promise.all([
      freshRoot(work),
      given === undefined ? buildPackage(home, join(work, 'package')) : resolve(given),
    ])
    const wanted = short ? shortActs : names.length > 0 ? names : Object.keys(acts)
    const chosen = wanted.map((name): [string, Act] => [name, acts[name]!])
    for (const isOld of [false, true]) {
      const these = chosen.filter(([, { startsFromLastRelease = false }]) => startsFromLastRelease === isOld)
      if (!(await playSite(root, deb, these, { isOld, options }))) return 1
    }
    console.log('all held')
    return 0
  },
})
