import type { SessionCommand } from '../operation.ts'
import { DONE, type Found, refuse } from '../result.ts'
import { type ClientRow, isSame, withEntry, withState } from './client.ts'

// The command `credential.record`, which stores a certificate or token as valid. It is the only way to admit a revoked
// client name again.

interface Looked extends Found {
  readonly row: ClientRow
  readonly wasRevoked: boolean
}

export const credentialRecord: SessionCommand<'credential.record', Looked> = {
  look({ core, credentials }, _session, request) {
    const { force, name, serial } = request
    const before = credentials.get(name)
    const wasRevoked = before.entries.some((entry) => entry.isRevoked && isSame(entry, request))
    if (wasRevoked && !force) return refuse('credentialRevoked', { name, serial })
    if (!credentials.hasRoomFor(name)) return refuse('credentialsExceeded', { max: core.limits.clientsMax })
    const row = withEntry(before, { ...request, atMs: core.wallMs })
    if (typeof row === 'number') return refuse('credentialsExceeded', { max: row, name })
    return { ok: true, row: withState(row, request, false), wasRevoked }
  },

  take({ credentials, history }, session, { name, serial }, { row, wasRevoked }) {
    credentials.set(name, row)
    history.write('client.recorded', {
      name,
      by: session.who,
      value: serial,
      reason: wasRevoked ? 'restored' : '',
    })
    return DONE
  },
}
