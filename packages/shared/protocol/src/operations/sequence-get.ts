import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { count, name, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import {
  filledScope,
  heldFrom,
  many,
  namespaceAsked,
  scope,
  sequenceSpec,
  sessionId,
  value,
} from './shapes.ts'

const reservation = struct({
  value,
  session: sessionId,
  client: word,
  owner: word,
  expiresInMs: optional(count),
})

/** Returns one counter of a sequence, with its open reservations. */
export const sequenceGet = operation({
  code: 76,
  name: 'sequence.get',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'One counter of a sequence and its reservations.',
  fields: { namespace: namespaceAsked, name, scope },
  result: {
    name,
    scope: filledScope,
    spec: sequenceSpec,
    last: optional(value, 'Largest value that was issued or skipped so far.'),
    next: documented(value, 'Value that the next request would get; empty after an overflow.'),
    free: documented(count, 'Numbers that were given back and not issued again yet.'),
    reserved: many(reservation),
    gaps: documented(count, 'Number of gap records.'),
    left: optional(count, 'Values left before the overflow.'),
    heldFrom,
    inDoubt: byDefault(count, 0, 'Numbers in doubt: see `sequence.inDoubt`.'),
    reservedCount: optional(count, 'How many are reserved, if `reserved` is full: it has at most 1,000.'),
    committed: optional(value, 'A number after `last` that a client saw committed before a restore.'),
    closedBefore: optional(word, 'The periods that end before this year, month or day are closed.'),
  },
  example: { namespace: 'producao', name: 'nf', scope: { company: '01', branch: '0101', period: '2026' } },
  exampleResult: {
    name: 'nf',
    scope: { company: '01', branch: '0101', period: '2026' },
    spec: { kind: 'gapless', digits: 'decimal', width: 9, prefix: 'A', start: '000000001', reset: 'year' },
    last: '000000100',
    next: '000000101',
    free: 0,
    reserved: [{ value: '000000100', session: 17, client: 'appserver-1', owner: 'u1' }],
    gaps: 1,
    left: 999_999_899,
  },
})
