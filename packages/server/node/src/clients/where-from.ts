import type { Result } from '@tranca/ledger'
import type { ReadRequest, ResultOf } from '@tranca/protocol'

/** The details of the current connection between a session's client and this node. */
export interface Whereabouts {
  readonly address: string
  /** The name and version of the client library. */
  readonly software: string
}

interface Row {
  readonly session: number
}

/**
 * Adds each client's network address to the results that list sessions or license grants, and the library version to
 * sessions. The ledger has no data about connections.
 */
export function withWhereabouts(
  request: ReadRequest,
  result: Result,
  find: (session: number) => Whereabouts | undefined,
): Result {
  if (!result.ok) return result
  const add = <R extends Row>(row: R, withSoftware: boolean): R => {
    const found = find(row.session)
    if (found === undefined) return row
    const { address, software } = found
    return { ...row, address, ...(withSoftware && software !== '' && { software }) }
  }
  switch (request.op) {
    case 'session.get':
      return { ok: true, value: add(result.value as ResultOf<'session.get'>, true) }
    case 'session.list': {
      const { sessions, ...rest } = result.value as ResultOf<'session.list'>
      return { ok: true, value: { ...rest, sessions: sessions.map((row) => add(row, true)) } }
    }
    case 'license.grants': {
      const { grants, ...rest } = result.value as ResultOf<'license.grants'>
      return { ok: true, value: { ...rest, grants: grants.map((row) => add(row, false)) } }
    }
    default:
      return result
  }
}
