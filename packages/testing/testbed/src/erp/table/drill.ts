import { defineDrill } from '../../runner.ts'
import { limits } from './limits.ts'
import { type RunResult, runDrill } from './run.ts'

export const erpTable = defineDrill({
  name: 'erp-table',
  summary: 'four clients and emergency mode on one table',
  about: `Workers in TypeScript, Python, Java and .NET post invoices into a PostgreSQL table without a unique key. The
    cluster has TLS and hardlocks. The drill kills and freezes workers after reserve, after the INSERT, during COMMIT and
    before confirm. Meanwhile it kills the leader, restarts PostgreSQL, cuts one worker off from a healthy cluster, and
    kills the whole cluster. Two more workers have emergency mode, and take a lock in each transaction. The verdict is SQL
    on the ERP's tables.`,
  needs: ['erp-table'],
  isSeeded: true,
  options: {
    short: { about: 'each fault once for each client, and each outage once' },
    kills: {
      about: 'go on until N workers are killed',
      range: [1, limits.killsMax],
      default: limits.killsDefault,
      notWith: ['short'],
    },
    unsafe: {
      about: 'show that the drill can fail: the workers in TypeScript do not use the table tranca_numbers',
    },
  },
  async run({ short, kills, unsafe }, { seed, directory, signal, say }) {
    const result = await runDrill({ kills: short ? 0 : kills, unsafe, seed, directory, signal, say })
    for (const line of linesOf(result)) say(line)
    return result.checks.map(({ promise, broken }) => ({ promise, violations: broken }))
  },
})

function linesOf({ lanes, clients, closings, missing }: RunResult): string[] {
  const row = (name: string, ...cells: (string | number)[]): string =>
    `  ${name.padEnd(12)}${cells.map((cell) => String(cell).padStart(14)).join('')}`
  const rows = lanes.map(({ client, kills, freezes }) => {
    const { invoices = 0, emergency = 0 } = clients.find((one) => one.client === client) ?? {}
    return row(client, kills, freezes, invoices, emergency)
  })
  const unused = missing?.map(({ state, count }) => `${count} ${state}`).join(', ') || 'none'
  return [
    '',
    row('client', 'kills', 'freezes', 'invoices', 'in emergency'),
    ...rows,
    `  ${closings} closings under the lock`,
    missing ? `  numbers without an invoice: ${unused}` : '  ended early: a value is there twice',
  ]
}
