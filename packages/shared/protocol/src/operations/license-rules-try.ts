import { operation } from '../operation.ts'
import { list } from '../schema/containers.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { grant, rules } from './license-shapes.ts'

/** Reports which license grants would end if the given rules replaced the current license rules. It changes nothing. */
export const licenseRulesTry = operation({
  code: 205,
  name: 'license.rulesTry',
  kind: 'read',
  role: 'monitor',
  scope: 'cluster',
  doc: 'Says which grants would end at once if these rules replaced the current ones. Nothing is changed.',
  fields: { rules },
  result: {
    ended: documented(count, 'How many grants would end.'),
    grants: documented(list(grant, { max: 20 }), 'The first of them.'),
  },
  example: { rules: [{ kind: 'exclude', product: 4_001, subject: { type: 'host', value: 'integration' } }] },
  exampleResult: { ended: 1, grants: [812] },
})
