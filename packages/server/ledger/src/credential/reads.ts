import type { ResultOf } from '@tranca/protocol'
import { byCodeUnits, pageSize } from '../names.ts'
import type { Read } from '../operation.ts'
import { hasEnded } from './client.ts'

/**
 * A page of the list of clients ends once it has at least this many credentials. That keeps the response within one
 * frame, however many credentials each client name has.
 */
const CREDENTIALS_MAX = 2_000
const NAMES_MAX = 250

export const credentialList: Read<'credential.list'> = (
  { credentials },
  { after = '', limit },
  _namespace,
  wallMs,
) => {
  const names = [...credentials.table.keys()].filter((name) => name > after).sort(byCodeUnits)
  const clients: ResultOf<'credential.list'>['clients'][number][] = []
  let count = 0
  for (const name of names) {
    if (clients.length === pageSize(limit, NAMES_MAX) || count >= CREDENTIALS_MAX)
      return { ok: true, value: { clients, next: clients.at(-1)!.name } }
    const { entries, revocation } = credentials.get(name)
    count += entries.length
    clients.push({
      name,
      credentials: entries.map((entry) => {
        const { serial, keyId, role, endMs, atMs } = entry
        const state = credentials.isRefused(name, entry)
          ? 'revoked'
          : hasEnded(entry, wallMs)
            ? 'ended'
            : 'valid'
        return { serial, keyId, role, endMs, atMs, state }
      }),
      ...(revocation && {
        revocation: { atMs: revocation.atMs, by: revocation.by, reason: revocation.reason },
      }),
    })
  }
  return { ok: true, value: { clients } }
}
