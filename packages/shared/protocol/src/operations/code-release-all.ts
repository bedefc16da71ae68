import { operation } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { owner } from './shapes.ts'

/** Releases all record codes (keys of new ERP records) that an owner has reserved. */
export const codeReleaseAll = operation({
  code: 38,
  name: 'code.releaseAll',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Gives all record codes of the owner back.',
  fields: { owner },
  result: { released: count },
  example: { owner: 'u1' },
  exampleResult: { released: 4 },
})
