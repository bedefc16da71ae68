import { operation } from '../operation.ts'
import { count, integer, oneOf, text, word } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'

/**
 * Adds a line to the cluster's history (audit trail) about an event outside the ledger, such as a sign-in at the HTTP
 * gateway.
 */
export const historyNote = operation({
  code: 193,
  name: 'history.note',
  kind: 'local',
  role: 'admin',
  scope: 'cluster',
  doc: 'Adds a line to the history about something that a gateway or the command line has seen or done. The answer comes when the line is stored; for a refusal, which may only be counted, at once.',
  fields: {
    kind: oneOf(
      'signIn.accepted',
      'signIn.refused',
      'signIn.ended',
      'connection.refused',
      'user.passwordChanged',
      'member.invited',
      'authority.begun',
      'authority.finished',
      'recoveryFile.written',
      'drill.began',
      'drill.ended',
    ),
    name: byDefault(word, ''),
    value: byDefault(word, ''),
    reason: byDefault(word, ''),
    who: byDefault(word, '', 'With `from`: the name that the gateway has verified, if any.'),
    from: byDefault(
      documented(
        text({ max: 64, plain: true }),
        "The IP address of a gateway's caller. Empty: this client did it.",
      ),
      '',
    ),
    count: byDefault(integer(1, 1_000_000_000), 1, 'How often it happened.'),
    ageMs: byDefault(count, 0, 'Time since it first happened.'),
  },
  result: {},
  example: { kind: 'signIn.accepted', name: 'ana', value: 'admin', who: 'ana', from: '10.0.0.9' },
  exampleResult: {},
})
