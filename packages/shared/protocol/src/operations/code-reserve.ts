import { operation } from '../operation.ts'
import { always, name } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { owner } from './shapes.ts'

/** Reserves a record code (the key of a new ERP record) for an owner, like the ERP's function `MayIUseCode`. */
export const codeReserve = operation({
  code: 36,
  name: 'code.reserve',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Reserves a record code for the owner. To reserve it again is not an error.',
  fields: { owner, code: documented(name, 'The record code.') },
  result: { reserved: always },
  example: { owner: 'u1', code: 'SC5000123' },
  exampleResult: { reserved: true },
})
