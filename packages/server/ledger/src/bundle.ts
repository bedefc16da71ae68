import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { BundlePart, SequenceSpec } from './contract.ts'
import type { Core } from './core.ts'
import type { Session } from './graph.ts'
import type { LicenseRequest } from './license/asked.ts'
import { checkCheckout, licenseCheckout, noteRefusal } from './license/checkout.ts'
import { PARTS_PER_BUNDLE_MAX } from './limits.ts'
import { callOf, lockAcquire } from './lock/acquire.ts'
import { checkLineCount } from './lock/lines.ts'
import { isOwner, OWNER_EXPECTED, withoutBlankEnds } from './names.ts'
import type { AnyCommand, OperationResult, SessionCommand } from './operation.ts'
import { invalid, READY, type Refusal, refuse } from './result.ts'
import { semaphoreAcquire } from './semaphore/acquire.ts'
import { sequenceNext } from './sequence/next.ts'
import { sequenceReserve } from './sequence/reserve.ts'
import { checkSameForm } from './sequence/spec.ts'
import type { State } from './state.ts'

// The operation `bundle` executes several operations (its parts) in one step, all or none, under one fencing token. For
// example, it takes a license, locks and a number. First `look` checks every part, and any part may refuse. Then `take`
// executes all parts.
//
// Each part is checked alone, so two parts must not compete for the same thing. A bundle may therefore name a semaphore
// or the counter of a sequence only once. That rule cannot cover license check-outs, because two of them can use the
// same product without naming it. So check-outs are executed first, and are undone if a later one finds no unit left.

/** The operations that can be a part of a bundle (several operations that are executed as one). */
const operations: { readonly [N in BundlePart['op']]: SessionCommand<N> } = {
  'license.checkout': licenseCheckout,
  'lock.acquire': lockAcquire,
  'semaphore.acquire': semaphoreAcquire,
  'sequence.reserve': sequenceReserve,
  'sequence.next': sequenceNext,
}

type Results = (OperationResult<'bundle'> & { readonly ok: true })['value']['results'][number][]

export const bundle: SessionCommand<'bundle'> = {
  look(state, session, { owner, parts, waitMs }) {
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    if (waitMs !== 0) return invalid('waitMs', waitMs, expect('bundleWaits'))
    if (!Array.isArray(parts) || parts.length < 1 || parts.length > PARTS_PER_BUNDLE_MAX) {
      const value = Array.isArray(parts) ? parts.length : typeof parts
      return invalid('parts', value, expect('range', { min: 1, max: PARTS_PER_BUNDLE_MAX }))
    }
    const unknown = parts.find(({ op }) => !Object.hasOwn(operations, op))
    if (unknown !== undefined) return invalid('parts.op', unknown.op, expect('bundlePart'))
    const bad =
      checkLockCount(state.core, parts) ??
      checkDistinct(state, parts) ??
      checkNameLimit(state, session.namespace, parts)
    if (bad !== undefined) return bad
    for (let part = 0; part < parts.length; part += 1) {
      const found = operationOf(parts[part]!).look(state, session, requestOf(parts[part]!, owner))
      if (!found.ok) return refusalOfPart(found, part)
    }
    return checkSequenceFormats(parts) ?? READY
  },

  take(state, session, { owner, parts }) {
    const takeAll = (token: number): OperationResult<'bundle'> => {
      const results: Results = []
      const undos: (() => void)[] = []
      const before = state.core.order
      const order = [...parts.keys()].sort((a, b) => rank(parts[a]!) - rank(parts[b]!) || a - b)
      for (const at of order) {
        const part = parts[at]!
        const operation = operationOf(part)
        const request = requestOf(part, owner)
        // Check this part of the bundle (several operations executed as one) again, because the parts executed before
        // it may have changed the result of the check.
        const found = operation.look(state, session, request)
        const isCheckout = part.op === 'license.checkout'
        const kept =
          found.ok && isCheckout ? state.licenses.grants.keptBefore(found as LicenseRequest) : undefined
        const result = found.ok ? operation.take(state, session, request, found, 0)! : found
        if (!result.ok) {
          for (const undo of undos.reverse()) undo()
          return refusalOfPart(result, at)
        }
        results[at] = result.value as Results[number]
        const { grant } = result.value
        if (isCheckout) undos.push(() => state.licenses.grants.undo(grant as number, before, kept))
      }
      return { ok: true, value: { token, results } }
    }
    return state.core.namespaces.admitted(() => state.core.withOneToken(takeAll))
  },
}

