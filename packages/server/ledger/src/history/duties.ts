import type { Duty } from '../operation.ts'
import { DONE } from '../result.ts'

export const historyWritten: Duty<'history.written'> = ({ history }, { kind, ...note }) => {
  history.write(kind, note)
  return DONE
}

export const historyNoted: Duty<'history.noted'> = ({ history }, request) => {
  history.note(request)
  return DONE
}

export const historySent: Duty<'history.sent'> = ({ history }, request) => {
  history.sent(request)
  return DONE
}

export const incidentChanged: Duty<'incident.changed'> = ({ incidents }, request) => {
  incidents.change(request)
  return DONE
}

/**
 * Stores the identity behind a session (credential, client and address) for the audit trail, and the namespaces that
 * the session may use. Does nothing if the session has ended meanwhile.
 */
export const sessionNamed: Duty<'session.named'> = ({ core, sessions }, { session: id, by, namespaces }) => {
  const session = sessions.table.get(id)
  if (session === undefined || (session.by === by && session.rights === namespaces)) return DONE
  session.by = by
  session.rights = namespaces
  core.rows.mark(session)
  return DONE
}
