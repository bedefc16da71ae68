import { duty } from '../operation.ts'
import { askedBy } from '../operations/shapes.ts'
import { boolean } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { serial } from './hardlock-shapes.ts'

/**
 * The Raft log command that records that an administrator has declared a hardlock (USB or TPM key) lost, or found
 * again. A lost hardlock is not accepted.
 */
export const hardlockStruck = duty({
  code: 237,
  name: 'hardlock.struck',
  doc: 'A device counts no more, whatever the license key lists; or it counts again.',
  fields: { serial, isStruck: documented(boolean, 'False: it counts again.'), by: askedBy },
  result: {},
  example: { serial: '12345678', isStruck: true, by: 'ana' },
  exampleResult: {},
})
