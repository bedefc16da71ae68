import { operation } from '../operation.ts'
import { list, map } from '../schema/containers.ts'
import { boolean, float, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { sentenceFields } from '../schema/sentence.ts'
import { findingDetail } from './history-shapes.ts'
import { serviceReport } from './service-shapes.ts'

const finding = map({
  code: word,
  severity: word,
  needsPerson: boolean,
  detail: optional(findingDetail, 'As in `history.list`. Absent: it may name other tenants.'),
})

const problem = map({
  severity: documented(word, '`bad`: it is among the reasons. `warn`: it is among the warnings.'),
  ...sentenceFields,
})

const report = map({
  ok: documented(boolean, 'The node can do its work now.'),
  leader: documented(boolean, 'The node leads and has committed an entry of its term.'),
  reasons: documented(list(word, { max: 64 }), 'Reasons why the node is not ok, in words.'),
  warnings: documented(
    byDefault(list(word, { max: 64 }), []),
    'Problems that somebody should look at, for example an old backup. The node can still do its work.',
  ),
  commitLatencyMs: optional(float, 'How long the last commits took.'),
  problems: optional(
    list(problem, { max: 128 }),
    'The reasons and warnings as data, for programs. Absent: the node is of a release that sends only words.',
  ),
  service: serviceReport,
  findings: optional(
    map({
      worst: optional(
        finding,
        'The worst finding of `tranca doctor` that the caller may see. Absent: none needs work.',
      ),
      counter: optional(finding, 'The worst bad finding about one counter, such as lost numbers.'),
    }),
    'From the last evaluation. Absent at a follower, and just after an election.',
  ),
})

/** Reports whether the node can really do its work, which an open port alone does not show. */
export const health = operation({
  code: 113,
  name: 'health',
  kind: 'local',
  role: 'monitor',
  scope: 'public',
  doc: 'Says whether this node can do its work now.',
  fields: {},
  result: { health: report },
  example: {},
  exampleResult: { health: { ok: true, leader: true, reasons: [], commitLatencyMs: 0.75 } },
})
