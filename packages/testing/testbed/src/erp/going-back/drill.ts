import { Random } from '@tranca/tool'
import { NotInTimeError, until } from '@tranca/tool/until'
import { checkChoice } from '../../drill-options.ts'
import { type Check, defineDrill } from '../../runner.ts'
import { engines } from '../careless/cases.ts'
import { Site } from '../careless/site.ts'
import { type DayName, days } from '../ordinary-days/days/index.ts'
import { OldPrograms } from '../ordinary-days/old-programs.ts'
import { buildReleasesFor, daysFor, playDay } from '../ordinary-days/play.ts'
import { Calendar } from './calendar.ts'
import { commandClerk, settleNumbers } from './clerk.ts'
import { serverEngines } from './databases.ts'
import { type Fault, type FaultName, faults, type Scene, WAITED_MS_MAX } from './faults.ts'
import { Judge, PATIENCE_MS, whenPosting } from './judge.ts'
import { clients, hasServer, openErps, settingsOf } from './open-erps.ts'
import { alarmsOf, type Finding, findingsOf } from './reports.ts'
import { listed, uncured, unreported } from './verdict.ts'

const faultNames = Object.keys(faults) as FaultName[]
const SHORT: readonly FaultName[] = ['failover']
/** Less than the time between two checks of a table, a little more, several checks, and a day. */
const LOST_SECONDS = [0, 3, 10, 86_400]

export const goingBack = defineDrill({
  name: 'going-back',
  summary: 'the database, the cluster or a client goes back in time',
  about: `Each client posts invoices on PostgreSQL and on MariaDB, all at the same time. The judge is a log of the COMMITs that
    the programs saw. No number is in it twice, doctor and the alarm name each lost one and no other, new documents
    go on, and doctor ends well after sequence reconcile --settle, whose second run changes nothing. The faults come in a seeded order. ${faultNames.map((name) => `${name}: ${faults[name].about}.`).join(' ')}`,
  needs: ['erp-table'],
  isSeeded: true,
  names: { label: 'CLIENT', choices: clients },
  options: {
    short: { about: `each client on one engine; ${SHORT.join(' and ')}, by a moment` },
    engine: { about: 'only this engine; MySQL runs only when it is named', choices: serverEngines },
    mixed: { about: 'the days of ordinary-days come between the faults; --faults takes them too' },
    browser: { about: "each client on one engine; the monitor's page settles, in Chromium" },
    faults: { about: 'only these faults, in this order, with commas between them', text: 'LIST' },
    lost: { about: 'seconds by which a party goes back (default: 0, 3, 10 or a day)', range: [0, 86_400] },
  },
  async run({ short, mixed, browser, engine, faults: list, lost }, context) {
    const { names, seed, directory, signal, say, defer } = context
    const random = new Random(seed)
    const offered = engine === undefined ? random.sample(engines, engines.length) : [engine]
    const settings = settingsOf(names, offered, short || mixed || browser)
    const ordinary = mixed ? daysFor(settings) : []
    const chosen = short ? SHORT : random.sample(faultNames, faultNames.length)
    const planned = list?.split(',') ?? mix(chosen, random.sample(ordinary, short ? 2 : ordinary.length))
    // The timeline stays hidden, and the other faults need it.
    if (list === undefined)
      planned.sort((a, b) => Number(a === 'hidden-timeline') - Number(b === 'hidden-timeline'))
    for (const name of planned) checkChoice('--faults', name, [...faultNames, ...ordinary])
    await buildReleasesFor(planned.filter(isDay))
    const losses = planned.map(() => 1_000 * (lost ?? (short ? 0 : random.pick(LOST_SECONDS))))
    const calendar = new Calendar(directory, Math.max(...losses) > WAITED_MS_MAX)
    const site = await Site.open(directory, signal, { ...calendar.rigOptions, proxies: false })
    defer(() => site.close())
    const rig = site.cluster
    const erps = (await openErps(settings, site, random, context)).filter(hasServer)
    const judges = erps.map((erp) => new Judge(erp, rig, signal))
    const clerk = browser
      ? await (await import('./browser-clerk.ts')).browserClerk(rig, defer)
      : commandClerk(rig)
    const company = {
      clerk,
      rig,
      erps,
      calendar,
      directory,
      signal,
      say,
      random,
      oldPrograms: new OldPrograms(context),
    }
    let earlier: Finding[] = []
    const playOrdinary = async (name: DayName): Promise<string[]> => {
      say(`\n${name}: ${days[name].about}`)
      const violations = await playDay(days[name], company)
      earlier = await findingsOf(rig)
      return violations
    }
    const playFault = (name: FaultName, lostMs: number): Promise<string[]> => {
      say(`\n${name}: ${faults[name].about} (--lost ${lostMs / 1_000})`)
      const scene = { ...company, random: random.fork(), lostMs, say: (line: string) => say(`  ${line}`) }
      return play(faults[name], scene, judges, earlier).catch((error: unknown) => {
        if (error instanceof NotInTimeError) return [error.message]
        throw error
      })
    }

    const checks: Check[] = []
    for (const [at, name] of planned.entries()) {
      const violations = await (isDay(name) ? playOrdinary(name) : playFault(name as FaultName, losses[at]!))
      checks.push({ promise: name, violations })
      // The next fault would be blamed for what this one has left.
      if (violations.length > 0) break
    }
    return [...checks, { promise: 'no member ends by itself', violations: rig.deaths }]
  },
})

