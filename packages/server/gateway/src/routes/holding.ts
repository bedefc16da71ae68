import { type Admin, type NameScope, RefusedError } from '@tranca/client'
import { HOLDER_LOST, scopedName } from '@tranca/client/internal'
import { badField } from '@tranca/http'
import { expect } from '@tranca/messages'
import type { Change } from '@tranca/protocol'
import { limits as wireLimits } from '@tranca/protocol'
import { forEachConcurrently } from '../emergency/replay.ts'
import { withoutNulls } from './fields.ts'
import { type Reservation, readReservation } from './reservation.ts'
import { withHttpFieldNames } from './written.ts'

/** A lock, semaphore permit, code, license or reserved number that a program reports as held. */
export type Holding = { readonly owner: string } & (
  | { readonly kind: 'lock'; readonly name: string; readonly token: number | undefined }
  | { readonly kind: 'semaphore'; readonly name: string; readonly permits: number }
  | { readonly kind: 'code'; readonly name: string }
  | { readonly kind: 'license'; readonly grant: number }
  | { readonly kind: 'reservation'; readonly reservation: Reservation }
)

/** The fields that each kind of entry in `POST /v1/holdings/check` may have, in addition to `kind` and `owner`. */
export const holdingFields: Readonly<Record<Holding['kind'], readonly string[]>> = {
  lock: ['name', 'company', 'branch', 'token'],
  semaphore: ['name', 'permits'],
  code: ['name'],
  license: ['grant'],
  reservation: ['reservation'],
}

/**
 * Parses one entry of the list in `POST /v1/holdings/check`.
 *
 * @throws HttpError that names the invalid field, its value and what was expected
 */
export function readHolding(given: unknown, where: string, defaultOwner: string): Holding {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) {
    throw badField(where, given, expect('object'))
  }
  const fields = withoutNulls(given as Readonly<Record<string, unknown>>)
  const kind = fields.kind as Holding['kind']
  if (typeof kind !== 'string' || !Object.hasOwn(holdingFields, kind)) {
    throw badField(`${where}.kind`, kind, expect('anyOf', { options: Object.keys(holdingFields) }))
  }
  const known = ['kind', 'owner', ...holdingFields[kind]]
  const unknown = Object.keys(fields).find((name) => !known.includes(name))
  if (unknown !== undefined) {
    throw badField(`${where}.${unknown}`, fields[unknown], expect('field', { fields: known.join(', ') }))
  }
  const text = (name: string): string => {
    const value = fields[name]
    if (typeof value === 'string' && (value !== '' || name === 'company' || name === 'branch')) return value
    throw badField(`${where}.${name}`, value, expect('text'))
  }
  const whole = (name: string): number => {
    const value = fields[name]
    if (typeof value === 'number' && Number.isSafeInteger(value) && value > 0) return value
    throw badField(`${where}.${name}`, value, expect('positive'))
  }
  const optional = <T>(name: string, read: (name: string) => T) => (name in fields ? read(name) : undefined)
  const owner = optional('owner', text) ?? defaultOwner
  switch (kind) {
    case 'lock': {
      const scope: NameScope = { company: optional('company', text), branch: optional('branch', text) }
      return { kind, owner, name: scopedName(text('name'), scope), token: optional('token', whole) }
    }
    case 'semaphore':
      return { kind, owner, name: text('name'), permits: optional('permits', whole) ?? 1 }
    case 'code':
      return { kind, owner, name: text('name') }
    case 'license':
      return { kind, owner, grant: whole('grant') }
    case 'reservation':
      return { kind, owner, reservation: readReservation(text('reservation'), `${where}.reservation`) }
  }
}

/** The session whose locks, licenses and other holdings are checked, with the connection to use for the check. */
export interface Holder {
  readonly admin: Admin
  readonly namespace: string
  readonly session: number
}

/**
 * Returns the indexes of the entries in `holdings` that the session does not hold.
 *
 * @throws TrancaError if the leader does not respond
 */
export async function findLost(holder: Holder, holdings: readonly Holding[]): Promise<number[]> {
  const lost: number[] = []
  for (let from = 0; from < holdings.length; from += wireLimits.heldAskedMax) {
    const part = holdings.slice(from, from + wireLimits.heldAskedMax)
    const asked = { op: 'session.get', session: holder.session, held: part.map(onWire) } as const
    const answer = await holder.admin.request(asked).catch((error) => {
      return withHttpFieldNames(
        part.map((_, at) => [new RegExp(`^held\\[${at}\\]`), `holdings[${from + at}]`]),
      )(error)
    })
    const ofCalls = await heldByCalls(holder, part.filter(hasToken))
    await forEachConcurrently([...part.entries()], async ([at, holding]) => {
      if (ofCalls.has(holding)) return
      const isLost = answer.lost!.includes(at)
      if (isConclusive(holding, isLost) ? isLost : !(await isHeld(holder, holding))) lost.push(from + at)
    })
  }
  return lost.sort((a, b) => a - b)
}

type LockWithToken = Extract<Holding, { kind: 'lock' }> & { readonly token: number }

function hasToken(holding: Holding): holding is LockWithToken {
  return holding.kind === 'lock' && holding.token !== undefined
}

