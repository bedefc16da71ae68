import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, name, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { after, cursor, limit, many, namespaceAsked, prefix, reconciliationFields, wallMs } from './shapes.ts'

const reconciliation = struct({
  name,
  ...reconciliationFields,
  client: word,
  wallMs,
  hasMoved: documented(boolean, 'New numbers were issued since.'),
})

/**
 * Lists the latest results of the comparisons of sequences with the application's documents, as `sequence.reconciled`
 * recorded them.
 */
export const sequenceReconciliations = operation({
  code: 197,
  name: 'sequence.reconciliations',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'The last result of `sequence.reconciled` for each sequence, company and branch, in the order of their names.',
  fields: { namespace: namespaceAsked, prefix, after, limit },
  result: { reconciliations: many(reconciliation), next: optional(cursor) },
  example: { namespace: 'producao' },
  exampleResult: {
    reconciliations: [
      {
        name: 'nf',
        company: '01',
        branch: '0101',
        documents: 4_711,
        differences: 0,
        inFlight: 2,
        client: 'tranca@erp-1',
        wallMs: 1_795_262_400_000,
        hasMoved: true,
      },
    ],
  },
})
