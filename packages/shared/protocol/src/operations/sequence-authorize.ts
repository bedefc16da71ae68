import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list } from '../schema/containers.ts'
import { count, name } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { authorizedRange, owner, reason, scope, sequenceSpec } from './shapes.ts'

/**
 * Sets the ranges of numbers that an authority (the tax authority, for example) has authorized for a counter. The
 * counter then issues numbers only from these ranges.
 */
export const sequenceAuthorize = operation({
  code: 180,
  name: 'sequence.authorize',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'Replaces the list of authorized ranges of a counter. From then on, `sequence.reserve` issues only numbers inside a range that is valid on that day, and continues with the next range automatically. The sequence is `gapless`, has decimal digits, and is never reset. An empty list removes the restriction. If the list has only ranges of other sites, all other numbers belong to this cluster. A site gets only numbers above the last one that was issued here, and keeps them once it has taken them over.',
  fields: {
    owner,
    name,
    scope,
    ranges: documented(
      list(authorizedRange, { max: limits.rangesMax }),
      'In ascending order, without overlap.',
    ),
    reason,
    spec: optional(sequenceSpec, 'Definition for a sequence that does not exist yet.'),
  },
  result: { count: documented(count, 'How many numbers the ranges still have.') },
  example: {
    owner: 'admin',
    name: 'factura',
    scope: { company: '01', branch: '' },
    ranges: [
      {
        prefix: 'SETP',
        from: '000001',
        to: '005000',
        validFrom: '2026-01-19',
        validUntil: '2028-01-19',
        attachment: 'resolution 18764000001',
      },
    ],
    reason: 'new resolution',
  },
  exampleResult: { count: 5_000 },
})
