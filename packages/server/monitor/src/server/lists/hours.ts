import type { Listing } from '@tranca/web/server'
import type { UseHistory } from '../history.ts'

export interface HourOfUse {
  readonly atMs: number
  /** The product, or empty for all products. */
  readonly product: string
  readonly units: number
  readonly connections: number
  readonly users: number | undefined
  readonly refused: number
}

export const hours: Listing<HourOfUse> = {
  key: ({ atMs }) => atMs,
  sort: '-at',
  columns: {
    at: { of: ({ atMs }) => atMs, kind: 'time' },
    product: { of: ({ product }) => product, match: 'whole' },
    units: { of: ({ units }) => units },
    connections: { of: ({ connections }) => connections },
    users: { of: ({ users }) => users },
    refused: { of: ({ refused }) => refused },
  },
}

export function hoursOf(history: UseHistory, product: string): readonly HourOfUse[] {
  return history.hours.map((atMs, at) => ({
    atMs,
    product,
    units: history.units[at]!,
    connections: history.connections[at]!,
    users: history.users?.[at],
    refused: history.refused[at]!,
  }))
}
