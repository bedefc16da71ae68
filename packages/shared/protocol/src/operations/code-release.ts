import { operation } from '../operation.ts'
import { boolean, name } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { owner } from './shapes.ts'

/** Releases one record code (the key of a new ERP record) that an owner has reserved. */
export const codeRelease = operation({
  code: 37,
  name: 'code.release',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Gives a record code back. If the owner does not have the code, the answer is false. This is not an error.',
  fields: { owner, code: documented(name, 'The record code.') },
  result: { released: boolean },
  example: { owner: 'u1', code: 'SC5000123' },
  exampleResult: { released: true },
})
