import { limits } from '../limits.ts'
import { duty } from '../operation.ts'
import { successions } from '../operations/activation-shapes.ts'
import { keyChanges, keyStart, quantities } from '../operations/license-shapes.ts'
import { seen } from '../operations/seen.ts'
import { askedBy } from '../operations/shapes.ts'
import { count, text } from '../schema/scalars.ts'
import { byDefault } from '../schema/schema.ts'

/** The Raft log command that installs a license key whose signature the leader has verified. */
export const keyInstalled = duty({
  code: 246,
  name: 'key.installed',
  doc: 'Installs a license key whose signature the leader has verified.',
  fields: {
    body: text({ min: 1, max: limits.keyBodySizeMax }),
    // Log entries of older versions have neither `signature` nor `keyId`, so both fields have a default.
    signature: byDefault(text({ max: limits.keySignatureMax }), ''),
    keyId: byDefault(text({ max: limits.keySignatureMax }), ''),
    by: askedBy,
    successions,
    seen: seen(count, 'The `serial` that `key.show` must still have.'),
  },
  result: { ...keyChanges, quantities, ...keyStart },
  example: {
    body: '{"format":1,"kind":"license"}',
    signature: 'YvKlc3n5bGFuZQ==',
    keyId: 'b39c2c0a49bf0a4b',
  },
  exampleResult: {
    kind: 'license',
    serial: 8,
    added: [4_134],
    removed: [],
    changed: [4_000],
    reducedBelowUse: [],
    validity: 'valid',
  },
})
