import { count, name, text } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'

export const clientName = documented(name, 'The name in the certificate, or that of the token.')

export const credentialSerial = documented(
  text({ min: 1, max: 64, plain: true }),
  'Serial number of a certificate, in lower-case hex without leading zeros. For a token: `token:` and the first 16 hex digits of its SHA-256.',
)

/** The fields that describe one certificate or token of a client. */
export const credentialFields = {
  serial: credentialSerial,
  keyId: byDefault(
    text({ max: 64, plain: true }),
    '',
    "The first 32 hex digits of the SHA-256 of the certificate's public key. A renewal keeps it.",
  ),
  role: byDefault(text({ max: 16, plain: true }), '', 'Empty: not known yet.'),
  endMs: byDefault(count, 0, 'When the certificate ends; 0: never, or not known.'),
}

export const credentialExample = {
  serial: '4be1a07c93d25f68b0c47e1a5d3f9026',
  keyId: '5f1c0ade'.repeat(4),
  role: 'client',
  endMs: 1_858_334_400_000,
}
