import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { count, text } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import { validity } from './license-shapes.ts'
import { wallMs } from './shapes.ts'

/** Returns the installed license key. */
export const keyShow = operation({
  code: 161,
  name: 'key.show',
  kind: 'read',
  role: 'monitor',
  scope: 'public',
  doc: 'The installed license key.',
  fields: {},
  result: {
    body: documented(
      text({ max: limits.keyFileSizeMax }),
      'Canonical JSON of the body of the key; empty if there is no key.',
    ),
    serial: count,
    installedMs: wallMs,
    validity,
    signature: byDefault(text({ max: limits.keySignatureMax }), '', 'Signature of the vendor over the body.'),
    keyId: byDefault(text({ max: limits.keySignatureMax }), '', 'Id of the vendor key that signed.'),
  },
  example: {},
  exampleResult: {
    body: '',
    serial: 0,
    installedMs: 0,
    validity: {
      state: 'unlicensed',
      reason: '',
      endMs: 0,
      calendarMs: 1_795_262_400_000,
      validatedMs: 0,
      serial: 0,
      customer: '',
      installationId: '',
      validFrom: '',
      validUntil: '',
      emergencies: [],
    },
    signature: '',
    keyId: '',
  },
})
