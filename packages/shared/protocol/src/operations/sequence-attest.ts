import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { name, text, word } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { owner, settledScope } from './shapes.ts'

/** Creates a report for an auditor on the state of every number of one counter. */
export const sequenceAttest = operation({
  code: 184,
  name: 'sequence.attest',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Writes a report of one counter: every number up to the last is confirmed, free, reserved, in doubt or a gap. The cluster keeps the digest of the report, so that `tranca audit` of any member can confirm a copy of it later.',
  fields: { owner, name, scope: settledScope },
  result: {
    report: documented(text({ max: limits.reportSizeMax }), 'JSON. The digest is of exactly these bytes.'),
    digest: documented(word, 'SHA-256 in hexadecimal digits.'),
  },
  example: { owner: 'auditor', name: 'nf', scope: { company: '01', branch: '0101' } },
  exampleResult: { report: '{}', digest: '44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a' },
})
