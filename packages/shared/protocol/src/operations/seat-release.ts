import { operation } from '../operation.ts'
import { boolean } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { seatFields } from './license-shapes.ts'

/** Ends a seat: a license that `seat.acquire` took for a user's name. */
export const seatRelease = operation({
  code: 108,
  name: 'seat.release',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Ends the seat that `seat.acquire` took with the same fields, in any session of this namespace and installation type.',
  fields: seatFields,
  result: { wasHeld: documented(boolean, 'False: there was no such seat, or it had ended.') },
  example: { product: 4_000, user: 'ana', group: 'sales' },
  exampleResult: { wasHeld: true },
})
