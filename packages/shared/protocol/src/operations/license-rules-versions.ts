import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { rules } from './license-shapes.ts'
import { wallMs } from './shapes.ts'

const version = struct({
  version: count,
  atMs: wallMs,
  by: documented(word, 'The certificate or token that asked for it, the client, and its address.'),
  count: documented(count, 'How many rules it has.'),
  usageDays: documented(count, 'Days for which usage and denials were kept.'),
  rules: optional(rules, 'Only if one version was asked for.'),
})

/** Lists the latest versions of the license rules, each with its author and time. */
export const licenseRulesVersions = operation({
  code: 206,
  name: 'license.rulesVersions',
  kind: 'read',
  role: 'monitor',
  scope: 'cluster',
  doc: 'The last versions of the rules, the latest first: who made them, and when. To go back to one, give its rules to `license.rules`. 50 versions are kept, with 20,000 rules together; the latest one always stays.',
  fields: { version: optional(count, 'Only this version, with its rules. No version: it is not kept.') },
  result: { versions: list(version, { max: limits.ruleVersionsMax }) },
  example: { version: 3 },
  exampleResult: {
    versions: [
      {
        version: 3,
        atMs: 1_795_262_400_000,
        by: 'ana, tranca@ws-13, 10.0.0.9:51324',
        count: 1,
        usageDays: 30,
        rules: [{ kind: 'max', product: 4_001, subject: { type: 'host', value: 'integration' }, amount: 10 }],
      },
    ],
  },
})
