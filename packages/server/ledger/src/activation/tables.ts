import { count, list, ms, oneOf, optional, record, rowOf, text } from '../row-shape.ts'
import type { Table } from '../table.ts'
import type { ActivationRow } from './activation.ts'

const asking = { nonce: text, wallMs: ms }

export const activationTable: Table<'I', ActivationRow> = {
  shape: rowOf({
    clusterUuid: text,
    seed: text,
    binding: optional(
      record({
        installationId: text,
        activatedMs: ms,
        counter: count,
        lastNonce: text,
        end: optional(oneOf('released', 'copied')),
      }),
    ),
    begun: optional(record({ ...asking, installationId: text })),
    asked: optional(record(asking)),
    service: optional(record({ url: text, publicKeys: list(text) })),
  }),
  rows: ({ activation }) => (activation.identity === undefined ? [] : [activation]),
  restore({ activation }, rows) {
    for (const { value } of rows) activation.restore(value)
  },
}
