import {
  AbortedError,
  type CallOptions,
  needing,
  RefusedError,
  type RequestOf,
  TrancaError,
} from '@tranca/client'
import { badField, type Exchange, HttpError } from '@tranca/http'
import { expect } from '@tranca/messages'
import { type Cause, type FieldNode, ledgerCauses, type OperationName, operations } from '@tranca/protocol'
import type { Caller } from '../callers/caller.ts'
import type { Emergency } from '../emergency/emergency.ts'
import { limits } from '../limits.ts'
import type { CommandRoute } from './commands.ts'
import { fromJson, Text, toJson } from './fields.ts'
import { type Reservation, writeReservation } from './reservation.ts'
import type { Parameters } from './router.ts'
import {
  type Heard,
  holdMsOf,
  newKey,
  requestKeyOf,
  type SessionRef,
  safeMs,
  sessionOf,
  stayAlive,
  writeSession,
} from './session.ts'
import { inWords, requires, writtenIn } from './written.ts'

type Values = Readonly<Record<string, unknown>>
/** Names and types were checked by the schema; which operation it is decides the route. */
type Command = RequestOf<'lock.acquire'>

/** Who acts where no header says it. */
const OWNER = 'main'
const NAMESPACE = 'production'
/** A session for one command of an administrator. */
const MOMENT_MS = 10_000

/** What a path stands for. */
interface Place {
  readonly route: CommandRoute
  readonly emergency?: Emergency | undefined
}

/** What stands in the body beside the fields of the operation. */
interface Beside {
  /** The owner loses what it has after this silence. */
  readonly leaseMs: number
  /** No unit free: answer 503, so that a proxy tries again elsewhere. */
  readonly stateless: boolean
  /** Of a command without a session. */
  readonly namespace: unknown
}

/** Executes a command of a session exactly once, and answers. */
export async function runCommand(
  exchange: Exchange,
  parameters: Parameters,
  caller: Caller,
  { route, emergency }: Place,
): Promise<void> {
  const isAdmins = operations[route.op].role === 'admin'
  const request = requestKeyOf(exchange, isAdmins)
  const body = await exchange.json()
  const { leaseMs, stateless, namespace } = besideIn(
    requires(route, 'leaseMs') ? { ...body, leaseMs: 0 } : body,
  )
  const asked = commandOf(exchange, parameters, route, body)
  const given = sessionOf(exchange)
  if (given !== undefined && namespace !== undefined) {
    throw badField('namespace', namespace, expect('noNamespace'))
  }
  let command = asked
  if (emergency !== undefined) {
    const answer = await emergency.answer({ caller, session: given, request, command })
    if ('own' in answer) {
      withoutCluster(exchange)
      exchange.send(200, answer.own)
      return
    }
    command = answer.command
  }
  const session = given ?? (await oneShot(exchange, caller, { request, leaseMs, namespace, op: route.op }))
  let isRepeated = false
  const { session: id, key } = session
  // The lease of a script is the life of its session, which the script may renew.
  const ownerMs = given === undefined ? 0 : leaseMs
  const to = { session: id, key, request, leaseMs: ownerMs, onRepeated: () => (isRepeated = true) }
  const hold = holdOf(exchange, command)
  const beganMs = performance.now()
  // Also with 202: the program asks again for what still waits.
  const name = () => given ?? exchange.response.setHeader('tranca-session', writeSession(session))
  const heard = hold === atOnce ? atFirst : stayAlive(exchange, caller, session)
  /** The owner's lease does not end while it waits. */
  const leftMs = () => {
    const afterMs = hold === atOnce ? 0 : Math.floor(performance.now() - beganMs)
    return ownerMs === 0 ? Number.POSITIVE_INFINITY : safeMs(ownerMs, { afterMs })
  }
  const say = () => told(exchange, caller, session, { isRepeated, heard, leftMs: leftMs() })
  try {
    const result: Values = await caller.send(route.op, exchange, (admin) =>
      admin.call(to, command as unknown as Command, hold),
    )
    say()
    name()
    if (typeof result.token === 'number') exchange.response.setHeader('tranca-token', result.token)
    exchange.send(200, toJson(route.op === 'sequence.reserve' ? withReservation(command, result) : result))
  } catch (error) {
    if (error instanceof AbortedError && !exchange.isGone) {
      name()
      return stillWaiting(exchange, caller, session, leftMs())
    }
    if (wasHeard(error)) say()
    if (stateless && error instanceof TrancaError && error.code === 'exhausted') {
      throw new HttpError(503, error.code, error.message, error.detail)
    }
    inWords([...(route.reads?.words ?? []), ownerInHeader])(needing(route.op, error))
  }
}

/** Locks and numbers are not safe while no leader answers. */
export function withoutCluster({ response }: Exchange): void {
  response.setHeader('tranca-safe-ms', 0)
}

interface Told {
  readonly isRepeated?: boolean
  readonly heard?: Heard
  /** What the owner has is safe for this time at most: its lease may be shorter than the life of its session. */
  readonly leftMs?: number
}

/** What the answer says about the session, and whether it is an earlier answer. */
export function told(
  { response }: Exchange,
  { marks }: Caller,
  { ttlMs }: SessionRef,
  { isRepeated = false, heard = atFirst, leftMs = Number.POSITIVE_INFINITY }: Told = {},
): void {
  response.setHeader('tranca-safe-ms', Math.min(leftMs, safeMs(ttlMs, heard)))
  marks.give(response)
  if (isRepeated) response.setHeader('tranca-replayed', 'true')
}

