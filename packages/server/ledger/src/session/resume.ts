import { expect } from '@tranca/messages'
import type { OpeningCommand } from '../operation.ts'
import { noteResumedSession } from '../recovery/interruptions.ts'
import { invalid, refuse } from '../result.ts'
import { hexOf, openedAnswer } from './open.ts'

// `session.resume` continues a session on a new connection, because a broken connection does not end a session
// (invariant O5). It raises the session's generation, so commands from the old connection are refused, and any expiry
// proposed earlier is ignored. Waiting requests keep waiting. The client sends its outstanding requests again, and gets
// the stored answers.

export const sessionResume: OpeningCommand<'session.resume'> = ({ sessions }, operation) => {
  const { core } = sessions
  const { outstanding } = operation
  const session = sessions.table.get(operation.session)
  if (session === undefined) return refuse('sessionUnknown', { session: operation.session })
  const isKey = operation.key instanceof Uint8Array && hexOf(operation.key) === session.key
  if (!isKey || session.detached) return refuse('badKey')
  if (outstanding.length > core.limits.answersPerSessionMax) {
    return invalid(
      'outstanding',
      outstanding.length,
      expect('idsMax', { max: core.limits.answersPerSessionMax }),
    )
  }
  session.generation += 1
  core.rows.mark(session)
  const wanted = new Set(outstanding)
  for (const answer of session.answers.values()) {
    if (!wanted.has(answer.id)) sessions.forget(session, answer.id)
  }
  noteResumedSession(core, session)
  core.emit('session.resumed', session.namespace, session.client, session.id, '')
  return openedAnswer(session)
}
