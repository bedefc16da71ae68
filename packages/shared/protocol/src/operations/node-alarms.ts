import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, map } from '../schema/containers.ts'
import { boolean, count, text, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { many, memberId } from './shapes.ts'

const failure = map({
  kind: documented(word, '`target`, `watcher` or `settings`.'),
  address: documented(word, 'Names the target, without its secret.'),
  reason: text({ max: limits.reasonSizeMax }),
})

/**
 * The fields in which one member's `tranca alarm` job (which sends alerts) reports its state for the diagnostic command
 * `tranca doctor`.
 */
export const alarmJobFields = {
  member: memberId,
  targets: documented(count, 'How many targets its settings have.'),
  digest: optional(word, 'The same at members that have the same targets and watcher.'),
  failures: documented(list(failure, { max: 32 }), 'The targets whose last delivery has failed.'),
}

export const alarmReceivers = documented(list(word, { max: 32 }), 'Names the targets, without their secrets.')

export const alarmAgeMs = documented(count, 'Time since this node heard from that job.')

const memory = documented(
  text({ max: limits.alarmMemorySizeMax }),
  'What the job has sent. Nodes do not read it.',
)

/**
 * Exchanges reports between the members' `tranca alarm` jobs (which send alerts). The nodes keep the reports only in
 * memory, so the jobs need no leader, no majority and no disk.
 */
export const nodeAlarms = operation({
  code: 196,
  name: 'node.alarms',
  kind: 'local',
  role: 'admin',
  scope: 'cluster',
  doc: 'Leaves the report of one `tranca alarm` at this node, and returns the last report of each member.',
  fields: {
    report: optional(
      map({ ...alarmJobFields, memory, receivers: optional(alarmReceivers) }),
      'Absent: only read.',
    ),
    wantsTurn: byDefault(boolean, false, 'The job wants to send. A report without this ends its turn.'),
  },
  result: {
    reports: many(map({ member: memberId, ageMs: alarmAgeMs, memory })),
    turn: optional(memberId, 'The member whose job may send now.'),
  },
  example: { report: { member: 1, targets: 2, failures: [], memory: '{}' }, wantsTurn: true },
  exampleResult: { reports: [{ member: 1, ageMs: 0, memory: '{}' }], turn: 1 },
})
