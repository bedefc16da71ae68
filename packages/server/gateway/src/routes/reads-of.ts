import { limits } from '@tranca/protocol'
// This file describes the simpler fields that some HTTP routes accept in place of an operation's own fields. The
// descriptions are used in the API documentation of these routes.

export type JsonSchema = Readonly<Record<string, unknown>>

export interface HttpFields {
  readonly fields: Readonly<Record<string, JsonSchema>>
  /** The operation's fields that the HTTP caller does not send, because the route's own `fields` replace them. */
  readonly insteadOf: readonly string[]
  readonly required?: readonly string[]
  /**
   * The defaults that the gateway fills in, by the dotted path of the field. The value undefined means that the default
   * depends on other fields.
   */
  readonly filled?: Readonly<Record<string, unknown>>
  readonly example?: object
  readonly words?: FieldRenames
}

/**
 * Pairs of a pattern for an operation's field name and the name that HTTP callers use instead. The pairs translate the
 * field names in error messages.
 */
export type FieldRenames = readonly (readonly [theirs: RegExp, written: string])[]

export const wordsOfScope: FieldRenames = [[/^scope\./, '']]

const text = (description: string): JsonSchema => ({ type: 'string', description })

export const names: JsonSchema = {
  type: 'array',
  items: { type: 'string' },
  minItems: 1,
  maxItems: limits.locksPerRequestMax,
  description: 'All of them, or none. A repeated name counts once.',
}
export const mode: JsonSchema = { enum: ['exclusive', 'shared'], default: 'exclusive' }
export const place = {
  company: text('Company; other companies do not meet the name.'),
  branch: text('Branch of the company.'),
}
/**
 * The schemas of `company` and `branch` for sequence routes, where an omitted field means the same as an empty string.
 */
export const scopeFields = {
  company: { ...place.company, default: '' },
  branch: { ...place.branch, default: '' },
}
export const period = text('Period of a sequence that begins again, for example `2026`.')

export const ofReservation: HttpFields = {
  fields: { reservation: text('The `reservation` of `POST /v1/sequences/{name}/reserve`.') },
  insteadOf: ['name', 'scope', 'value', 'id'],
  words: [[/^(?:name|scope\..*|value|id)$/, 'reservation']],
}
