import { Random } from '@tranca/tool'
import { NotInTimeError } from '@tranca/tool/until'
import { checkChoice } from '../../drill-options.ts'
import { type Check, type DrillContext, defineDrill } from '../../runner.ts'
import { engines } from '../careless/cases.ts'
import { Site } from '../careless/site.ts'
import { openDatabases } from './databases.ts'
import { Erp, nameOf, type Setting } from './erp.ts'
import { type Fault, type FaultName, faults, type Scene } from './faults.ts'
import { findingsOf, Judge, whenPosting } from './judge.ts'

const clients = {
  typescript: 'pg and mysql2',
  python: 'SQLAlchemy, with psycopg2 and PyMySQL',
  java: 'HikariCP',
  dotnet: 'ODBC, on Mono',
  advpl: 'in the interpreter of its tests',
} as const
const faultNames = Object.keys(faults) as FaultName[]
const SHORT: readonly FaultName[] = ['failover', 'all-members']
/** Less than the time between two checks of a table, a little more, and several checks. */
const LOST_SECONDS = [0, 3, 10]

export const goingBack = defineDrill({
  name: 'going-back',
  summary: 'the database, the cluster or a client goes back in time',
  about: `Each client posts invoices on PostgreSQL and on MariaDB, all at the same time. The judge is a log of the COMMITs that
    the programs saw. No number is in it twice, the cluster reports each lost one by itself and no other, and new documents
    go on. The faults come in a seeded order. ${faultNames.map((name) => `${name}: ${faults[name].about}.`).join(' ')}`,
  needs: ['erp-table'],
  isSeeded: true,
  names: { label: 'CLIENT', choices: clients },
  options: {
    short: { about: `each client on one engine; ${SHORT.join(' and ')}, by a moment` },
    engine: { about: 'only this engine', choices: engines },
    faults: { about: 'only these faults, in this order, with commas between them', text: 'LIST' },
    lost: { about: 'seconds by which a party goes back (default: 0, 3 or 10)', range: [0, 86_400] },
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
    const site = await Site.open(directory, signal)
    defer(() => site.close())
    const rig = site.cluster
    const erps = await openErps(settings, site, random, context)
    const judges = erps.map((erp) => new Judge(erp, rig, signal))
    for (const erp of erps) erp.start()
    await whenPosting(erps, signal)

    const checks: Check[] = []
    for (const name of planned as readonly FaultName[]) {
      const seconds = lost ?? (short ? 0 : random.pick(LOST_SECONDS))
      say(`\n${name}: ${faults[name].about} (--lost ${seconds})`)
      const parts = { rig, erps, directory, signal, random: random.fork(), lostMs: 1_000 * seconds }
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
  const { rig, erps, signal, say } = scene
  const row = (first: string, ...cells: (string | number)[]) =>
    say(`${first.padEnd(24)}${cells.map((cell) => String(cell).padStart(10)).join('')}`)
  await fault.play(scene)
  const [verdicts] = await Promise.all([
    Promise.all(judges.map((judge) => judge.judge(fault.loses))),
    whenPosting(erps, signal),
  ])
  const findings = await findingsOf(rig)
  row('', 'COMMITs', 'gone', 'reported', 'in doubt')
  const violations = judges.flatMap((judge, at) => {
    const { name, commits } = judge.erp
    const verdict = verdicts[at]!
    row(name, commits.length, verdict.gone, verdict.lost, verdict.doubts)
    return [...verdict.wrong, ...verdict.awaited, ...judge.compare(findings, verdict)].map((text) => `${name}: ${text}`)
  })
  if (violations.length === 0) await Promise.all(judges.map((judge) => judge.declare()))
  return violations
}
