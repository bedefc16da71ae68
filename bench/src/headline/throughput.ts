import { median } from '@tranca/testbed/median'
import type { RivalName } from '@tranca/testbed/peers/peer'
import { startTarget } from '../measure/cluster.ts'
import { comparePeers } from '../peers/compare.ts'
import type { PeerRowResult, SideRound } from '../peers/result.ts'
import { peerRows } from '../peers/rows.ts'
import { type Figure, medianWithSpread, type Part } from './figure.ts'

const ROWS = ['lock/64', 'lock/256', 'document/64', 'document-20ms/64']

const perSecond = (rounds: readonly SideRound[]): number[] => rounds.map((round) => round.perSecond)

function figureOf(peer: RivalName, { title, work, clients, ours, theirs }: PeerRowResult): Figure {
  const name = peer !== 'postgres' ? peer : work === 'lock' ? 'lock table' : 'counter row'
  return {
    title: `${title}, ${clients}`,
    unit: 'a second',
    ...medianWithSpread(perSecond(ours)),
    beside: { name, value: median(perSecond(theirs)) },
  }
}

export const throughput: Part = {
  title: 'Work, and the number of clients',
  async measure(options) {
    const target = await startTarget({ home: options.home, isLicensed: false, signal: options.signal })
    const failures: string[] = []
    try {
      const peers = await comparePeers({
        ...options,
        target,
        names: ['etcd', 'bare', 'postgres'],
        rows: peerRows.filter(({ id }) => ROWS.includes(id)),
        seconds: 1,
        warmSeconds: 0.25,
        loadProcesses: 2,
        onFailure: (id, _title, reason) => failures.push(`${id}: ${reason}`),
      })
      if (failures.length > 0) throw new Error(failures.join('; '))
      return ROWS.flatMap((id) =>
        peers.flatMap(({ name, rows }) =>
          rows.filter((row) => row.id === id).map((row) => figureOf(name, row)),
        ),
      )
    } finally {
      await target.close()
    }
  },
}
