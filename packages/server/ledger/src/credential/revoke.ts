import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { REASON_LENGTH_MAX } from '../limits.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { endByAdministrator } from '../session/end.ts'
import type { State } from '../state.ts'
import { type ClientRow, isRefused, withEntry, withState } from './client.ts'

// The command `credential.revoke`. An administrator cannot revoke the credential with which the request is made, so one
// administrator always remains. If two administrators revoke each other, the first request ends the session of the
// second.

/**
 * The client name of the certificate that each member uses for its own commands and scheduled jobs. A member renews it
 * without asking the cluster, so this name cannot be revoked as a whole.
 */
const MEMBERS_ADMINISTRATOR = 'admin'

type Request = RequestOf<'credential.revoke'>

interface Looked extends Found {
  readonly row: ClientRow
}

export const credentialRevoke: SessionCommand<'credential.revoke', Looked> = {
  look(state, session, request) {
    const { core, credentials } = state
    const { name, reason, serial } = request
    if (reason.length > REASON_LENGTH_MAX)
      return invalid('reason', reason, expect('length', { min: 0, max: REASON_LENGTH_MAX }))
    const mistake = mistakeIn(state, request)
    if (mistake !== undefined) return mistake
    if (!credentials.hasRoomFor(name)) return refuse('credentialsExceeded', { max: core.limits.clientsMax })
    const before = credentials.get(name)
    const row =
      serial === undefined
        ? withAllRevoked(before, { atMs: core.wallMs, by: session.who, reason })
        : withOneRevoked(before, serial, core.wallMs)
    if (typeof row === 'number') return refuse('credentialsExceeded', { max: row, name })
    return usesRevokedCredential(session, request, row)
      ? refuse('notRevocable', { name, why: 'own' })
      : { ok: true, row }
  },

  take(state, session, request, { row }) {
    const { credentials, history, sessions } = state
    const { name, reason, serial = '' } = request
    credentials.set(name, row)
    credentials.version += 1
    history.write('client.revoked', { name, by: session.who, value: serial, reason })
    const ending = [...sessions.table.values()].filter((each) => usesRevokedCredential(each, request, row))
    for (const each of ending) endByAdministrator(state, each, 'revoked')
    return { ok: true, value: { sessions: ending.length } }
  },
}

function mistakeIn({ credentials, members }: State, { force, name, serial }: Request): Refusal | undefined {
  if (name === MEMBERS_ADMINISTRATOR && serial === undefined)
    return refuse('notRevocable', { name, why: 'shared' })
  if (!credentials.table.has(name) && members.list().some((member) => member.name === name))
    return refuse('notRevocable', { name, why: 'member' })
  if (force) return undefined
  if (!credentials.table.has(name)) return refuse('unknownClient', { name })
  const isKnown =
    serial === undefined || credentials.get(name).entries.some((entry) => entry.serial === serial)
  return isKnown ? undefined : refuse('unknownClient', { name, serial })
}

function withAllRevoked(row: ClientRow, about: { atMs: number; by: string; reason: string }): ClientRow {
  return {
    entries: row.entries.map((entry) => ({ ...entry, isRevoked: true })),
    revocation: { count: (row.revocation?.count ?? 0) + 1, ...about },
  }
}

function withOneRevoked(before: ClientRow, serial: string, atMs: number): ClientRow | number {
  const row = withEntry(before, { serial, keyId: '', role: '', endMs: 0, atMs })
  if (typeof row === 'number') return row
  return withState(row, row.entries.find((entry) => entry.serial === serial)!, true)
}

function usesRevokedCredential({ credential }: Session, { name, serial }: Request, row: ClientRow): boolean {
  return credential?.name === name && (serial === undefined || isRefused(row, credential))
}
