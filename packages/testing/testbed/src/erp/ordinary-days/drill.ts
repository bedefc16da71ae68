import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { Random, UsageError } from '@tranca/tool'
import { checkChoice, wrapped } from '../../drill-options.ts'
import { checkoutOf } from '../../earlier-build.ts'
import { type Check, type DrillContext, defineDrill, withCleanup } from '../../runner.ts'
import { Site } from '../careless/site.ts'
import { Calendar } from '../going-back/calendar.ts'
import { engines, serverEngines } from '../going-back/databases.ts'
import type { Setting } from '../going-back/erp.ts'
import { clients, openErps, settingsOf } from '../going-back/open-erps.ts'
import { type DayName, dayNames, days } from './days/index.ts'
import { OldPrograms } from './old-programs.ts'
import { buildReleasesFor, daysFor, playDay } from './play.ts'

const SHORT: readonly DayName[] = [
  'recreate-table',
  'replica',
  'planned-switchover',
  'first-draw',
  'rehearsal',
]
const SHORT_CLIENTS = ['typescript', 'python']
const SHORT_ENGINES = ['postgresql', 'mariadb', 'sqlite']

export const ordinaryDays = defineDrill({
  name: 'ordinary-days',
  summary: 'deploys, migrations and switchovers, on which no guard may do harm',
  about: `The seed spreads the clients over the engines, where all post invoices; Django posts on SQLite. The days come in a seeded
    order. No counter is held, no number is left out or comes twice, no healthy session ends, doctor says nothing BAD, and nobody
    has to settle anything. MySQL needs micromamba. ${dayNames.map((name) => `${name}: ${days[name].about}.`).join(' ')}`,
  needs: ['erp-table'],
  isSeeded: true,
  names: { label: 'CLIENT', choices: clients },
  options: {
    short: { about: `${SHORT_CLIENTS.join(' and ')}, without MySQL; ${SHORT.join(', ')}` },
    engines: { about: `only these of ${engines.join(', ')}, with commas between them`, text: 'LIST' },
    days: { about: 'only these days, in this order, with commas between them', text: 'LIST' },
    count: {
      about: 'how many days; 365 is a year (default: each kind once)',
      range: [1, 3_650],
      notWith: ['days'],
    },
    build: { about: 'tests this commit, or this checkout that is built', text: 'WHICH' },
    'keep-going': { about: 'after a broken day, goes on with a new installation' },
  },
  async run(
    { short, engines: engineList, days: dayList, count, build: which, 'keep-going': keepsGoing },
    context,
  ) {
    const random = new Random(context.seed)
    const settings = settingsFor(
      short && context.names.length === 0 ? SHORT_CLIENTS : context.names,
      engineList?.split(',') ?? (short ? SHORT_ENGINES : engines),
      random,
    )
    const possible = daysFor(settings)
    const planned =
      dayList?.split(',') ??
      shuffled(
        possible.filter((name) => !short || SHORT.includes(name)),
        random,
        count,
      )
    for (const name of planned) checkChoice('--days', name, possible)
    const build = which === undefined ? undefined : await checkoutOf(which)
    await buildReleasesFor(planned as DayName[])
    const plan = {
      settings,
      build,
      random,
      left: (planned as DayName[]).map((name, at) => ({ name, number: at + 1 })),
      oldPrograms: new OldPrograms(context),
    }
    const checks: Check[] = []
    do {
      const directory = join(context.directory, `from-day-${plan.left[0]!.number}`)
      mkdirSync(directory)
      checks.push(...(await withCleanup((defer) => playUntilBroken(plan, { ...context, directory, defer }))))
    } while (keepsGoing && plan.left.length > 0)
    return checks
  },
})

interface Plan {
  readonly settings: readonly Setting[]
  readonly build: string | undefined
  readonly random: Random
  readonly oldPrograms: OldPrograms
  /** A day is taken from it when it begins. */
  readonly left: { readonly name: DayName; readonly number: number }[]
}

async function playUntilBroken(
  { settings, build, random, oldPrograms, left }: Plan,
  context: DrillContext,
): Promise<Check[]> {
  const { directory, signal, say, defer } = context
  // Behind proxies, all clients would have one address.
  const site = await Site.open(directory, signal, { build, proxies: false })
  defer(() => site.close())
  const rig = site.cluster
  const erps = await openErps(settings, site, random, context)
  const company = {
    rig,
    erps,
    oldPrograms,
    random,
    directory,
    signal,
    say,
    calendar: new Calendar(directory, false),
  }
  const checks: Check[] = []
  while (left.length > 0) {
    const { name, number } = left.shift()!
    const promise = `day ${number}, ${name}`
    say(wrapped(`${promise}: ${days[name].about}`, 2))
    const violations = [...(await playDay(days[name], company)), ...rig.deaths]
    checks.push({ promise, violations })
    // The next day would be blamed for what this one has left.
    if (violations.length > 0) break
  }
  say(`${erps.reduce((sum, { commits }) => sum + commits.length, 0)} invoices of ${erps.length} ERPs`)
  return checks
}

function settingsFor(names: readonly string[], chosen: readonly string[], random: Random): Setting[] {
  for (const engine of chosen) checkChoice('--engines', engine, engines)
  const offered = serverEngines.filter((engine) => chosen.includes(engine))
  const settings = settingsOf(names, random.sample(offered, offered.length), true)
  if (chosen.includes('sqlite') && (names.length === 0 || names.includes('python')))
    settings.push({ client: 'django', engine: 'sqlite' })
  if (settings.length === 0) throw new UsageError(`CLIENT: ${names.join(', ')}, expected python for SQLite`)
  return settings
}

/** Each kind comes once before any comes again. */
function shuffled(kinds: readonly DayName[], random: Random, count = kinds.length): DayName[] {
  const rounds = Array.from({ length: Math.ceil(count / kinds.length) }, () =>
    random.sample(kinds, kinds.length),
  )
  return rounds.flat().slice(0, count)
}
