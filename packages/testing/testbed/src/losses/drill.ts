import { fileURLToPath } from 'node:url'
import { UsageError } from '@tranca/tool'
import { limits } from '../limits.ts'
import { defineDrill } from '../runner.ts'
import { disturbances, runLosses } from './run.ts'

const PATIENCE_MS = 20_000

/** The driver of the TypeScript client. */
export const ownDriver = fileURLToPath(new URL('../test/driver.js', import.meta.resolve('@tranca/client')))

export const losses = defineDrill({
  name: 'losses',
  summary: 'things are taken away from their holders, who must be told',
  about: `Workers hold locks, permits, codes, licenses and numbers on three members. The drill takes them away: by force,
    idle time, a rule, expiry, and the end of the owner or the session. Meanwhile connections break and leaders change.
    Each holder must be told of each loss, and of nothing else.`,
  needs: [],
  isSeeded: true,
  options: {
    rounds: { about: 'number of rounds', range: [1, limits.trialsMax], default: 100 },
    short: { about: 'one round for each disturbance', notWith: ['rounds'] },
    client: { about: 'a driver of the client kit (default: the TypeScript client)', text: 'CMD' },
    http: { about: 'the driver gets two gateways' },
  },
  async run({ rounds, short, client, http }, { directory, seed, signal, say }) {
    if (http && client === undefined) throw new UsageError('--http: only with --client')
    const violations = await runLosses({
      ...{ directory, seed, http, signal },
      rounds: short ? disturbances.length : rounds,
      driver: client ?? `'${process.execPath}' '${ownDriver}'`,
      patienceMs: PATIENCE_MS,
      onRound: ({ number, disturbance, lost, kept }) => {
        say(`round ${String(number).padStart(3)}  ${disturbance.padEnd(18)}  ${lost} lost, ${kept} kept`)
      },
    })
    return [{ promise: 'every holder was told of its loss', violations }]
  },
})
