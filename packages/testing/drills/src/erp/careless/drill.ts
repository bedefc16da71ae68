import { Random } from '@tranca/tool'
import { type Check, defineDrill } from '../../runner.ts'
import { clients, engines, levels, type Setting, Site } from './site.ts'
import { Trial } from './trial.ts'

const ROUNDS = 4
/** Most of a trial is a wait for its long transaction. */
const AT_A_TIME = 6

export const careless = defineDrill({
  name: 'careless',
  summary: 'a careless application, on two databases at each isolation level',
  about: `A careless application posts invoices with each client, on PostgreSQL and MariaDB, at each isolation level. It has
    a pool of three, long transactions, swallowed errors, deadlocks, nested transactions and draws without one. It is
    killed, its database is copied, and it loses the cluster. The verdict is SQL on its tables: no number twice, none lost,
    no hang, and each mistake is named.`,
  needs: ['erp-table'],
  isSeeded: true,
  names: { label: 'CLIENT', choices: Object.fromEntries(clients.map((client) => [client, ''])) },
  options: { short: { about: 'each client with one engine and level, and each mistake twice' } },
  async run({ short }, { names, seed, directory, signal, say, defer }) {
    const random = new Random(seed)
    const settings = clients
      .filter((client) => names.length === 0 || names.includes(client))
      .flatMap((client): Setting[] => {
        const all = engines.flatMap((engine) => levels.map((level) => ({ client, engine, level })))
        return short ? [random.pick(all)] : all
      })
    const row = (first: string, ...cells: (string | number)[]): string =>
      `  ${first.padEnd(40)}${cells.map((cell) => String(cell).padStart(9)).join('')}`
    say(row('client, engine, level', 'acts', 'invoices', 'named'))
    const site = await Site.open(directory, signal)
    defer(() => site.close())
    const queue = settings.map((setting) => ({ setting, random: random.fork() }))
    const checks: Check[] = []
    const work = async (): Promise<void> => {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        const trial = new Trial(site, next.setting, await site.serverOf(next.setting), next.random)
        const { acts, invoices, named, broken } = await trial.run(short ? 1 : ROUNDS)
        const promise = Object.values(next.setting).join(', ')
        say(row(promise, acts, invoices, named))
        checks.push({ promise, violations: broken })
      }
    }
    for (const end of await Promise.allSettled(Array.from({ length: AT_A_TIME }, work))) {
      if (end.status === 'rejected') throw end.reason
    }
    return checks
  },
})
