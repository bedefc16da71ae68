import type { Listing } from '@tranca/web/server'
import type { Grant } from '../readings.ts'

/** What database servers hold: leases that they hand out, and licenses by the cores of a machine. */
export interface DatabaseGrant extends Grant {
  readonly kind: 'lease' | 'cores'
}

export const database: Listing<DatabaseGrant> = {
  key: ({ grant }) => grant,
  sort: 'host',
  counted: ['kind'],
  columns: {
    host: { of: ({ host }) => host, also: ({ address = '' }) => address },
    kind: { of: ({ kind }) => kind, match: 'whole' },
    product: { of: ({ name }) => name, also: ({ product }) => String(product) },
    units: { of: ({ units }) => units },
    taken: { of: ({ taken }) => taken },
    owner: { of: ({ owner }) => owner, also: ({ client }) => client },
    since: { of: ({ sinceMs }) => sinceMs, kind: 'time' },
  },
}
