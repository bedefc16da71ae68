// The names of the options that each call takes. A misspelled option must be an error, because the call would otherwise
// use the default: another counter, or a wait without end. The type checker keeps each list complete.

import type { AdminOptions } from './admin/admin.ts'
import type { WatchOptions } from './admin/watch.ts'
import type { BundlePart } from './bundle.ts'
import type { ConnectorOptions } from './connector.ts'
import type { DrawOptions } from './database/named-sequence.ts'
import type { NumbersOptions } from './database/numbers.ts'
import type { EmergencyOptions } from './emergency/emergency.ts'
import type { EmergencyDatabaseOptions } from './emergency/emergency-database.ts'
import type { EmptyNamespaceOptions } from './empty-namespace.ts'
import { InvalidRequestError } from './errors.ts'
import type { BorrowOptions } from './licenses/borrow.ts'
import type { LicenseAbout, LicenseFor, LicenseOptions } from './licenses/license.ts'
import type { SeatOptions } from './licenses/seat.ts'
import { defaultLimits } from './limits.ts'
import type { BlockOptions, LockOptions, WithLockOptions } from './locks/lock.ts'
import type { AcquireLeaseOptions, LockLeaseOptions } from './locks/lock-lease.ts'
import type { NameScope } from './locks/scoped-name.ts'
import type { AcquireOptions } from './locks/semaphore.ts'
import type { Reservation, Sequence, SequenceSpec, SequenceTerms } from './numbers/sequence.ts'
import type { ConnectOptions, SessionOptions } from './options.ts'
import type { Owner } from './owner.ts'
import type { CallOptions } from './session/caller.ts'
import type { TlsOptions } from './transport/tls-transport.ts'

/** Maps the name of each option to 1, or to further names if the option's value is itself an object of options. */
interface Names {
  readonly [name: string]: 1 | Names
}

type NamesOf<Options> = Record<keyof NonNullable<Options>, 1 | Names>
type PartOf<Op> = NamesOf<Extract<BundlePart, { op: Op }>>

export const CALL: NamesOf<CallOptions> = { signal: 1, deadlineMs: 1 }
export const WAIT: NamesOf<AcquireOptions & AcquireLeaseOptions> = { waitMs: 1, ...CALL }
export const SCOPE: NamesOf<NameScope> = { company: 1, branch: 1 }

const SPEC: NamesOf<SequenceSpec> = {
  kind: 1,
  digits: 1,
  width: 1,
  prefix: 1,
  start: 1,
  reset: 1,
  utcOffsetMinutes: 1,
  reservationTtlMs: 1,
  warnBelow: 1,
  hasPeriodPrefix: 1,
  hasScopePrefix: 1,
  lacksOffset: 1,
}
export const SEQUENCE: NamesOf<SequenceTerms> = {
  ...SCOPE,
  period: 1,
  spec: SPEC,
  seedIfAbsent: 1,
  hasDocument: 1,
}
export const DRAW: NamesOf<DrawOptions> = { ...SEQUENCE, ...CALL }
export const CHAIN: NamesOf<Parameters<Owner['chain']>[1]> = {
  ...SEQUENCE,
  waitMs: 1,
  signal: 1,
  within: 1,
  hashOf: 1,
}
export const RESERVE: NamesOf<Parameters<Sequence['reserve']>[0]> = {
  ttlMs: 1,
  reuse: 1,
  ...CALL,
  database: 1,
}
export const ROLLBACK: NamesOf<Parameters<Reservation['rollback']>[0]> = {
  evidence: 1,
  cause: 1,
  database: 1,
  ...CALL,
}
export const NUMBERS: NamesOf<Pick<NumbersOptions, 'onError'>> = { onError: 1 }

const ANY_LOCK = { ...WAIT, ...SCOPE, mode: 1, priority: 1, within: 1 } as const
export const LOCK: NamesOf<LockOptions> = { ...ANY_LOCK, reentrant: 1 }
export const BLOCK: NamesOf<BlockOptions> = { ...LOCK, guardsRows: 1 }
export const WITH_LOCK: NamesOf<WithLockOptions> = { ...ANY_LOCK, guardsRows: 1, user: 1 }
export const LOCK_LEASE: NamesOf<LockLeaseOptions> = { key: 1 }
export const SEMAPHORE: NamesOf<Parameters<Owner['semaphore']>[1]> = { total: 1 }

const CONSUMER: NamesOf<LicenseFor> = { user: 1, group: 1, company: 1, host: 1 }
const ABOUT: NamesOf<LicenseAbout> = { userName: 1, routine: 1, branch: 1, thread: 1, counted: 1 }
const CHECKOUT = { ...CONSUMER, units: 1, mode: 1, lingerMs: 1, idleMs: 1 } as const
export const SEAT: NamesOf<SeatOptions> = { ...CONSUMER, about: ABOUT }
export const LICENSE: NamesOf<LicenseOptions> = {
  ...CHECKOUT,
  ...WAIT,
  priority: 1,
  about: ABOUT,
  isRequest: 1,
  hostAddress: 1,
}
export const LEASE: NamesOf<Parameters<Owner['lease']>[2]> = { host: 1, ...CALL }
export const BORROW: NamesOf<BorrowOptions> = { user: 1, until: 1, group: 1, ...CALL }

