import { existsSync, mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { releases } from '@tranca/testbed/earlier-build'
import { type Check, defineDrill, type Surroundings } from '@tranca/testbed/runner'
import { UsageError } from '@tranca/tool'
import { downloadAside, freshRoot } from '../package/root.ts'
import { type Act, acts, shortActs, shortFaults } from './acts.ts'
import { Administrator } from './administrator.ts'
import { type AlarmOptions, drawRounds } from './alarms.ts'
import { ansibleSystems } from './controller.ts'
import { faults } from './fault-list.ts'
import { buildLastRelease, buildPackage } from './packages.ts'
import { play } from './play.ts'
import { installByPlaybook } from './playbook.ts'
import { withSite } from './site.ts'
import { checkTrail, startTrail } from './trail.ts'
import type { Played } from './trail-rules.ts'
import { installLastRelease } from './upgrade.ts'

const home = join(import.meta.dirname, '../../../../../..')
const work = join(home, '.tranca/machines')

/** One installation and its acts. The first failure ends it. */
async function playSite(
  root: string,
  deb: string,
  chosen: readonly [string, Act][],
  {
    isOld,
    options,
    checks,
    ...surroundings
  }: Surroundings & { readonly isOld: boolean; readonly options: AlarmOptions; readonly checks: Check[] },
): Promise<boolean> {
  if (chosen.length === 0) return true
  const earlier = isOld ? await buildLastRelease(home, root) : undefined
  const packages = chosen.flatMap(([, act]) => act.packages ?? [])
  if (packages.length > 0) await downloadAside(root, packages)
  return withSite({ folder: work, root, checkout: earlier?.checkout ?? home }, async (site) => {
    const holds = async (name: string, part: () => Promise<unknown>): Promise<boolean> => {
      checks.push(await play(name, part, { ...surroundings, report: () => site.report() }))
      return checks.at(-1)!.violations.length === 0
    }
    const usesPlaybook = chosen.some(([, act]) => act.usesPlaybook)
    if (usesPlaybook) site.machines.systems = await ansibleSystems(root)
    const administrator = new Administrator(site, deb)
    const isInstalled = earlier
      ? await holds(`install ${releases.last}`, () => installLastRelease(site, earlier))
      : await holds('install', () => (usesPlaybook ? installByPlaybook(site, deb) : administrator.install()))
    if (!isInstalled) return false
    const sendTrail = () => holds('send the audit trail', () => startTrail(site))
    if (!isOld && !(await sendTrail())) return false
    const played: Played[] = []
    for (const [name, act] of chosen) {
      const fromMs = Date.now()
      const hasHeld = await holds(name, async () => {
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
    if (!(await holds('the audit trail', () => checkTrail(site, played)))) return false
    const numbers = site.erps.records().filter(({ kind }) => kind === 'number').length
    surroundings.say(`  ${numbers} numbers, none twice; tokens only grew; no session lost with a majority`)
    return true
  })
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

export const drill = defineDrill({
  name: 'production',
  summary: 'the installed package on four machines, through a year of events',
  about: `Builds the package, installs it on three machines by docs/first-hour.md, and lets ERPs work through the acts. What
    rsyslog receives must explain them. The seed draws the faults of the act alarms.`,
  needs: ['root', 'production'],
  isSeeded: true,
  names: {
    label: 'ACT',
    choices: Object.fromEntries(Object.entries(acts).map(([name, { about }]) => [name, about])),
  },
  options: {
    short: { about: `only ${shortActs.join(', ')}; one hurried round` },
    package: { about: 'a .deb that was built before', text: 'FILE' },
    rounds: { about: 'rounds of the act alarms', range: [1, 999_999_999], default: 4 },
    faults: {
      about: `these instead: a,b:c is a round with a and b, then one with c. There are ${Object.keys(faults).join(' ')}`,
      text: 'LIST',
    },
    hurry: { about: 'the drill starts the alarm jobs, and alarms do not wait' },
  },
  async run({ short, package: given, ...drawn }, { names, seed, ...context }) {
    if (short && names.length > 0) throw new UsageError('--short: expected no acts beside it')
    if (given !== undefined && !existsSync(given)) throw new UsageError(`--package: ${given}: no such file`)
    const named = drawn.faults ?? (short ? shortFaults.join(',') : undefined)
    const rounds = named === undefined ? drawRounds(seed, drawn.rounds) : roundsOf(named)
    const options = { seed, rounds, isHurried: short || drawn.hurry }
    const checks: Check[] = []
    mkdirSync(work, { recursive: true })
    const [root, deb] = await Promise.all([
      freshRoot(work),
      given === undefined ? buildPackage(home, join(work, 'package')) : resolve(given),
    ])
    const wanted = short ? shortActs : names.length > 0 ? names : Object.keys(acts)
    const chosen = wanted.map((name): [string, Act] => [name, acts[name]!])
    for (const isOld of [false, true]) {
      const ofRelease = chosen.filter(
        ([, { startsFromLastRelease = false }]) => startsFromLastRelease === isOld,
      )
      for (const byPlaybook of [false, true]) {
        const these = ofRelease.filter(([, { usesPlaybook = false }]) => usesPlaybook === byPlaybook)
        if (!(await playSite(root, deb, these, { ...context, isOld, options, checks }))) return checks
      }
    }
    return checks
  },
})
