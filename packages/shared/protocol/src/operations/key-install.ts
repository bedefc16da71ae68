import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, text } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { keyChanges, keyStart, quantities } from './license-shapes.ts'
import { previewFields } from './preview-shapes.ts'
import { seen } from './seen.ts'
import { many, memberId } from './shapes.ts'

/** Installs a license key. A dry run only reports what the key would change. */
export const keyInstall = operation({
  code: 160,
  name: 'key.install',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Verifies a key file and installs it. The leader verifies it with the key of the vendor, which its configuration names. The answer says what has changed or would change.',
  fields: {
    file: documented(text({ min: 1, max: limits.keyFileSizeMax }), 'The whole text of the key file.'),
    dryRun: byDefault(boolean, false, 'Only reports what would change.'),
    force: byDefault(
      boolean,
      false,
      'Installs the key even if it asks for a hardlock that no member has (`noneCouldLead`).',
    ),
    seen: seen(count, 'The `serial` that `key.show` must still have.'),
  },
  result: {
    installed: documented(boolean, 'False for a dry run.'),
    ...keyChanges,
    provers: optional(
      many(memberId),
      'Members that have a hardlock of this key now. Absent: the key asks for none, or allows soft hardlocks.',
    ),
    quantities,
    preview: optional(struct(previewFields), 'Of a dry run: as the answer of `license.preview`.'),
    ...keyStart,
  },
  example: { file: '{ "body": {}, "signature": "", "keyId": "" }', dryRun: true },
  exampleResult: {
    installed: false,
    kind: 'license',
    serial: 8,
    added: [4_134],
    removed: [],
    changed: [4_000],
    reducedBelowUse: [{ product: 4_000, installation: 'production', used: 31, total: 30 }],
    validity: 'valid',
    provers: [1, 2],
  },
})
