import type { ResultOf } from '@tranca/client'
import type { Listing } from '@tranca/web/server'

export type SessionRow = ResultOf<'session.list'>['sessions'][number]

export const sessions: Listing<SessionRow> = {
  key: ({ session }) => session,
  sort: 'client',
  columns: {
    client: { of: ({ client }) => client, also: ({ session }) => String(session) },
    session: { of: ({ session }) => session, match: 'whole' },
    address: { of: ({ address }) => address },
    software: { of: ({ software }) => software },
    namespace: { of: ({ namespace }) => namespace },
    installation: { of: ({ installation }) => installation, match: 'whole' },
    grants: { of: ({ grants }) => grants },
    locks: { of: ({ locks }) => locks },
    codes: { of: ({ codes }) => codes },
    permits: { of: ({ permits }) => permits },
    reservations: { of: ({ reservations }) => reservations },
    waiting: { of: ({ waiting }) => waiting },
    opened: { of: ({ openedMs }) => openedMs, kind: 'time' },
  },
}
