import type { Listing } from '@tranca/web/server'
import type { UseHistory } from '../history.ts'

interface HourOfUse {
  readonly atMs: number
  readonly units: number
  readonly connections: number
  readonly users: number
  readonly refused: number
}

export const hours: Listing<HourOfUse> = {
  key: ({ atMs }) => atMs,
  sort: '-at',
  columns: {
    at: { of: ({ atMs }) => atMs, kind: 'time' },
    units: { of: ({ units }) => units },
    connections: { of: ({ connections }) => connections },
    users: { of: ({ users }) => users },
    refused: { of: ({ refused }) => refused },
  },
}

export function hoursOf(history: UseHistory): readonly HourOfUse[] {
  return history.hours.map((atMs, at) => ({
    atMs,
    units: history.units[at]!,
    connections: history.connections[at]!,
    users: history.users[at]!,
    refused: history.refused[at]!,
  }))
}
