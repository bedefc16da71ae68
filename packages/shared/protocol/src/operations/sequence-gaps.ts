import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, name, oneOf, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import {
  after,
  cursor,
  filingState,
  filledScope,
  limit,
  many,
  namespaceAsked,
  scope,
  sessionId,
  value,
  wallMs,
} from './shapes.ts'

const withheld = optional(
  oneOf('held', 'document', 'unknown', 'exempt'),
  'Why the numbers must not be declared now. `held`: their counter is held. `document`: the last comparison found a document with one of them. `unknown`: a jump or a restore has skipped them, and documents may have them. `exempt`: the sequence needs no declarations.',
)

const gap = struct({
  name,
  scope: filledScope,
  from: value,
  to: value,
  count,
  kind: documented(
    oneOf('jump', 'declared', 'lost', 'expired', 'unauthorized'),
    '`jump`: skipped and never issued. `declared`: removed permanently. `lost`: perhaps issued before a restore that lost the record. `expired`: the rest of an authorized range whose last day is over. `unauthorized`: between two authorized ranges.',
  ),
  reason: documented(word, 'A text that somebody gave, or a code of Tranca such as `settledByComparison`.'),
  session: sessionId,
  client: word,
  owner: word,
  wallMs: documented(wallMs, 'The time from which its declaration is due: when its numbers were left out.'),
  id: documented(count, 'Of this record, for `sequence.file`.'),
  filing: optional(
    struct({ state: filingState, protocol: word, code: word, client: word, owner: word, wallMs }),
    'Absent: nobody has begun to declare it.',
  ),
  wasConfirmed: optional(
    boolean,
    'The numbers were issued for documents that are lost: see `sequence.declareLost`.',
  ),
  recordedMs: optional(wallMs, 'When the record was made, if that was after `wallMs`.'),
  withheld,
})

const stranded = struct({
  scope: filledScope,
  from: value,
  to: value,
  count,
  cause: documented(
    oneOf('periodEnded', 'rangeEnded', 'idle'),
    'Their period or authorized range is over, or nobody has drawn from the counter for a week.',
  ),
  wallMs: documented(wallMs, 'The time from which their declaration is due.'),
  withheld,
})

/** Lists the gaps of a sequence: the ranges of numbers that will never be issued, each with its author and reason. */
export const sequenceGaps = operation({
  code: 78,
  name: 'sequence.gaps',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'The gap records of a sequence. Each record has a range of numbers that will never be issued, its author and the reason.',
  fields: {
    namespace: namespaceAsked,
    name,
    scope: optional(scope, 'Absent: all counters of the sequence.'),
    after,
    limit,
  },
  result: {
    gaps: many(gap),
    next: optional(cursor),
    stranded: optional(
      many(stranded),
      'From the last page of records on: at most `limit` runs of free numbers below a used one, which no document will get. `sequence.gap` makes records of them.',
    ),
  },
  example: { namespace: 'producao', name: 'nf' },
  exampleResult: {
    gaps: [
      {
        name: 'nf',
        scope: { company: '01', branch: '0101', period: '2026' },
        from: '000101',
        to: '000103',
        count: 3,
        kind: 'declared',
        reason: 'printer failure, numbers not used',
        session: 17,
        client: 'appserver-1',
        owner: 'fiscal',
        wallMs: 1_795_262_400_000,
        id: 5_012,
      },
    ],
  },
})
