import type { ExtraRoute } from '@tranca/gateway'
import { expect } from '@tranca/messages'
import { wrongField } from './list-route.ts'
import { type Connection, connectionsOf } from './lists/connections.ts'
import type { Readings } from './readings.ts'

/** The connections that end when the unit of one grant is released, including its own. */
export interface Sharers {
  /** The first few of these connections. */
  readonly shown: readonly Connection[]
  /** The field `seen` of `license.forceRelease`. */
  readonly seen: { readonly grants: number; readonly latest: number }
}

const SHOWN_MAX = 20

/** `GET /v1/monitor/sharers?grant=812` */
export function sharersRoute(readings: Readings): ExtraRoute {
  return {
    method: 'GET',
    path: '/v1/monitor/sharers',
    scope: 'namespace',
    answer: async (visit, { admin }) => {
      const asked = visit.query.get('grant') ?? ''
      if (!/^[1-9]\d{0,14}$/.test(asked)) throw wrongField('grant', asked, expect('positive'))
      const id = Number(asked)
      const [grants, key] = await Promise.all([readings.grants.get(admin), readings.key.get(admin)])
      const all = connectionsOf(grants.value, key.value)
      const own = all.find(({ grant }) => grant === id)
      const sharers = all.filter(
        (one) =>
          one === own ||
          (one.unit > 0 &&
            one.unit === own?.unit &&
            one.product === own.product &&
            one.installation === own.installation),
      )
      const latest = sharers.reduce((most, { grant }) => Math.max(most, grant), id)
      const seen = { grants: Math.max(1, sharers.length), latest }
      visit.send(200, { shown: sharers.slice(0, SHOWN_MAX), seen } satisfies Sharers)
    },
  }
}
