import { badField, HttpError } from '@tranca/http'
import type { FieldError } from '@tranca/license-key/shape'
import type { RefusalType } from './api/index.ts'

/** HTTP status by cause; every other refusal is 409. */
const statuses: Partial<Readonly<Record<RefusalType, number>>> = {
  unauthenticated: 401,
  codeNeeded: 401,
  wrongCode: 401,
  denied: 403,
  secondFactorMissing: 403,
  noContract: 403,
  eulaPending: 403,
  unknown: 404,
  emergencyExceeded: 429,
  tooManyAttempts: 429,
  signingUnavailable: 503,
}

/** A refusal as the pages get it: see `RefusalType`. */
export function refusal(
  type: Exclude<RefusalType, 'invalid' | 'internal'>,
  message: string,
  detail: Readonly<Record<string, unknown>> = {},
): HttpError {
  return new HttpError(statuses[type] ?? 409, type, message, detail)
}

/** A field of the question that breaks a rule. */
export { badField as invalid }

/** Returns the refusal for a `FieldError`, whose value is already written as JSON. */
export function invalidField({ field: path, value, expected }: FieldError): HttpError {
  const field = path || '(body)'
  return new HttpError(400, 'invalid', `${field} is ${value}, expected ${expected}`, {
    field,
    value,
    expected,
  })
}

export function unknown(what: string, value: string): HttpError {
  const detail = { field: what, value, expected: `a known ${what}` }
  return refusal('unknown', `there is no ${what} '${value}'`, detail)
}
