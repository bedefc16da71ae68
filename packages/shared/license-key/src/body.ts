import { checkEmergency, type EmergencyKey } from './emergency.ts'
import { FieldError, memberField } from './field-error.ts'
import { checkLicense, type LicenseKey } from './license.ts'
import { type Refusal, refuse, refuseFor } from './refusal.ts'
import type { Check } from './shape.ts'

export type KeyBody = LicenseKey | EmergencyKey

/** Shape and rules of every kind of body that a key file may contain; throws a `FieldError`. */
export const checkBody: Check<KeyBody> = (value, field, rules) => {
  const kind = typeof value === 'object' && value !== null && 'kind' in value ? value.kind : undefined
  switch (kind) {
    case 'license':
      return checkLicense(value, field, rules)
    case 'emergency':
      return checkEmergency(value, field, rules)
    default:
      throw new FieldError(memberField(field, 'kind'), kind, '"license" or "emergency"')
  }
}

export type ReadBody = { readonly ok: true; readonly body: KeyBody } | Refusal<'damaged'>

/**
 * Reads the text of a body that a member has accepted with `parseKeyFile` and `verifyKey`, perhaps a member of another
 * version. Members of two versions must read the same in one log, and a key stays installed when a version changes a
 * limit. So only types are checked, and unknown fields are left out. Never throws.
 */
export function readAcceptedBody(text: string): ReadBody {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    return refuse('damaged', 'body', text, 'JSON')
  }
  try {
    return { ok: true, body: checkBody(value, '', 'types') }
  } catch (error) {
    return refuseFor('damaged', error)
  }
}
