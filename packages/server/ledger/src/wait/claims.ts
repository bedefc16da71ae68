import type { CommandRequest } from '@tranca/protocol'
import type { About } from '../contract.ts'
import {
  count,
  type Field,
  flag,
  isRecord,
  list,
  ms,
  oneOf,
  optional,
  record,
  type TypeOf,
  text,
  tuple,
} from '../row-shape.ts'

// This file has the stored form of what a waiting request asks for.

/**
 * The validator for the descriptive fields of a license check-out, which are only shown to people. It accepts any
 * object.
 */
export const about: Field<About> = record({}) as Field<About>

const license = record({
  user: text,
  group: text,
  company: text,
  host: text,
  feature: text,
  product: count,
  units: count,
  mode: oneOf('use', 'query'),
  lingerMs: optional(ms),
  idleMs: optional(ms),
  module: optional(count),
  about: optional(about),
  isRequest: optional(flag),
  hostAddress: optional(text),
})
/**
 * The stored form of a waiting license check-out, without the fields that every waiting request's row has, such as
 * owner and wait time.
 */
export type LicenseClaim = TypeOf<typeof license>

const claims = {
  license,
  /** The complete command of a request that waits for a background job to finish. */
  command: record({ op: text }) as Field<CommandRequest>,
  /** The locks that the request waits for, each as [name, exclusive]. */
  locks: list(tuple(text, flag)),
  /** The semaphores that the request waits for, each as [name, permits]. */
  semaphores: list(tuple(text, count)),
}
type Claims = { readonly [K in keyof typeof claims]: TypeOf<(typeof claims)[K]> }

/**
 * The stored form of what a request waits for. It has exactly one of the fields `license`, `command`, `locks` and
 * `semaphores`.
 */
export type ClaimsRow = { readonly [K in keyof Claims]: Pick<Claims, K> }[keyof Claims]

export const oneClaim: Field<ClaimsRow> = {
  is: (value): value is ClaimsRow => {
    if (!isRecord(value)) return false
    const kind = (['license', 'command', 'locks', 'semaphores'] as const).find((each) => each in value)
    return kind !== undefined && claims[kind].is(value[kind])
  },
  expected: 'what is waited for: license, command, locks or semaphores',
}
