import type { AnyRequest } from '@tranca/client/internal'
import type { Client, History } from '../record/history.ts'

/** One request as its caller saw it. Times come from one monotonic clock, in milliseconds. */
export interface SeenCall {
  readonly session: number
  readonly user: string
  readonly request: AnyRequest
  readonly callMs: number
  readonly returnMs: number
  /** `unknown`: it may have been done at any time after the call, or never. */
  readonly outcome: 'unknown' | 'refused' | 'done'
  /** The result of a request that was done. */
  readonly result: unknown
}

/** A session that was ended by its client or by the cluster. */
export interface Ending {
  readonly session: number
  /** After this moment, the cluster may release everything that belonged to it. */
  readonly atMs: number
}

/** The record of all clients, in the order of the calls. */
export interface Seen {
  readonly calls: readonly SeenCall[]
  readonly endings: readonly Ending[]
}

/**
 * Sessions get new numbers, one for each life of a client, because a restored cluster may use a session number again.
 */
export function seenIn({ calls, clients }: History): Seen {
  const lives = new Map<string, number>()
  const lifeOf = ({ name, session, openedMs }: Client): number => {
    const life = `${name} ${session} ${openedMs}`
    return lives.getOrInsert(life, lives.size + 1)
  }
  return {
    calls: calls.map(({ client, request, callMs, returnMs, outcome }) => ({
      session: lifeOf(client),
      user: request.owner,
      request: request as unknown as AnyRequest,
      callMs,
      returnMs,
      outcome: outcome.status === 'ok' ? 'done' : outcome.status === 'refused' ? 'refused' : 'unknown',
      result: outcome.status === 'ok' ? outcome.result : undefined,
    })),
    endings: clients.flatMap((client) => {
      const { endedMs } = client
      return endedMs === undefined ? [] : [{ session: lifeOf(client), atMs: endedMs }]
    }),
  }
}
