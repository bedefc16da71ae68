import { FieldError, memberField } from '../field-error.ts'
import { PRODUCT_ID_MAX, SERIAL_MAX, TEXT_BYTES_MAX } from '../limits.ts'
import { checkPublicKey } from '../public-key.ts'
import { type Check, id, instant, integer, list, oneOf, optional, record, text } from '../shape.ts'
import { checkKeyId } from '../signed-text.ts'
import { checkNonce, checkUsage, type UsageDay } from '../validation.ts'
import { checkInstallationId, checkOneTimeCode } from './installation-id.ts'
import { COUNTER_MAX, LENT_ROWS_MAX, MEMBERS_MAX, TRUSTED_KEYS_MAX } from './limits.ts'

/** A member of the cluster, as people find it. */
export interface ActivationMember {
  readonly name: string
  readonly host: string
  readonly port: number
}

/** Units that another cluster of the customer has from this one, for some time. */
export interface LentUnits {
  readonly site: string
  readonly product: number
  readonly units: number
}

/** What every request says. */
interface Common<K extends string> {
  readonly format: 1
  readonly kind: K
  readonly installationId: string
  /** Made at the activation. It belongs to the cluster and not to a machine. */
  readonly clusterUuid: string
  /** A new random value for each request; 16 to 64 letters and digits. The answer has the same. */
  readonly nonce: string
  /** By the calendar of the cluster; nobody decides by it. */
  readonly sentAt: string
  /**
   * Ids of the vendor's keys that the cluster accepts: the service signs with one of them. A request that people
   * carry never has it.
   */
  readonly trustedKeys?: readonly string[]
}

/** Binds an installation id to the cluster's key. The same cluster may ask again: it gets the same answer. */
export interface ActivateRequest extends Common<'activate'> {
  /** Shown once on the portal, when the id was made. */
  readonly code: string
  /** Ed25519, SubjectPublicKeyInfo in base64: the line inside of a PEM file. It signs this and all later requests. */
  readonly publicKey: string
  readonly cluster: string
  readonly members: readonly ActivationMember[]
  readonly version: string
  /** The installation with a hardlock that ends with this activation: its units are never counted twice. */
  readonly replaces?: { readonly installationId: string; readonly serial: number }
}

/** Asks for the authorization of the next days. */
export interface RefreshRequest extends Common<'refresh'> {
  /** Of the installed license key. */
  readonly serial: number
  /** One more than in the last request that was answered. A repeated request has the same counter and nonce. */
  readonly counter: number
  /** SHA-256, in hexadecimal, of the nonce of the last request that was answered. */
  readonly lastNonceHash: string
  readonly cluster: string
  readonly members: readonly ActivationMember[]
  readonly version: string
  /** Whole days that the vendor does not have, if the customer allows it. */
  readonly usage?: readonly UsageDay[]
  /** What sites have from this cluster now; absent: nothing. Only for people, who look for these units. */
  readonly lent?: readonly LentUnits[]
}

/** Tells a cluster from its copy, which has the same identity. */
interface Placed {
  /** As in a refresh. */
  readonly lastNonceHash: string
}

/** Asks for an emergency key for today. The same day gives the same key. */
export interface EmergencyRequest extends Common<'emergency'>, Placed {
  readonly reason: string
}

/** Gives the id up. It is never used again, and its units are free for other installations. */
export interface ReleaseRequest extends Common<'release'>, Placed {}

/**
 * Says which license key the cluster has just installed, so that the units it gave up are free for others at once. It has no
 * place in the chain. If it is lost, the next refresh says the same.
 */
export interface ConfirmRequest extends Common<'confirm'> {
  readonly serial: number
  /** As in a refresh: that of the request which brought the key. */
  readonly lastNonceHash: string
}

export type ActivationRequest =
  ActivateRequest | RefreshRequest | EmergencyRequest | ReleaseRequest | ConfirmRequest
export type ActivationKind = ActivationRequest['kind']

const line = text({ bytesMax: TEXT_BYTES_MAX })

const uuid: Check<string> = (value, field) => {
  if (typeof value !== 'string' || !/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(value)) {
    throw new FieldError(field, value, 'a UUID in lower case')
  }
  return value
}

const nonceHash: Check<string> = (value, field) => {
  if (typeof value !== 'string' || !/^[0-9a-f]{64}$/.test(value)) {
    throw new FieldError(field, value, '64 hexadecimal digits in lower case')
  }
  return value
}

const common = <const K extends string>(kind: K) => ({
  format: oneOf([1]) as Check<1>,
  kind: oneOf([kind]) as Check<K>,
  installationId: checkInstallationId,
  clusterUuid: uuid,
  nonce: checkNonce,
  sentAt: instant,
  trustedKeys: optional(list(checkKeyId, { min: 1, max: TRUSTED_KEYS_MAX })),
})

const checkMember = record<ActivationMember>({
  name: line,
  host: line,
  port: integer({ min: 1, max: 65_535 }),
})
const checkLent = record<LentUnits>({
  site: id,
  product: integer({ min: 1, max: PRODUCT_ID_MAX }),
  units: integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
})
const sender = { cluster: line, members: list(checkMember, { max: MEMBERS_MAX }), version: line }

const checks: { readonly [K in ActivationKind]: Check<Extract<ActivationRequest, { kind: K }>> } = {
  activate: record<ActivateRequest>({
    ...common('activate'),
    ...sender,
    code: checkOneTimeCode,
    publicKey: checkPublicKey,
    replaces: optional(
      record<{ installationId: string; serial: number }>({
        installationId: id,
        serial: integer({ min: 1, max: SERIAL_MAX }),
      }),
    ),
  }),
  refresh: record<RefreshRequest>({
    ...common('refresh'),
    ...sender,
    // Without any key an activated cluster still refreshes.
    serial: integer({ min: 0, max: SERIAL_MAX }),
    counter: integer({ min: 1, max: COUNTER_MAX }),
    lastNonceHash: nonceHash,
    usage: optional(checkUsage),
    lent: optional(list(checkLent, { max: LENT_ROWS_MAX })),
  }),
  emergency: record<EmergencyRequest>({
    ...common('emergency'),
    reason: line,
    lastNonceHash: nonceHash,
  }),
  release: record<ReleaseRequest>({ ...common('release'), lastNonceHash: nonceHash }),
  confirm: record<ConfirmRequest>({
    ...common('confirm'),
    serial: integer({ min: 1, max: SERIAL_MAX }),
    lastNonceHash: nonceHash,
  }),
}

/** Shape of any request; throws a `FieldError`. */
export const checkRequest: Check<ActivationRequest> = (value, field, rules) => {
  const kind = typeof value === 'object' && value !== null && 'kind' in value ? value.kind : undefined
  if (typeof kind !== 'string' || !Object.hasOwn(checks, kind)) {
    throw new FieldError(memberField(field, 'kind'), kind, Object.keys(checks).join(', '))
  }
  return checks[kind as ActivationKind](value, field, rules)
}
