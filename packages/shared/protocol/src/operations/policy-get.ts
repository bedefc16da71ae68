import { operation } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { policyFields } from './policy-shapes.ts'

/** Returns the policy for the web pages: the information that users see when they are refused a license. */
export const policyGet = operation({
  code: 221,
  name: 'policy.get',
  kind: 'read',
  role: 'monitor',
  scope: 'public',
  doc: 'The information that users see when they are refused a license.',
  fields: {},
  result: { ...policyFields, version: count },
  example: {},
  exampleResult: { helpDesk: 'IT', telephone: '+55 11 4003-0000', version: 3 },
})
