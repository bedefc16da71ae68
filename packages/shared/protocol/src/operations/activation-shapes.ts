import { limits } from '../limits.ts'
import { list, struct } from '../schema/containers.ts'
import { boolean, count, text, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { keyChanges, quantities } from './license-shapes.ts'

export const installationId = documented(
  text({ min: 1, max: limits.installationIdMax }),
  'The id of the installation, `TR-...`.',
)

/** The maximum number of public keys that a vendor has at one time. */
const VENDOR_KEYS_MAX = 8
/**
 * The maximum number of successions (signed replacements of the vendor's signing key) in one list. A license key file
 * has the same limit.
 */
const SUCCESSIONS_MAX = 16
const signatureText = text({ max: limits.keySignatureMax })

/** The URL and public keys of the vendor's license service, as the vendor's portal shows them. */
export const vendorService = struct({
  url: documented(text({ min: 1, max: 512 }), '`https:`, or `http:` to a loopback address.'),
  publicKeys: documented(
    list(word, { max: VENDOR_KEYS_MAX }),
    'Public keys of the vendor: each is the line inside of a PEM file.',
  ),
})

/**
 * The result fields of the operations that get a license key from the vendor's service: what the service answered, and
 * what the new key changes.
 */
export const serviceAnswer = {
  installed: documented(boolean, 'False for a dry run, and if the installed key stays as it is.'),
  ...keyChanges,
  file: optional(text({ max: limits.keyFileSizeMax }), 'The whole text of the new key file.'),
  notice: optional(
    word,
    'What an administrator has to do at the portal, by the names of the refusals: `eulaPending`.',
  ),
  nextMs: optional(count, 'Time of the next refresh.'),
  emergencyLeft: optional(count, 'Emergency keys that are left in these three months.'),
  quantities,
}

export const exampleServiceAnswer = {
  installed: true,
  kind: 'license',
  serial: 9,
  added: [],
  removed: [],
  changed: [4_000],
  reducedBelowUse: [],
  validity: 'valid',
} as const

/**
 * The field with the replacements of the vendor's signing key that the leader has verified. The cluster stores them.
 */
export const successions = optional(
  list(
    struct({
      predecessor: word,
      successor: word,
      signature: signatureText,
      countersignature: signatureText,
    }),
    {
      max: SUCCESSIONS_MAX,
    },
  ),
  'Changes of the vendor key that the cluster follows from now on.',
)
