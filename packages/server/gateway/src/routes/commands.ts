import type { NameScope } from '@tranca/client'
import { scopedName } from '@tranca/client/internal'
import { badField } from '@tranca/http'
import { expect } from '@tranca/messages'
import { type OperationName, operations } from '@tranca/protocol'
import {
  type FieldRenames,
  type HttpFields,
  mode,
  names,
  ofReservation,
  period,
  place,
  scopeFields,
  wordsOfScope,
} from './reads-of.ts'
import { readReservation } from './reservation.ts'

type Values = Readonly<Record<string, unknown>>

// The `shape` functions, which convert HTTP fields into an operation's fields, run for each request. For speed, they
// add fields by assigning to the object from a `...rest` destructuring. Building `{ ...rest, more }` instead takes ten
// times as long in V8.

/**
 * The HTTP route of a command that runs in a session. `{name}` in the path supplies the field `name`, the body has the
 * other fields, and the owner comes from the header `Tranca-Owner`.
 */
export interface CommandRoute {
  readonly method: 'POST' | 'PUT' | 'DELETE'
  readonly path: string
  readonly op: OperationName
  /** Converts the fields of the HTTP request into the fields of the protocol's operation. */
  readonly shape?: (given: Values) => Values
  /**
   * Describes the HTTP fields that `shape` accepts. The description is used for the API documentation, for validation
   * and in error messages.
   */
  readonly reads?: HttpFields
}

export function namesOf(given: Values): string[] {
  if (!Array.isArray(given.names)) throw badField('names', given.names, expect('arrayOfNames'))
  return given.names.map((name, at) => {
    if (typeof name !== 'string') throw badField(`names[${at}]`, name, expect('text'))
    return scopedName(name, given as NameScope)
  })
}

/**
 * Moves the top-level fields `company`, `branch` and `period` of a request body into the operation's `scope`, so that
 * HTTP callers need not nest them. Also fills in the defaults of `spec`.
 */
function scoped({
  company = '',
  branch = '',
  period,
  spec,
  reuse,
  ...fields
}: Record<string, unknown>): Values {
  if (reuse !== undefined && typeof reuse !== 'boolean')
    throw badField('reuse', reuse, expect('either', { one: 'true', other: 'false' }))
  fields.scope = period === undefined ? { company, branch } : { company, branch, period }
  if (spec !== undefined) fields.spec = withSpecDefaults(spec)
  return fields
}

/**
 * The fields of a sequence's `spec` that `withSpecDefaults` fills in, for the API documentation. The value undefined means that
 * the default depends on other fields.
 */
const filled = { 'spec.digits': 'decimal', 'spec.start': undefined }

/**
 * Fills in the defaults of a sequence's `spec`: decimal digits and a start at 1, as on the command line. So only `kind`
 * and `width` are required.
 */
function withSpecDefaults(spec: unknown): unknown {
  if (typeof spec !== 'object' || spec === null || Array.isArray(spec)) return spec
  const { width, digits, start: given } = spec as Values
  if (digits !== undefined && given !== undefined) return spec
  // Compute the default start only for a valid width, so that the error for an invalid width names the field `width`
  // and not `start`.
  const start = typeof width === 'number' && width >= 1 && width <= 20 && '1'.padStart(width, '0')
  return { digits: 'decimal', ...(start && { start }), ...spec }
}

const reuse = {
  type: 'boolean',
  description:
    'True: the number is issued again if its session or its time ends. Only for a program that itself checks whether a document has a number.',
} as const

const reserved = ({ reservation, ...rest }: Values): Values => ({
  ...rest,
  ...readReservation(String(reservation)),
})

const wordsOfLocks: FieldRenames = [
  [/^locks\[(\d+)\]\.name$/, 'names[$1]'],
  [/^locks$/, 'names'],
]

