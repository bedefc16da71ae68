import { operation } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { policyFields } from './policy-shapes.ts'

/** Replaces the policy for the web pages: the information that users see when they are refused a license. */
export const policySet = operation({
  code: 220,
  name: 'policy.set',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'Replaces the information that users see when they are refused a license.',
  fields: { ...policyFields, version: documented(count, 'One more than the version that is replaced.') },
  result: { version: count },
  example: { holders: 'count', helpDesk: 'IT', telephone: '+55 11 4003-0000', version: 3 },
  exampleResult: { version: 3 },
})