function isDay(name: string): name is DayName {
  return Object.hasOwn(days, name)
}

/** Spreads the days evenly before, between and after the faults. */
function mix(chosen: readonly FaultName[], ordinary: readonly DayName[]): string[] {
  const share = (at: number) => ordinary.filter((_, position) => position % (chosen.length + 1) === at)
  return [...share(0), ...chosen.flatMap((name, at) => [name, ...share(at + 1)])]
}

/** Returns the violations. */
async function play(
  fault: Fault,
  scene: Scene,
  judges: readonly Judge[],
  earlier: readonly Finding[],
): Promise<string[]> {
  const { rig, erps, calendar, directory, signal, say } = scene
  const row = (first: string, ...cells: (string | number)[]) =>
    say(`${first.padEnd(24)}${cells.map((cell) => String(cell).padStart(10)).join('')}`)
  for (const judge of judges) judge.begin()
  await fault.play(scene)
  const [verdicts] = await Promise.all([
    Promise.all(judges.map((judge) => judge.judge(fault.loses, calendar))),
    whenPosting(erps, signal),
  ])
  const [findings, alarms] = [await findingsOf(rig), await alarmsOf(rig, directory)]
  row('', 'COMMITs', 'gone', 'reported', 'in doubt')
  const violations = judges.flatMap((judge, at) => {
    const { name, commits } = judge.erp
    const verdict = verdicts[at]!
    row(name, commits.length, verdict.gone, verdict.lost, verdict.doubts)
    return [...verdict.wrong, ...verdict.awaited, ...unreported(name, verdict, findings, alarms.texts)].map(
      (text) => `${name}: ${text}`,
    )
  })
  if (violations.length > 0) return violations
  for (const judge of judges) {
    const { erp } = judge
    const answers = { nothingLost: fault.loses === 'open' ? 'yes' : 'no' }
    const [first, second] = [
      await settleNumbers(scene, erp, answers),
      await settleNumbers(scene, erp, answers),
    ]
    const wrong = [
      ...listed('not settled', first.open),
      ...(second.steps > 0 ? [`a second run has made ${second.steps} changes`] : []),
      ...(await judge.judgeSettled()),
    ]
    violations.push(...wrong.map((text) => `${erp.name}: ${text}`))
  }
  if (violations.length > 0) return violations
  let remaining: string[] = []
  const isCured = async () => {
    remaining = uncured(await findingsOf(rig), earlier)
    return remaining.length === 0
  }
  await until('doctor ends well', isCured, { signal, timeoutMs: PATIENCE_MS, pollMs: 1_000 }).catch(
    (error: unknown) => {
      if (!(error instanceof NotInTimeError)) throw error
    },
  )
  return remaining
}