export const commandRoutes: readonly CommandRoute[] = [
  {
    method: 'POST',
    path: '/v1/locks',
    op: 'lock.acquire',
    reads: {
      fields: { names, mode, ...place },
      insteadOf: ['locks'],
      required: ['names'],
      example: { names: ['SA1/000001'], waitMs: 5_000 },
      words: wordsOfLocks,
    },
    shape: (given) => {
      const { names, mode = 'exclusive', company, branch, ...fields }: Record<string, unknown> = given
      fields.locks = namesOf(given).map((name) => ({ name, mode }))
      return fields
    },
  },
  {
    method: 'POST',
    path: '/v1/locks/release',
    op: 'lock.release',
    reads: { fields: place, insteadOf: [], example: { names: ['SA1/000001'] } },
    shape: (given) => {
      const { company, branch, ...fields }: Record<string, unknown> = given
      fields.names = namesOf(given)
      return fields
    },
  },
  { method: 'POST', path: '/v1/user-leases/acquire', op: 'lock.leaseAcquire' },
  { method: 'POST', path: '/v1/user-leases/take-over', op: 'lock.leaseTakeOver' },
  { method: 'POST', path: '/v1/user-leases/release', op: 'lock.leaseRelease' },
  { method: 'PUT', path: '/v1/codes/{code}', op: 'code.reserve' },
  { method: 'DELETE', path: '/v1/codes/{code}', op: 'code.release' },
  { method: 'DELETE', path: '/v1/codes', op: 'code.releaseAll' },
  { method: 'POST', path: '/v1/semaphores/{name}/acquire', op: 'semaphore.acquire' },
  { method: 'POST', path: '/v1/semaphores/{name}/release', op: 'semaphore.release' },
  ...(
    [
      ['reserve', 'sequence.reserve', { company: '01', branch: '0101' }],
      ['next', 'sequence.next', { company: '01', branch: '0101' }],
      ['ensure', 'sequence.ensureAtLeast', { value: '000999', reason: 'numbers of the system before' }],
      ['gap', 'sequence.gap', { from: '000017', to: '000018', reason: 'a form was torn' }],
    ] as const
  ).map(([verb, op, example]) => ({
    method: 'POST' as const,
    path: `/v1/sequences/{name}/${verb}`,
    op,
    shape: scoped,
    reads: {
      fields: { ...scopeFields, period, ...(verb === 'reserve' && { reuse }) },
      insteadOf: ['scope'],
      filled,
      example,
      words: wordsOfScope,
    },
  })),
  ...(
    [
      ['confirm', 'sequence.confirm'],
      ['rollback', 'sequence.rollback'],
      ['depart', 'sequence.depart'],
      ['link', 'sequence.link'],
    ] as const
  ).map(([verb, op]) => ({
    method: 'PUT' as const,
    path: `/v1/reservations/{reservation}/${verb}`,
    op,
    shape: reserved,
    reads: ofReservation,
  })),
  { method: 'POST', path: '/v1/licenses/checkout', op: 'license.checkout' },
  { method: 'POST', path: '/v1/licenses/checkin', op: 'license.checkin' },
  { method: 'POST', path: '/v1/licenses/renew', op: 'license.renew' },
  { method: 'POST', path: '/v1/seats/acquire', op: 'seat.acquire' },
  { method: 'POST', path: '/v1/seats/release', op: 'seat.release' },
  { method: 'PUT', path: '/v1/metrics/{product}', op: 'license.metric' },
  { method: 'POST', path: '/v1/bundles', op: 'bundle' },
  { method: 'DELETE', path: '/v1/owners/{owner}', op: 'owner.release' },
]

/** The commands that get no generic route `/v1/ops/NAME`, because sessions are managed through their own routes. */
const commandsWithoutRoute: ReadonlySet<OperationName> = new Set([
  'session.open',
  'session.resume',
  'session.begin',
  'session.call',
  'session.close',
  'session.renew',
  // HTTP callers do not have the internal request ids that this command needs. They cancel a wait with
  // `DELETE /v1/requests/{request}`.
  'request.cancel',
])

/** The generic routes that offer each command under its name in the protocol, such as `POST /v1/ops/license.rules`. */
export const namedCommands: readonly CommandRoute[] = Object.values(operations)
  .filter(({ kind, name }) => kind === 'command' && !commandsWithoutRoute.has(name))
  .map(({ name }) => ({ method: 'POST', path: `/v1/ops/${name}`, op: name }))