/** Returns those of the locks that a call holds under exactly their token. A re-entrant lock is never among them. */
async function heldByCalls(
  { admin, session }: Holder,
  locks: readonly LockWithToken[],
): Promise<Set<Holding>> {
  const found = new Set<Holding>()
  const pageSize = wireLimits.heldAskedMax / 2
  for (let from = 0; from < locks.length; from += pageSize) {
    const part = locks.slice(from, from + pageSize)
    // A leader of 0.6.0 ignores the token. It shows that by also confirming a token that was never issued.
    const held = part.flatMap((lock) =>
      [lock.token, Number.MAX_SAFE_INTEGER].map((id) => ({ ...onWire(lock), id })),
    )
    const lost = new Set((await admin.request({ op: 'session.get', session, held })).lost)
    for (const [at, lock] of part.entries()) if (!lost.has(2 * at) && lost.has(2 * at + 1)) found.add(lock)
  }
  return found
}

function onWire(holding: Holding) {
  const { kind, owner } = holding
  if (holding.kind === 'license') return { kind, owner, id: holding.grant }
  if (holding.kind === 'reservation') return { kind, owner, id: holding.reservation.id }
  return { kind, owner, name: holding.name }
}

/**
 * Returns true if `isLost`, the result of `session.get`, is enough to decide whether an entry is still held.
 * `session.get` compares neither fencing tokens nor permit counts, and does not find reserved numbers whose document
 * has been sent (`sequence.depart`).
 */
function isConclusive(holding: Holding, isLost: boolean): boolean {
  if (isLost) return holding.kind !== 'reservation'
  if (holding.kind === 'lock') return holding.token === undefined
  return holding.kind !== 'semaphore' || holding.permits === 1
}

async function isHeld(holder: Holder, holding: Holding): Promise<boolean> {
  try {
    return await lookUp(holder, holding)
  } catch (error) {
    if (error instanceof RefusedError && ['unknownSemaphore', 'unknownSequence'].includes(error.code)) {
      return false
    }
    throw error
  }
}

async function lookUp(holder: Holder, holding: Holding): Promise<boolean> {
  const { admin, namespace, session } = holder
  const isOwn = (hold: { session?: number | undefined; owner?: string | undefined }) =>
    hold.session === session && hold.owner === holding.owner
  switch (holding.kind) {
    case 'lock': {
      const { name, token = Number.POSITIVE_INFINITY } = holding
      const { holders } = await admin.request({ op: 'lock.get', namespace, name, owner: holding.owner })
      const older = holders.filter((hold) => isOwn(hold) && (hold.firstToken ?? hold.token) <= token)
      if (older.some((hold) => token <= hold.token)) return true
      // A re-entrant lock also answers to a later token, such as that of a bundle. The lock of another call does not.
      const others = older.map((hold) => ({ ...holding, token: hold.token }))
      return (await heldByCalls(holder, others)).size < others.length
    }
    case 'semaphore': {
      const { holders } = await admin.request({
        op: 'semaphore.get',
        namespace,
        name: holding.name,
        owner: holding.owner,
      })
      return holders.some((hold) => isOwn(hold) && hold.count >= holding.permits)
    }
    case 'code': {
      // One result is enough for the prefix search, because a code sorts before all longer codes that begin with it.
      const { codes } = await admin.request({ op: 'code.list', namespace, prefix: holding.name, limit: 1 })
      return codes.some(({ code, holder }) => code === holding.name && isOwn(holder))
    }
    case 'license': {
      const { grants } = await admin.request({ op: 'license.grants', after: holding.grant - 1, limit: 1 })
      return grants.some((grant) => grant.grant === holding.grant && isOwn(grant))
    }
    case 'reservation': {
      const { id, ...number } = holding.reservation
      const found = await admin.request({ op: 'sequence.lookup', namespace, ...number })
      // A number is still held if it is reserved, or if it is in doubt because its document was sent. A number in doubt
      // without a document has lost its holder.
      const isSent = found.state === 'inDoubt' && (found.document ?? HOLDER_LOST) !== HOLDER_LOST
      const isOpen = found.state === 'reserved' || isSent
      return isOpen && found.id === id && isOwn(found)
    }
  }
}

/**
 * Returns true if the event says that the cluster took something away from its holder. Other events may come from the
 * program's own releases.
 */
export function isTaking({ kind, reason }: Change): boolean {
  return (
    kind === 'holding.taken' ||
    kind === 'license.revoked' ||
    (kind === 'sequence.returned' && reason === 'expired') ||
    (kind === 'sequence.departed' && reason === HOLDER_LOST)
  )
}

/**
 * Returns the reason why a lock, license or other holding was lost. `takings` are the events in which the cluster took
 * something away. The reason is `unknown` if these events do not explain the loss.
 */
export function causeOf(holding: Holding, takings: readonly Change[]): { reason: string; detail?: string } {
  const own = takings.filter(({ owner }) => owner === holding.owner)
  if (holding.kind === 'license') {
    // A `license.revoked` event does not name the grant. So report a reason only if all such events of this owner have
    // the same reason.
    const [reason = 'unknown', other] = new Set(
      own.filter(({ kind }) => kind === 'license.revoked').map((change) => change.reason),
    )
    return { reason: other === undefined ? reason : 'unknown' }
  }
  if (holding.kind === 'reservation') {
    const { name, value } = holding.reservation
    return {
      reason: own.some((change) => change.name === name && change.value === value) ? 'expired' : 'unknown',
    }
  }
  const taken = own.find(({ name, value }) => name === holding.name && value === holding.kind)
  return taken === undefined ? { reason: 'unknown' } : { reason: 'forced', detail: taken.reason ?? '' }
}
