import { Random } from '@tranca/tool'
import { NotInTimeError, until } from '@tranca/tool/until'
import { checkChoice } from '../../drill-options.ts'
import { type Check, type DrillContext, defineDrill } from '../../runner.ts'
import { engines } from '../careless/cases.ts'
import { Site } from '../careless/site.ts'
import { Calendar } from './calendar.ts'
import { openDatabases } from './databases.ts'
import { Erp, nameOf, type Setting } from './erp.ts'
import { type Fault, type FaultName, faults, type Scene, WAITED_MS_MAX } from './faults.ts'
import { Judge, PATIENCE_MS, whenPosting } from './judge.ts'
import { alarmsOf, findingsOf } from './reports.ts'
import { uncured, unreported } from './verdict.ts'

const clients = {
  typescript: 'pg and mysql2',
  python: 'SQLAlchemy, with psycopg2 and PyMySQL',
  java: 'HikariCP',
  dotnet: 'ODBC, on Mono',
  advpl: 'in the interpreter of its tests',
} as const
const faultNames = Object.keys(faults) as FaultName[]
const SHORT: readonly FaultName[] = ['failover']
/** Less than the time between two checks of a table, a little more, several checks, and a day. */
const LOST_SECONDS = [0, 3, 10, 86_400]

export const goingBack = defineDrill({
  name: 'going-back',
  summary: 'the database, the cluster or a client goes back in time',
  about: `Each client posts invoices on PostgreSQL and on MariaDB, all at the same time. The judge is a log of the COMMITs that
    the programs saw. No number is in it twice, doctor and the alarm name each lost one and no other, new documents
    go on, and doctor ends well after its own advice. The faults come in a seeded order. ${faultNames.map((name) => `${name}: ${faults[name].about}.`).join(' ')}`,
  needs: ['erp-table'],
  isSeeded: true,
  names: { label: 'CLIENT', choices: clients },
  options: {
    short: { about: `each client on one engine; ${SHORT.join(' and ')}, by a moment` },
    engine: { about: 'only this engine', choices: engines },
    faults: { about: 'only these faults, in this order, with commas between them', text: 'LIST' },
    lost: { about: 'seconds by which a party goes back (default: 0, 3, 10 or a day)', range: [0, 86_400] },
  },
  async run({ short, engine, faults: list, lost }, context) {
    const { names, seed, directory, signal, say, defer } = context
    const random = new Random(seed)
    const planned = list?.split(',') ?? (short ? SHORT : random.sample(faultNames, faultNames.length))
    for (const name of planned) checkChoice('--faults', name, faultNames)
    const offered = engine === undefined ? random.sample(engines, engines.length) : [engine]
    const settings = (Object.keys(clients) as (keyof typeof clients)[])
      .filter((client) => names.length === 0 || names.includes(client))
      .flatMap((client, at) =>
        (short ? [offered[at % offered.length]!] : offered).map((engine) => ({ client, engine })),
      )
    const losses = planned.map(() => 1_000 * (lost ?? (short ? 0 : random.pick(LOST_SECONDS))))
    const calendar = new Calendar(directory, Math.max(...losses) > WAITED_MS_MAX)
    const site = await Site.open(directory, signal, calendar.rigOptions)
    defer(() => site.close())
    const rig = site.cluster
    const erps = await openErps(settings, site, random, context)
    const judges = erps.map((erp) => new Judge(erp, rig, signal))
    for (const erp of erps) erp.start()
    await whenPosting(erps, signal)

    const checks: Check[] = []
    for (const [at, name] of (planned as readonly FaultName[]).entries()) {
      const lostMs = losses[at]!
      say(`\n${name}: ${faults[name].about} (--lost ${lostMs / 1_000})`)
      const parts = { rig, erps, calendar, directory, signal, random: random.fork(), lostMs }
      const scene = { ...parts, say: (line: string) => say(`  ${line}`) }
      const violations = await play(faults[name], scene, judges).catch((error: unknown) => {
        if (error instanceof NotInTimeError) return [error.message]
        throw error
      })
      checks.push({ promise: name, violations })
      // The next fault would be blamed for what this one has left.
      if (violations.length > 0) break
    }
    return [...checks, { promise: 'no member ends by itself', violations: rig.deaths }]
  },
})

async function openErps(settings: readonly Setting[], site: Site, random: Random, context: DrillContext) {
  const open = async (engine: Setting['engine'], forked: Random): Promise<Erp[]> => {
    const own = settings.filter((setting) => setting.engine === engine)
    if (own.length === 0) return []
    const databases = await openDatabases(engine, own.map(nameOf), site.cluster, context)
    const erps: Erp[] = []
    for (const setting of own) {
      const erp = await Erp.open({ ...setting, site, databases, random: forked.fork() })
      context.defer(() => erp.close())
      erps.push(erp)
    }
    return erps
  }
  const opening = engines.map((engine) => open(engine, random.fork()))
  // All must have ended before a failure leads to the cleanup.
  await Promise.allSettled([...opening, ...settings.map(({ client }) => site.programOf(client))])
  return (await Promise.all(opening)).flat()
}

/** Returns the violations. */
async function play(fault: Fault, scene: Scene, judges: readonly Judge[]): Promise<string[]> {
  const { rig, erps, calendar, directory, signal, say } = scene
  const row = (first: string, ...cells: (string | number)[]) =>
    say(`${first.padEnd(24)}${cells.map((cell) => String(cell).padStart(10)).join('')}`)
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
    return [...verdict.wrong, ...verdict.awaited, ...unreported(name, verdict, findings, alarms)].map(
      (text) => `${name}: ${text}`,
    )
  })
  if (violations.length > 0) return violations
  await Promise.all(judges.map((judge) => judge.cure(fault.loses)))
  let remaining: string[] = []
  const isCured = async () => {
    remaining = uncured(await findingsOf(rig))
    return remaining.length === 0
  }
  await until('doctor ends well', isCured, { signal, timeoutMs: PATIENCE_MS, pollMs: 1_000 }).catch(
    (error: unknown) => {
      if (!(error instanceof NotInTimeError)) throw error
    },
  )
  return remaining
}
