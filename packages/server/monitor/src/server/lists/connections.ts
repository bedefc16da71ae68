import type { Listing } from '@tranca/web/server'
import type { Grant, KeyFacts } from '../readings.ts'
import { wantedName } from '../supply.ts'

/** One holder of a license unit. The pages call it a connection. */
export interface Connection extends Grant {
  /** The name that the license key gives the module, or else the feature. */
  readonly featureName: string
}

export const connections: Listing<Connection> = {
  key: ({ grant }) => grant,
  sort: '-since',
  counted: ['status'],
  columns: {
    user: {
      of: ({ userName, user, owner }) => userName ?? (user || owner),
      also: ({ user, owner }) => `${user} ${owner}`,
    },
    status: { of: ({ status }) => status, match: 'whole' },
    company: { of: ({ company }) => company, also: ({ branch = '' }) => branch },
    group: { of: ({ group }) => group },
    module: {
      of: ({ featureName }) => featureName,
      also: ({ feature, routine = '' }) => `${feature} ${routine}`,
    },
    product: { of: ({ name }) => name, also: ({ product }) => String(product) },
    productId: { of: ({ product }) => product, match: 'whole' },
    host: { of: ({ host }) => host, also: ({ address = '' }) => address },
    client: { of: ({ client }) => client, also: ({ thread = '', session }) => `${thread} ${session}` },
    since: { of: ({ sinceMs }) => sinceMs, kind: 'time' },
    active: { of: ({ renewedMs }) => renewedMs, kind: 'time' },
    idle: { of: ({ idleLeftMs }) => idleLeftMs, kind: 'duration' },
  },
}

/** The rows that were made last. They are reused until the grants are read again. */
let last: {
  readonly grants: readonly Grant[]
  readonly features: object
  readonly rows: readonly Connection[]
} = {
  grants: [],
  features: {},
  rows: [],
}

export function connectionsOf(
  grants: readonly Grant[],
  { features, modules }: Pick<KeyFacts, 'features' | 'modules'>,
): readonly Connection[] {
  if (last.grants !== grants || last.features !== features) {
    const rows = grants.map((grant) => ({
      ...grant,
      featureName: wantedName(grant, { features, modules }),
    }))
    last = { grants, features, rows }
  }
  return last.rows
}