const COUNTER = {
  op: 1,
  name: 1,
  scope: { ...SCOPE, period: 1 },
  spec: SPEC,
  seedIfAbsent: 1,
  omitted: 1,
} as const
export const BUNDLE_PARTS: { readonly [Op in BundlePart['op']]: PartOf<Op> } = {
  'license.checkout': { op: 1, feature: 1, product: 1, ...CHECKOUT },
  'lock.acquire': { op: 1, locks: { name: 1, mode: 1 }, reentrant: 1 },
  'semaphore.acquire': { op: 1, name: 1, permits: 1, total: 1 },
  'sequence.reserve': { ...COUNTER, ttlMs: 1, doubts: 1 },
  'sequence.next': { ...COUNTER, count: 1 },
}

const TLS: NamesOf<TlsOptions> = { caFile: 1, certFile: 1, keyFile: 1, ca: 1, cert: 1, key: 1, serverName: 1 }
const CONNECTION: NamesOf<ConnectOptions> = {
  addresses: 1,
  client: 1,
  tls: TLS,
  standby: 1,
  auth: 1,
  behalf: 1,
  from: 1,
  tracer: 1,
  transport: 1,
  clock: 1,
  random: 1,
  limits: Object.fromEntries(Object.keys(defaultLimits).map((name) => [name, 1])),
}
export const SESSION: NamesOf<SessionOptions> = {
  ...CONNECTION,
  namespace: 1,
  installation: 1,
  ttlMs: 1,
  marginMs: 1,
  riskMs: 1,
  lockDelayMs: 1,
  codesMax: 1,
  closeTimeoutMs: 1,
  unref: 1,
}
const EMERGENCY_DATABASE: NamesOf<EmergencyDatabaseOptions> = { pool: 1, query: 1, sequences: 1 }
const EMERGENCY: NamesOf<EmergencyOptions> = {
  vendorPublicKey: 1,
  file: 1,
  installationId: 1,
  afterMs: 1,
  lookMs: 1,
  journal: 1,
  database: EMERGENCY_DATABASE,
  wallMs: 1,
}
export const CONNECT: NamesOf<SessionOptions & CallOptions> = { ...SESSION, ...CALL }
export const CONNECTOR: NamesOf<ConnectorOptions> = {
  ...SESSION,
  patienceMs: 1,
  failFast: 1,
  emergency: EMERGENCY,
}
export const ADMIN: NamesOf<AdminOptions> = { ...CONNECTION, deadlineMs: 1, keepAliveMs: 1, onDenied: 1 }
export const WATCH: NamesOf<WatchOptions> = { namespace: 1, kinds: 1, prefix: 1, fromRevision: 1, signal: 1 }
export const EMPTY_NAMESPACE: NamesOf<EmptyNamespaceOptions> = { products: 1, date: 1 }

/**
 * Throws unless `options` is an object that has only known options. The error message never includes a passed string,
 * because the string may be the secret key of a lock lease.
 *
 * @throws InvalidRequestError
 */
export function checkOptions(operation: string, options: unknown, names: Names): void {
  const isObject = typeof options === 'object' && options !== null
  if (isObject && !Array.isArray(options) && !(options instanceof AbortSignal)) {
    const unknown = findUnknown(options, names, '')
    if (unknown === undefined) return
    throw new InvalidRequestError(operation, describe(unknown), {
      detail: { ...unknown, value: 'an unknown option' },
    })
  }
  const kind = Array.isArray(options) ? 'a list' : isObject ? 'an AbortSignal' : 'a text'
  const value = isObject || typeof options === 'string' ? kind : String(options)
  const example = Object.keys(names).slice(0, 2).join(', ')
  const detail = { field: 'options', value, expected: `an object such as { ${example} }` }
  throw new InvalidRequestError(operation, `options: ${value} given, expected ${detail.expected}`, { detail })
}

/**
 * Throws if the options of a connection have an unknown name.
 *
 * @throws RangeError, like the other checks of such options
 */
export function checkConnectOptions(options: object, names: Names): void {
  const unknown = findUnknown(options, names, '')
  if (unknown !== undefined) throw new RangeError(describe(unknown))
}

interface Unknown {
  readonly field: string
  readonly expected: string
}

function findUnknown(options: unknown, names: Names, path: string): Unknown | undefined {
  if (typeof options !== 'object') return undefined
  for (const name in options) {
    if (!Object.hasOwn(names, name))
      return { field: path + name, expected: `one of ${Object.keys(names).join(', ')}` }
    const inner = names[name]!
    if (inner === 1) continue
    const value: unknown = options[name as never]
    for (const one of Array.isArray(value) ? value : [value]) {
      const unknown = findUnknown(one, inner, `${path}${name}.`)
      if (unknown !== undefined) return unknown
    }
  }
  return undefined
}

function describe({ field, expected }: Unknown): string {
  return `${field}: no such option, expected ${expected}`
}
