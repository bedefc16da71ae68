import { Random } from '@tranca/tool'
import { checkChoice } from '../../drill-options.ts'
import { type Check, defineDrill } from '../../runner.ts'
import type { DriverName } from '../drivers/programs.ts'
import { caseNames } from './acts.ts'
import { type CaseName, engines } from './cases.ts'
import { Company } from './company.ts'
import { levels, type Setting, Site } from './site.ts'
import { Trial } from './trial.ts'

const ROUNDS = 4
/** Most of a trial is a wait for its long transaction. */
const AT_A_TIME = 6

const choices: Readonly<Record<DriverName, string>> = {
  typescript: 'pg and mysql2',
  emergency: 'the same, with emergency mode',
  python: 'SQLAlchemy, with psycopg2 and PyMySQL',
  java: 'HikariCP',
  dotnet: 'ODBC, on Mono',
  advpl: 'in the interpreter of its tests',
  psycopg2: 'Python with its pool; only the cases',
  psycopg: 'Python with psycopg 3 and its pool; only the cases',
  pyodbc: 'Python; only the cases',
  django: 'Python; only the cases',
  django6: 'Django 6 with its pool, from conda-forge; only the cases',
  sqlalchemy2: 'SQLAlchemy 2 with psycopg 3, from conda-forge; only the cases',
}
/** They have the client of `python`, so the mix and the kill would show nothing new. */
const STACKS: readonly DriverName[] = ['psycopg2', 'psycopg', 'pyodbc', 'django', 'django6', 'sqlalchemy2']

export const careless = defineDrill({
  name: 'careless',
  summary: 'the cases of all clients, and a careless application, on two databases',
  about: `Each client runs the one list of cases, on PostgreSQL and MariaDB, at each isolation level: savepoints, swallowed
    errors, late tasks, a copy, a lost COMMIT, a failover. Then a careless application with a pool of three mixes them on one
    counter. It is killed, its database is copied, and it loses the cluster. The verdict is SQL on its tables: no number
    twice, none lost, no hang, and each mistake is named.`,
  needs: ['erp-table'],
  isSeeded: true,
  names: { label: 'CLIENT', choices },
  options: {
    short: { about: 'each client with one engine and level, and each case in one of its forms' },
    cases: { about: 'only the cases, in all their forms, on each engine with one level' },
    only: { about: 'as --cases, but only these', text: 'CASE,...' },
    engine: { about: 'only this database', choices: engines },
  },
  async run(options, { names, seed, directory, signal, say, defer }) {
    const { short } = options
    const only = options.only?.split(',') as CaseName[] | undefined
    for (const name of only ?? []) checkChoice('--only', name, caseNames)
    const cases = options.cases || only !== undefined
    const random = new Random(seed)
    const settings = (Object.keys(choices) as DriverName[])
      .filter((client) => names.length === 0 || names.includes(client))
      .flatMap((client): Setting[] => {
        const all = engines
          .filter((engine) => engine === 'postgresql' || !client.startsWith('psycopg'))
          .filter((engine) => engine === (options.engine ?? engine))
          .flatMap((engine) =>
            (cases ? [random.pick(levels)] : levels).map((level) => ({ client, engine, level })),
          )
        return short ? random.sample(all, Math.min(1, all.length)) : all
      })
    const row = (first: string, ...cells: (string | number)[]): string =>
      `  ${first.padEnd(42)}${cells.map((cell) => String(cell).padStart(9)).join('')}`
    say(row('client, engine, level', 'acts', 'invoices', 'named'))
    const site = await Site.open(directory, signal)
    defer(() => site.close())
    const queue = settings.map((setting) => ({ setting, random: random.fork() }))
    const checks: Check[] = []
    const work = async (): Promise<void> => {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        const rounds = cases || STACKS.includes(next.setting.client) ? 0 : short ? 1 : ROUNDS
        const trial = new Trial(
          await Company.open(site, next.setting),
          { allForms: !short, rounds, only },
          next.random,
        )
        const { acts, invoices, named, broken } = await trial.run()
        const promise = Object.values(next.setting).join(', ')
        say(row(promise, acts, invoices, named))
        checks.push({ promise, violations: broken })
      }
    }
    const workers = short ? settings.length : AT_A_TIME
    for (const end of await Promise.allSettled(Array.from({ length: workers }, work))) {
      if (end.status === 'rejected') throw end.reason
    }
    return checks
  },
})
