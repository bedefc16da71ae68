import { activationTable } from './activation/tables.ts'
import { codeTable } from './code/tables.ts'
import { credentialTable } from './credential/tables.ts'
import { claimedTable, confirmedTable, databaseTable } from './database/tables.ts'
import { hardlockTable } from './hardlock/tables.ts'
import { historyTable, incidentTable, trailTable } from './history/tables.ts'
import { jobTable } from './job/tables.ts'
import {
  borrowTable,
  coolDownTable,
  dayTable,
  delegatedTable,
  denialTable,
  grantTable,
  keyTable,
  poolTable,
  ruleTable,
  ruleVersionTable,
  seatTable,
  siteTable,
  usageTable,
  validityTable,
} from './license/tables.ts'
import { lockTable } from './lock/tables.ts'
import { memberTable } from './member/tables.ts'
import { closureTable } from './removal/tables.ts'
import { count, flag, list, ms, optional, record, rowOf, type TypeOf, text } from './row-shape.ts'
import type { Prefix, Row } from './rows.ts'
import { semaphoreTable } from './semaphore/tables.ts'
import { emergencyTable } from './sequence/emergency-table.ts'
import {
  attestedTable,
  authorizationTable,
  counterTable,
  doubtTable,
  freeTable,
  gapTable,
  reconciliationTable,
  reservationTable,
  sequenceTable,
  settlementTable,
  suspectTable,
} from './sequence/tables.ts'
import { answerTable, leaseTable, sessionTable } from './session/tables.ts'
import type { State } from './state.ts'
import type { Table } from './table.ts'
import { policyTable, userTable } from './user/tables.ts'
import { waiterTable } from './wait/tables.ts'

const serviceShape = record({
  interruptions: list(record({ stopMs: count, startMs: count, isSurvived: optional(flag) })),
  cutOff: optional(record({ fromMs: ms, toMs: optional(ms) })),
  copies: list(record({ startMs: count, index: count })),
})

const coreShape = rowOf({
  timeMs: ms,
  wallMs: ms,
  index: count,
  term: count,
  revision: count,
  token: count,
  order: count,
  session: count,
  memberId: count,
  /** The most recently removed members, each with the time of its removal. */
  removed: list(record({ id: count, wallMs: ms })),
  incarnation: text,
  /** The feature level of the cluster. */
  level: count,
  /**
   * The description of the log entries that a restore, or a start from old data, may have lost. Absent if neither has
   * happened.
   */
  loss: optional(
    record({
      index: count,
      wallMs: ms,
      sinceMs: optional(ms),
      by: text,
      accepted: list(text),
      setBack: optional(record({ proof: text, witness: text })),
      isAccepted: optional(flag),
      refused: optional(list(record({ sequenceKey: text, scopeKey: text }))),
      floors: optional(list(record({ sequenceKey: text, scopeKey: text, value: text }))),
    }),
  ),
  /**
   * The data that distinguishes this cluster's log from that of a copy. Absent until a leader has proposed
   * `marks.begun`.
   */
  lineage: optional(
    record({
      key: text,
      terms: list(record({ term: count, nonce: text, after: count })),
      service: serviceShape,
    }),
  ),
  setBack: optional(record({ second: count, members: list(record({ id: count, start: count })) })),
  budget: optional(record({ heapBytes: count, bytes: count })),
  memoryLimits: optional(
    list(record({ kind: text, bytes: count, roomBytes: count, namespace: optional(text) })),
  ),
})
type CoreRow = TypeOf<typeof coreShape>

/** The table for the ledger's shared state (`Core`). It has exactly one row. */
const coreTable: Table<'x', CoreRow> = {
  shape: coreShape,
  rows: ({ core }) => [core],
  restore({ core }, rows) {
    for (const { value: row } of rows) {
      core.timeMs = row.timeMs
      core.wallMs = row.wallMs
      core.index = row.index
      core.term = row.term
      core.revision = row.revision
      core.token = row.token
      core.order = row.order
      core.session = row.session
      core.memberId = row.memberId
      core.removed = row.removed
      core.incarnation = row.incarnation
      core.level = row.level
      core.loss = row.loss
      core.lineage = row.lineage
      core.setBack = row.setBack
      core.namespaces.budget = row.budget
      core.namespaces.limits = row.memoryLimits ?? []
      core.stored = true
    }
  },
}

/**
 * All stored tables, in the order in which they are restored. The rows of a table may depend on the tables listed
 * before it.
 */
export const tables: { readonly [P in Prefix]: Table<P, unknown> } = {
  x: coreTable,
  n: memberTable,
  j: historyTable,
  J: trailTable,
  O: incidentTable,
  U: userTable,
  K: credentialTable,
  P: policyTable,
  s: sessionTable,
  a: answerTable,
  q: sequenceTable,
  c: counterTable,
  f: freeTable,
  g: gapTable,
  l: lockTable,
  m: semaphoreTable,
  k: codeTable,
  r: reservationTable,
  D: doubtTable,
  T: suspectTable,
  z: settlementTable,
  R: authorizationTable,
  Q: attestedTable,
  C: reconciliationTable,
  B: databaseTable,
  W: confirmedTable,
  M: claimedTable,
  E: emergencyTable,
  X: closureTable,
  y: hardlockTable,
  I: activationTable,
  i: keyTable,
  v: validityTable,
  u: ruleTable,
  V: ruleVersionTable,
  p: poolTable,
  G: delegatedTable,
  S: siteTable,
  t: seatTable,
  o: coolDownTable,
  b: borrowTable,
  h: usageTable,
  N: dayTable,
  e: denialTable,
  d: grantTable,
  w: waiterTable,
  L: leaseTable,
  Y: jobTable,
}

/** Yields every stored object of the ledger as one row, in no meaningful order. */
export function* rowsOf(state: State): Generator<Row> {
  for (const table of Object.values(tables)) yield* table.rows(state)
}