/** The request itself was the last sign of life. */
const atFirst: Heard = { afterMs: 0 }

/** The ledger refused the command, so the cluster has heard from the session. A node that refuses has perhaps no leader. */
function wasHeard(error: unknown): boolean {
  return error instanceof RefusedError && Object.hasOwn(ledgerCauses, error.code) && !unheard.has(error.code)
}

const unheard: ReadonlySet<string> = new Set<Cause>(['sessionUnknown', 'badKey', 'idReused', 'invalid'])

/** @throws TrancaError if the cluster does not answer: then nobody knows whether the request waits */
async function stillWaiting(
  exchange: Exchange,
  caller: Caller,
  session: SessionRef,
  leftMs: number,
): Promise<void> {
  await caller.admin.call(session, { op: 'session.renew' }, { deadlineMs: limits.lastWordMs })
  told(exchange, caller, session, { heard: { afterMs: holdMsOf(exchange) }, leftMs })
  const key = exchange.header('idempotency-key')!
  exchange.response.setHeader('location', `/v1/requests/${encodeURIComponent(key)}`)
  exchange.send(202, { state: 'waiting', request: key })
}

function commandOf(exchange: Exchange, parameters: Parameters, route: CommandRoute, body: Values): Values {
  const given = writtenIn(route, body)
  for (const [name, text] of parameters) given[name] = new Text(text)
  const shaped = route.shape?.(given) ?? given
  const besideOwner = parameters.has('owner') ? undefined : fieldsBesideOwner.get(route.op)
  if (besideOwner === undefined)
    return { op: route.op, ...fromJson(operations[route.op].request.fields, shaped) }
  const owner = ownerOf(exchange)
  return { op: route.op, ...fromJson(besideOwner, shaped), owner }
}

export const ownerOf = (exchange: Exchange): string => exchange.textHeader('tranca-owner') ?? OWNER

const ownerInHeader = [/^owner$/, 'Tranca-Owner'] as const

/** Operations with an owner, which a header names unless the path does. */
const fieldsBesideOwner: ReadonlyMap<OperationName, readonly FieldNode[]> = new Map(
  Object.values(operations)
    .filter(({ request }) => request.fields.some(({ name }) => name === 'owner'))
    .map((operation) => [operation.name, operation.request.fields.filter(({ name }) => name !== 'owner')]),
)

const atOnce: CallOptions = { deadlineMs: limits.answerMs }

/** A request that waits is held open for a time that proxies allow. */
function holdOf(exchange: Exchange, { waitMs }: Values): CallOptions {
  // Once it is sent it is done, whether its caller stays or not.
  if (typeof waitMs !== 'number' || waitMs === 0) return atOnce
  return { signal: exchange.endOrAfter(holdMsOf(exchange)), deadlineMs: limits.holdMs + limits.answerMs }
}

/** A reserved number gets a text with which every session can settle it. */
function withReservation({ name, scope }: Values, result: Values): Values {
  const { company, branch } = scope as { company: string; branch: string }
  const withText = (number: Values): Values => {
    const { value, id } = number
    const reservation = { name, scope: { company, branch, period: result.period }, value, id }
    return { ...number, reservation: writeReservation(reservation as Reservation) }
  }
  return withText(Array.isArray(result.more) ? { ...result, more: result.more.map(withText) } : result)
}

/**
 * A session for a script that does only this: its life is the lease. An administrator's command needs no lease, because it
 * takes nothing.
 */
async function oneShot(
  exchange: Exchange,
  caller: Caller,
  asked: { request: Uint8Array; leaseMs: number; namespace: unknown; op: OperationName },
): Promise<SessionRef> {
  const takesNothing = operations[asked.op].role === 'admin' || asked.op === 'license.metric'
  if (asked.leaseMs === 0 && !takesNothing) {
    throw badField('Tranca-Session', undefined, expect('sessionOrLease'))
  }
  const { namespace = NAMESPACE } = asked
  const fields = { namespace, client: 'http', ttlMs: asked.leaseMs || MOMENT_MS }
  // The same request finds the same session.
  const opened = beginSession(exchange, caller, { ...fields, key: asked.request })
  return opened.catch((error) => inWords([[/^ttlMs$/, 'leaseMs']])(needing(asked.op, error)))
}

/** @throws HttpError, InvalidRequestError */
export async function beginSession(
  { signal }: Exchange,
  { admin }: Caller,
  fields: Values,
): Promise<SessionRef> {
  const key = (fields.key as Uint8Array | undefined) ?? newKey()
  const opening = { installation: 'production', ...fields, op: 'session.begin', key }
  const { session, ttlMs } = await admin.request(opening as unknown as RequestOf<'session.begin'>, { signal })
  return { session, ttlMs, key }
}

/** `null` is the same as no field. */
function besideIn(body: Values): Beside {
  const stateless = body.stateless ?? false
  if (typeof stateless !== 'boolean')
    throw badField('stateless', stateless, expect('either', { one: 'true', other: 'false' }))
  return { leaseMs: wholeOf('leaseMs', body.leaseMs ?? 0), stateless, namespace: body.namespace ?? undefined }
}

export function wholeOf(field: string, value: unknown): number {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value
  throw badField(field, value, expect('milliseconds'))
}
