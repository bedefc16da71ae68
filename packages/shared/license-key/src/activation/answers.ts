import { FieldError, memberField } from '../field-error.ts'
import { checkKeyFile, type KeyFile } from '../key-file.ts'
import { EMERGENCY_NUMBER_MAX, TEXT_BYTES_MAX } from '../limits.ts'
import { boolean, type Check, day, instant, integer, oneOf, optional, record, text } from '../shape.ts'
import { checkNonce } from '../validation.ts'
import { checkInstallationId } from './installation-id.ts'
import { type ActivationCause, type ActivationRefusal, activationCauses } from './refusals.ts'
import type { ActivationKind } from './requests.ts'
import { checkUndistributed, type UndistributedUnits } from './undistributed.ts'

/** What the vendor signs, also for a refusal. An answer without this body says nothing about the license. */
export interface ActivationAnswer {
  readonly format: 1
  readonly kind: 'answer'
  /** The kind of the request. */
  readonly to: ActivationKind
  readonly installationId: string
  /** The nonce of the request, so that an answer cannot be used twice. */
  readonly nonce: string
  readonly answeredAt: string
  /** The new key, exactly as a key file has it. For `refresh` it may be absent: the installed key stays as it is. */
  readonly key?: KeyFile
  /** The request was refused, and the key in force was not touched. */
  readonly refusal?: ActivationRefusal
  /** The request was granted, and an administrator has something to do on the portal. */
  readonly notice?: ActivationCause
  /** Emergency keys that are left in these three months. */
  readonly emergencyLeft?: number
  /** Whether the terms that the customer has accepted require usage. Only for a request with `trustedKeys`. */
  readonly needsUsage?: boolean
  /**
   * The units of the customer's contract that are not distributed to any installation. The service sends this field
   * only to a cluster that asks for it, because a cluster refuses a field that it does not know.
   */
  readonly undistributed?: readonly UndistributedUnits[]
  /**
   * True if a refresh of the license would bring more units than the confirmed key has. The service sends this field
   * only if the cluster asks for it when it confirms a key.
   */
  readonly hasMoreUnits?: boolean
}

/**
 * The query parameter with which a cluster asks for `hasMoreUnits` when it confirms a key. A service that does not
 * know the parameter ignores it.
 */
export const MORE_UNITS_PARAMETER = 'moreUnits'

const line = text({ bytesMax: TEXT_BYTES_MAX })

const checkAnswerShape = record<ActivationAnswer>({
  format: oneOf([1]),
  kind: oneOf(['answer']),
  to: oneOf(['activate', 'refresh', 'emergency', 'release', 'confirm']),
  installationId: checkInstallationId,
  nonce: checkNonce,
  answeredAt: instant,
  key: optional(checkKeyFile),
  refusal: optional(
    record<ActivationRefusal>({
      cause: oneOf(activationCauses),
      cluster: optional(line),
      other: optional(line),
      since: optional(day),
      next: optional(day),
      reason: optional(line),
    }),
  ),
  notice: optional(oneOf(activationCauses)),
  emergencyLeft: optional(integer({ min: 0, max: EMERGENCY_NUMBER_MAX })),
  needsUsage: optional(boolean),
  undistributed: optional(checkUndistributed),
  hasMoreUnits: optional(boolean),
})

/** Shape of an answer; throws a `FieldError`. */
export const checkAnswer: Check<ActivationAnswer> = (value, field, rules) => {
  const answer = checkAnswerShape(value, field, rules)
  const { to, key, refusal } = answer
  const hasKey = key !== undefined
  const wantsKey = refusal === undefined && (to === 'activate' || to === 'emergency')
  if ((wantsKey && !hasKey) || (hasKey && (refusal !== undefined || to === 'release' || to === 'confirm'))) {
    const expected = wantsKey
      ? 'the new key'
      : 'absent: the request was refused, or is a release or a confirmation'
    throw new FieldError(memberField(field, 'key'), key, expected)
  }
  return answer
}
