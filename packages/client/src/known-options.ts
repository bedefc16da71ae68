// The names of the options that each call takes. A misspelled option must be an error, because the call would otherwise
// use the default: another counter, or a wait without end. The type checker refuses a check whose list lacks an option.

import { InvalidRequestError } from './errors.ts'
import { defaultLimits, type Limits } from './limits.ts'

/** Maps the name of each option to 1, or to further names if the option's value is itself an object of options. */
interface Names {
  readonly [name: string]: 1 | Names
}

/** The type of `Names` that lack none of the options of `Options`. */
export type NamesOf<Options> = { readonly [Name in keyof Options]-?: 1 | NamesOf<ItemOf<Options[Name]>> }
type ItemOf<Value> = Value extends readonly (infer Item)[] ? Item : NonNullable<Value>

export const CALL = { signal: 1, deadlineMs: 1 } as const
export const WAIT = { waitMs: 1, ...CALL } as const
export const SCOPE = { company: 1, branch: 1 } as const

const SPEC = {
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
} as const
export const SEQUENCE = {
  ...SCOPE,
  period: 1,
  spec: SPEC,
  seedIfAbsent: 1,
  hasDocument: 1,
} as const
export const DRAW = { ...SEQUENCE, ...CALL } as const
export const CHAIN = {
  ...SEQUENCE,
  waitMs: 1,
  signal: 1,
  within: 1,
  hashOf: 1,
} as const
export const RESERVE = {
  ttlMs: 1,
  reuse: 1,
  ...CALL,
  database: 1,
} as const
export const ROLLBACK = {
  evidence: 1,
  cause: 1,
  database: 1,
  ...CALL,
} as const
export const NUMBERS = { onError: 1 } as const

const ANY_LOCK = { ...WAIT, ...SCOPE, mode: 1, priority: 1, within: 1 } as const
export const LOCK = { ...ANY_LOCK, reentrant: 1 } as const
export const BLOCK = { ...LOCK, guardsRows: 1 } as const
export const WITH_LOCK = { ...ANY_LOCK, guardsRows: 1, user: 1 } as const
export const LOCK_LEASE = { key: 1 } as const
export const USER_LEASE = { application: 1, user: 1 } as const
export const TAKE_OVER = { reason: 1, ...CALL } as const
export const SAVE = { guardsRows: 1, ...CALL } as const
export const SEMAPHORE = { total: 1 } as const

const CONSUMER = { user: 1, group: 1, company: 1, host: 1 } as const
const ABOUT = { userName: 1, routine: 1, branch: 1, thread: 1, counted: 1 } as const
const CHECKOUT = { ...CONSUMER, units: 1, mode: 1, lingerMs: 1, idleMs: 1 } as const
export const SEAT = { ...CONSUMER, about: ABOUT } as const
export const SEATS = { product: 1, ...CALL } as const
export const LICENSE = {
  ...CHECKOUT,
  ...WAIT,
  priority: 1,
  about: ABOUT,
  isRequest: 1,
  hostAddress: 1,
} as const
export const LEASE = { host: 1, ...CALL } as const
export const BORROW = { user: 1, until: 1, group: 1, ...CALL } as const

const COUNTER = {
  op: 1,
  name: 1,
  scope: { ...SCOPE, period: 1 },
  spec: SPEC,
  seedIfAbsent: 1,
  omitted: 1,
} as const
export const BUNDLE_PARTS = {
  'license.checkout': { op: 1, feature: 1, product: 1, ...CHECKOUT },
  'lock.acquire': { op: 1, locks: { name: 1, mode: 1 }, reentrant: 1 },
  'semaphore.acquire': { op: 1, name: 1, permits: 1, total: 1 },
  'sequence.reserve': { ...COUNTER, ttlMs: 1, doubts: 1 },
  'sequence.next': { ...COUNTER, count: 1 },
} as const

const TLS = { caFile: 1, certFile: 1, keyFile: 1, ca: 1, cert: 1, key: 1, serverName: 1 } as const
const CONNECTION = {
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
  limits: Object.fromEntries(Object.keys(defaultLimits).map((name) => [name, 1])) as Record<keyof Limits, 1>,
} as const
export const SESSION = {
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
} as const
const EMERGENCY_DATABASE = { pool: 1, query: 1, sequences: 1 } as const
const EMERGENCY = {
  vendorPublicKey: 1,
  file: 1,
  installationId: 1,
  afterMs: 1,
  lookMs: 1,
  journal: 1,
  database: EMERGENCY_DATABASE,
  wallMs: 1,
} as const
export const CONNECT = { ...SESSION, ...CALL } as const
export const CONNECTOR = {
  ...SESSION,
  patienceMs: 1,
  failFast: 1,
  emergency: EMERGENCY,
} as const
export const ADMIN = { ...CONNECTION, deadlineMs: 1, keepAliveMs: 1, onDenied: 1 } as const
export const WATCH = { namespace: 1, kinds: 1, prefix: 1, fromRevision: 1, signal: 1 } as const
export const MEMORY = { products: 1 } as const
export const EMPTY_NAMESPACE = { products: 1, date: 1 } as const

/**
 * Throws unless `options` is an object that has only known options. The error message never includes a passed string,
 * because the string may be the secret key of a lock lease.
 *
 * @throws InvalidRequestError
 */
export function checkOptions<Options>(
  operation: string,
  options: Options,
  names: Names & NoInfer<NamesOf<Options>>,
): void {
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
export function checkConnectOptions<Options>(
  options: Options,
  names: Names & NoInfer<NamesOf<Options>>,
): void {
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
