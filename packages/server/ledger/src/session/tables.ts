import { Session } from '../graph.ts'
import {
  count,
  flag,
  isRecord,
  list,
  ms,
  numbered,
  oneOf,
  optional,
  record,
  rowOf,
  type Shape,
  type TypeOf,
  text,
} from '../row-shape.ts'
import { byKey, type Table } from '../table.ts'
import { type AnswerFields, StoredAnswer } from './answer.ts'
import { keepAnswer } from './kept-answers.ts'
import { addLease } from './leases.ts'
import { OwnerLease } from './owner-lease.ts'

const sessionShape = numbered(
  rowOf({
    id: count,
    key: text,
    namespace: text,
    client: text,
    installation: oneOf('production', 'homologation', 'development'),
    ttlMs: ms,
    lockDelayMs: ms,
    codesMax: count,
    openedMs: ms,
    generation: count,
    lastId: count,
    by: optional(text),
    rights: optional(list(text)),
    credential: optional(record({ name: text, serial: text, keyId: text })),
    detached: optional(flag),
    isDiverted: optional(flag),
    livesUntilMs: optional(ms),
    keptOrder: optional(count),
    isEnding: optional(flag),
  }),
)
export type SessionRow = TypeOf<typeof sessionShape>

/** The stored table of sessions. They are restored in the order of their ids, because lists show them in that order. */
export const sessionTable: Table<'s', SessionRow> = {
  shape: sessionShape,
  order: byKey,
  rows: ({ sessions }) => [...sessions.table.values(), ...sessions.ending.values()],
  restore({ sessions }, rows) {
    for (const { value } of rows) {
      const session = new Session(value)
      session.generation = value.generation
      session.lastId = value.lastId
      session.by = value.by ?? ''
      session.rights = value.rights
      session.credential = value.credential
      session.livesUntilMs = value.livesUntilMs ?? 0
      session.keptOrder = value.keptOrder ?? 0
      session.stored = true
      sessions.add(session)
      if (value.isEnding) sessions.beginEnd(session)
    }
  },
}

const someRecord = { is: isRecord, expected: 'a record' }
const anyAnswer = rowOf({
  body: count,
  result: record({ ok: flag }),
  request: optional(text),
  atMs: optional(ms),
})
const done = rowOf({ value: someRecord })
const refused = rowOf({ cause: text, detail: someRecord })

const answerShape: Shape<AnswerFields> = (key, value) => {
  const { result } = anyAnswer(key, value)
  if (result.ok) done(key, result)
  else refused(key, result)
  return value as AnswerFields
}

/** The stored table of unacknowledged answers. Its keys are `a/<session>/<id>`. */
export const answerTable: Table<'a', AnswerFields> = {
  shape: answerShape,
  // Restore the answers oldest first, which is the order in which they expire.
  order: ({ value }) => value.atMs ?? 0,
  *rows({ sessions }) {
    for (const session of sessions.table.values()) yield* session.answers.values()
  },
  restore({ sessions }, rows) {
    for (const { key, value } of rows) {
      const at = key.indexOf('/')
      const session = sessions.get(Number(key.slice(0, at)))
      const answer = new StoredAnswer(session.id, Number(key.slice(at + 1)), value)
      answer.stored = true
      session.answers.add(answer)
      session.countAnswer(answer, 1)
      if (answer.request !== '') keepAnswer(session, answer)
    }
  },
}

const leaseShape = rowOf({ leaseMs: count, deadlineMs: ms, order: count })
type LeaseRow = TypeOf<typeof leaseShape>

/** The stored table of owner leases. Its keys are `L/<session>/<owner>`, and the owner's name may contain a slash. */
export const leaseTable: Table<'L', LeaseRow> = {
  shape: leaseShape,
  *rows({ sessions }) {
    for (const session of sessions.table.values()) yield* session.leases.values()
  },
  restore({ core, sessions }, rows) {
    for (const { key, value } of rows) {
      const at = key.indexOf('/')
      const session = sessions.get(Number(key.slice(0, at)))
      const lease = new OwnerLease(session.id, key.slice(at + 1), value)
      lease.stored = true
      addLease(core, session, lease)
    }
  },
}
