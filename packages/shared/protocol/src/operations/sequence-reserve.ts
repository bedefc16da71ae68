import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { boolean, count, integer, name, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { databaseId, numberRow } from './database-shapes.ts'
import { doubts, omitted, owner, scope, sequenceSpec, value } from './shapes.ts'

const confirm = list(struct({ value, id: documented(count, 'Id of the reservation.') }), {
  max: limits.confirmationsMax,
})

/** Reserves a number of a gapless sequence. */
export const sequenceReserve = operation({
  code: 66,
  name: 'sequence.reserve',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Reserves the smallest number that was given back. If there is none, it reserves the next number.',
  fields: {
    owner,
    name,
    scope,
    ttlMs: optional(
      integer(0, limits.reservationTtlMaxMs),
      'Life of the reservation; absent = the value in the definition of the sequence.',
    ),
    spec: optional(sequenceSpec, 'Definition for a sequence that does not exist yet.'),
    seedIfAbsent: optional(
      value,
      'Largest value in use. A new counter starts after it, unless the scope names no period and the value is known from an earlier one. Zero means the start of the sequence. A counter that began without a seed refuses one above its last number.',
    ),
    database: optional(
      databaseId,
      'Id of the database whose transaction records the number. If the reservation ends unsettled, the number goes into doubt and does not return by itself. Not for chained sequences.',
    ),
    confirm: optional(
      confirm,
      'Earlier numbers of the same counter that were used. If the reservation is granted, they are confirmed in the same step. Not for chained sequences.',
    ),
    count: optional(
      integer(1, limits.numbersPerRequestMax),
      'Reserves up to this many numbers, each with a reservation of its own. Absent = 1.',
    ),
    others: optional(
      list(struct({ owner, confirm: optional(confirm, 'As `confirm` of the request.') }), {
        max: limits.numbersPerRequestMax - 1,
      }),
      'Further draws with the same terms. Each reserves one number for its own owner, in this order, as if it had been sent alone. Send a draw again by itself if `more` has no number for it. Ignored with `count`.',
    ),
    omitted,
    doubts,
  },
  result: {
    value,
    prefix: word,
    period: word,
    expiresInMs: optional(count),
    reissued: boolean,
    id: documented(count, 'Id of the reservation: see `sequence.confirm`.'),
    previous: optional(
      word,
      'Only of a chained sequence: the hash of the last confirmed document; empty for the first one.',
    ),
    row: numberRow,
    confirmed: optional(
      count,
      'Only with `confirm`: how many of its numbers were open, and are confirmed now. If it is smaller or absent, send `sequence.confirm` for each.',
    ),
    more: optional(
      list(
        struct({
          value,
          prefix: word,
          reissued: boolean,
          id: documented(count, 'Id of the reservation.'),
          confirmed: optional(count, 'As `confirmed`, for the `confirm` of this draw.'),
        }),
        { max: limits.numbersPerRequestMax },
      ),
      'Only with `count` or `others`: the numbers after the first one. The list ends early if the next number would be refused.',
    ),
  },
  example: {
    owner: 'u1',
    name: 'nf',
    scope: { company: '01', branch: '0101' },
    spec: { kind: 'gapless', digits: 'soma1', width: 6, start: '000001' },
    seedIfAbsent: '000099',
  },
  exampleResult: { value: '000100', prefix: 'A', period: '2026', reissued: false, id: 5_012 },
})
