import { serial } from '../duties/hardlock-shapes.ts'
import { operation } from '../operation.ts'
import { boolean } from '../schema/scalars.ts'
import { byDefault } from '../schema/schema.ts'

/** Revokes a lost or stolen hardlock (USB or TPM key), without the need for a new license key. */
export const hardlockStrike = operation({
  code: 208,
  name: 'hardlock.strike',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Strikes a lost or stolen hardlock: from now on no member can prove itself with it, whatever license key is installed. The leader refuses if no member could prove a hardlock afterwards (`noneCouldLead`).',
  fields: {
    serial,
    undo: byDefault(
      boolean,
      false,
      'The device is found again: it counts again if the license key lists it.',
    ),
    force: byDefault(boolean, false, 'Strikes it even if no member can prove a hardlock afterwards.'),
  },
  result: {},
  example: { serial: '12345678' },
  exampleResult: {},
})
