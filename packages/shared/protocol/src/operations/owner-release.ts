import { operation } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { owner } from './shapes.ts'

/** Releases everything that one owner holds or waits for. */
export const ownerRelease = operation({
  code: 19,
  name: 'owner.release',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Releases everything that the owner holds. Requests of the owner that wait are refused with `canceled`.',
  fields: { owner },
  result: { released: count },
  example: { owner: 'u1' },
  exampleResult: { released: 3 },
})