/**
 * Records in the cluster's history that the user of each license check-out in a bundle got no license. A bundle is a
 * group of requests that succeed or fail together. Call this if the bundle was refused as a whole, before its requests
 * were checked.
 */
export function noteRefusedBundle(
  { licenses }: State,
  session: Session,
  { owner, parts }: RequestOf<'bundle'>,
  refusal: Refusal,
): void {
  for (const part of Array.isArray(parts) ? parts.slice(0, PARTS_PER_BUNDLE_MAX) : []) {
    if (part.op !== 'license.checkout') continue
    const request = requestOf(part, owner) as RequestOf<'license.checkout'>
    if (checkCheckout(request) === undefined) noteRefusal(licenses, session, request, refusal)
  }
}

function operationOf({ op }: BundlePart): AnyCommand {
  return operations[op] as AnyCommand
}

/**
 * Converts a part of a bundle (several operations executed as one) to a complete request, with the bundle's owner, no
 * wait and priority 0.
 */
function requestOf(part: BundlePart, owner: string): object {
  return { ...part, owner, waitMs: 0, priority: 0 }
}

function rank(part: BundlePart): number {
  return part.op === 'license.checkout' ? 0 : 1
}

/**
 * Checks that the lock names of all parts of a bundle (several operations executed as one) together stay within the
 * limit for one lock request.
 */
function checkLockCount(core: Core, parts: readonly BundlePart[]): Refusal | undefined {
  let lines = 0
  for (const part of parts) if (part.op === 'lock.acquire') lines += part.locks.length
  return lines === 0 ? undefined : checkLineCount(core, 'parts.locks', lines)
}

function checkDistinct({ locks }: State, parts: readonly BundlePart[]): Refusal | undefined {
  const seen = new Set<string>()
  // Re-entrant parts may name the same lock. They have one holder, so a lock that is free for each is free for all.
  const mayRepeatLocks = parts.every(
    (part) => part.op !== 'lock.acquire' || callOf(locks, part) === undefined,
  )
  for (const part of parts) {
    if (part.op === 'lock.acquire' && mayRepeatLocks) continue
    for (const name of new Set(namesOf(part))) {
      if (seen.has(name)) return invalid('parts', name.slice(name.indexOf('\0') + 1), expect('distinctParts'))
      seen.add(name)
    }
  }
  return undefined
}

/**
 * Checks that a bundle (several operations executed as one) fits within the limit `namesMax`. The names of all its
 * parts are added to the size of the fullest table of locks, semaphores or counters. Each part other than a lock
 * request counts as one name. The check of a single part counts only its own names.
 */
function checkNameLimit(
  { locks, semaphores, sequences, core }: State,
  namespace: string,
  parts: readonly BundlePart[],
): Refusal | undefined {
  let names = 0
  for (const part of parts) names += part.op === 'lock.acquire' ? part.locks.length : 1
  const { namesMax } = core.limits
  const tables = [locks.table, semaphores.table, sequences.counters]
  const most = Math.max(...tables.map((one) => one.in(namespace).size))
  return most + names > namesMax ? refuse('namesExceeded', { max: namesMax }) : undefined
}

/**
 * Checks that all parts of a bundle (several operations executed as one) that name the same sequence ask for the same
 * number format. The first of these parts defines the sequence if it is new.
 */
function checkSequenceFormats(parts: readonly BundlePart[]): Refusal | undefined {
  const specs = new Map<string, SequenceSpec>()
  for (const [at, part] of parts.entries()) {
    if (!('spec' in part) || part.spec === undefined) continue
    const first = specs.getOrInsert(part.name, part.spec)
    const bad = checkSameForm(first, part.spec)
    if (bad !== undefined) return refusalOfPart(bad, at)
  }
  return undefined
}

function namesOf(part: BundlePart): string[] {
  if (part.op === 'lock.acquire') return part.locks.map(({ name }) => `lock\0${name}`)
  if (part.op === 'semaphore.acquire') return [`semaphore\0${part.name}`]
  if (part.op === 'sequence.reserve' || part.op === 'sequence.next') return [counterOf(part)]
  return []
}

function counterOf({ name, scope }: Extract<BundlePart, { readonly scope: unknown }>): string {
  return `sequence\0${name}\0${withoutBlankEnds(scope.company)}\0${withoutBlankEnds(scope.branch)}`
}

function refusalOfPart({ cause, detail }: Refusal, part: number): Refusal {
  return { ok: false, cause, detail: { ...detail, part } }
}
