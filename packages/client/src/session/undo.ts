import { operations } from '@tranca/protocol'
import { exclusiveOf, modeField } from '../locks/lock-mode.ts'
import type { AnyRequest, OperationName, RequestOf, ResultOf } from '../operations.ts'

/**
 * Returns the requests that release whatever an aborted request was granted. They are needed if the caller aborts while
 * the grant is already in flight. Nothing is released for `code.reserve` and `license.leaseTake`: the cluster does not
 * count repeats of these, so a release could also end an earlier grant of the same resource. Nothing is released for
 * `sequence.next`, whose numbers are never returned.
 */
export function undoOf(request: AnyRequest, result: unknown): readonly AnyRequest[] {
  switch (request.op) {
    case 'license.lease':
      return [checkin(request.owner, result)]
    case 'license.borrow':
      return [{ op: 'license.returnBorrowed', borrow: (result as ResultOf<'license.borrow'>).borrow }]
    case 'bundle': {
      const { results } = result as ResultOf<'bundle'>
      return request.parts.flatMap((part, at) => undoOfPart(request.owner, part, results[at]))
    }
    case 'license.checkout':
    case 'lock.acquire':
    case 'semaphore.acquire':
      return undoOfPart(request.owner, request, result)
    case 'sequence.reserve': {
      const first = result as ResultOf<'sequence.reserve'>
      const numbers = [first, ...(first.more ?? [])]
      return numbers.flatMap((number) => undoOfPart(request.owner, request, { ...first, ...number }))
    }
    default:
      return []
  }
}

function undoOfPart(
  owner: string,
  part: RequestOf<'bundle'>['parts'][number],
  result: unknown,
): readonly AnyRequest[] {
  switch (part.op) {
    case 'license.checkout':
      return [checkin(owner, result)]
    case 'lock.acquire': {
      const { token } = result as ResultOf<'lock.acquire'>
      const names = part.locks.map((lock) => lock.name)
      return [
        {
          op: 'lock.release',
          owner,
          names,
          token,
          ...modeField(names.length, exclusiveOf(part.locks).length),
        },
      ]
    }
    case 'semaphore.acquire':
      return [{ op: 'semaphore.release', owner, name: part.name, permits: part.permits ?? 1 }]
    case 'sequence.reserve': {
      const { value, period, id } = result as ResultOf<'sequence.reserve'>
      const scope = { ...part.scope, period }
      const { database } = part as { readonly database?: number }
      const evidence = database === undefined ? {} : { database }
      return [{ op: 'sequence.rollback', owner, name: part.name, scope, value, id, ...evidence }]
    }
    case 'sequence.next':
      return []
  }
}

function checkin(owner: string, result: unknown): AnyRequest {
  const { grant } = result as ResultOf<'license.checkout' | 'license.lease'>
  return { op: 'license.checkin', owner, grant }
}

/**
 * The operations that release a resource or end a reservation. They may exceed the normal limit on pending requests,
 * because rejecting them would leave the resource held.
 */
export const givesBack: ReadonlySet<string> = new Set<OperationName>([
  'code.release',
  'code.releaseAll',
  'license.checkin',
  'license.returnBorrowed',
  'lock.release',
  'owner.release',
  'seat.release',
  'semaphore.release',
  'sequence.confirm',
  'sequence.link',
  'sequence.rollback',
  'sequence.settle',
])

/** The operations whose effect the client cannot undo after the caller has aborted. */
const irreversibleOperations: ReadonlySet<string> = new Set<OperationName>([
  'code.reserve',
  'license.leaseTake',
  'lock.downgrade',
  'sequence.confirm',
  'sequence.depart',
  'sequence.ensureAtLeast',
  'sequence.gap',
  'sequence.link',
  'sequence.next',
  'sequence.rollback',
  'sequence.set',
  'sequence.settle',
])

/**
 * Returns true if the request cannot be undone. Once such a request is sent, the caller must wait for the response,
 * because an abort error would hide the request's effect.
 */
export function isIrreversible(request: AnyRequest): boolean {
  return request.op === 'bundle'
    ? request.parts.some(({ op }) => irreversibleOperations.has(op))
    : irreversibleOperations.has(request.op)
}

/**
 * Returns true if the request may wait in a queue of the cluster. To abort such a request, the client must send a
 * cancelation.
 */
export function mayWait(request: AnyRequest): boolean {
  return operations[request.op].waits && 'waitMs' in request && (request.waitMs ?? 0) !== 0
}
