import { drillMover, type Mover, type Row } from '@tranca/testbed/address/address'
import { faults } from '@tranca/testbed/address/faults'
import type { Client } from '@tranca/testbed/address/watcher'
import { median } from '@tranca/testbed/median'
import { powerOff, pullCable } from '@tranca/testbed/scenarios/lose-machine'
import { type Figure, medianWithSpread, type Part, type PartOptions } from './figure.ts'
import { etcdSilence, otherClients, silences, strike } from './silences.ts'

const TRIALS = { shipped: 4, address: 3 } as const

const addressRows: Readonly<Partial<Record<Client, string>>> = {
  standing: 'only the virtual address',
  python: 'the same in Python',
  fresh: 'the same, new connections',
}

export const lostMachine: Part = {
  title: "Time without an answer after the loss of the leader's machine",
  async measure(options) {
    const power = await strike(options, powerOff, 'TypeScript', { trials: TRIALS.shipped })
    const cable = await strike(options, pullCable, 'TypeScript', { trials: TRIALS.shipped })
    const others = await otherClients(options, pullCable)
    const beside = await etcdSilence(options, ['power-off', 'pull-cable'])
    const figure = (title: string, values: readonly number[]): Figure => ({
      title,
      unit: 'ms',
      ...medianWithSpread(values),
      beside,
    })
    const ours = await atAddress(options, 'tranca')
    const theirs = await atAddress(options, 'keepalived')
    if (ours.some(({ twoOwnersMs }) => twoOwnersMs > 0))
      throw new Error('two machines had the virtual address')
    const silencesOf = (rows: readonly Row[], client: string): number[] =>
      rows.map(({ silentMs }) => silentMs[client as Client]!)
    return [
      figure('no power', silences(power)),
      figure('a pulled cable', silences(cable)),
      ...others.map(([name, values]) => figure(name, values)),
      ...Object.entries(addressRows).map(([client, title]) => ({
        ...figure(title, silencesOf(ours, client)),
        beside: { name: 'keepalived', value: median(silencesOf(theirs, client)) },
      })),
    ]
  },
}

async function atAddress({ home, signal, onEvent }: PartOptions, mover: Mover): Promise<Row[]> {
  const rows: Row[] = []
  const wanted = faults.filter(({ name }) => name === 'cable')
  await drillMover(
    mover,
    { wanted, trials: TRIALS.address, home, signal, family: 4, isConfined: true },
    (row) => rows.push(row),
  )
  onEvent(
    `  only the address, ${mover}, ms: ${rows.map(({ silentMs }) => Math.round(silentMs.standing)).join(' ')}`,
  )
  return rows
}
