import type { Ledger } from '@tranca/ledger'
import { type DecodedRequest, operations, type Role } from '@tranca/protocol'
import { namedKinds } from '../config/schema.ts'
import { ALL, type Restriction } from './rights.ts'

// The one rule for the requests of a client that `access.rights` limits. `visible.ts` has the rule for its answers.

const ALLOWED_SHOWN_MAX = 10

type Request = DecodedRequest['operation']

/**
 * What a refused request lacked: a role, or the right to a namespace or a name. `isHidden`: the request did not name that
 * namespace, so the client must not learn it.
 */
export type Forbidden =
  | { readonly needs: Role }
  | { readonly namespace: string; readonly isHidden?: true; readonly allowed?: readonly string[] }
  | { readonly name: string }

/** The session in which a request comes. */
interface Caller {
  readonly session: number
  readonly namespace: string
}

export type Ownerships = Pick<Ledger, 'namespaceOf' | 'namespacesOfLicense'>

export function forbiddenIn(
  request: Request,
  restriction: Restriction,
  caller: Caller,
  ledger: Ownerships | undefined,
): Forbidden | undefined {
  const isForeign = (namespace: string | undefined) =>
    namespace !== undefined && !restriction.mayUse(namespace)
  const named = namedNamespaces(request, caller).find(isForeign)
  if (named !== undefined)
    return { namespace: named, allowed: restriction.namespaces.slice(0, ALLOWED_SHOWN_MAX) }
  const hidden = [
    'session' in request && request.session !== undefined ? ledger?.namespaceOf(request.session) : undefined,
    ...(ledger?.namespacesOfLicense(request, caller.session) ?? []),
  ].find(isForeign)
  if (hidden !== undefined) return { namespace: hidden, ...(hidden !== ALL && { isHidden: true }) }
  if (!restriction.hasNames) return undefined
  const found = namesIn(request, caller).find(
    ({ kind, name, isBeginning }) => !restriction.mayName(kind, name, isBeginning),
  )
  return found && { name: found.name }
}

/** The namespaces that a request reaches by its scope and its own fields. */
function namedNamespaces(request: Request, caller: Caller): readonly string[] {
  const { scope, kind } = operations[request.op]
  // The use by user or company is kept without namespaces.
  if (request.op === 'license.usage' && !['product', 'feature', 'hour'].includes(request.by)) return [ALL]
  if (scope === 'public') return []
  if (scope !== 'namespace') return [ALL]
  if ('namespace' in request && request.namespace !== undefined)
    return [request.namespace || caller.namespace]
  // A list over all namespaces shows only the caller's, and the ledger knows the namespace of a named session.
  if (kind !== 'command' || 'session' in request) return []
  const { ranges = [], counters = [] } = (request.op === 'site.report' && request.issued) || {}
  return [caller, ...ranges, ...counters].map(({ namespace }) => namespace)
}

function namesIn(request: Request, caller: Caller): readonly Reached[] {
  // A client settles the doubts of its database without knowing their sequences. The answer has only those that it may use.
  if (request.op === 'sequence.inDoubt' && request.database !== undefined) return []
  if (request.op !== 'session.get') return reached(request)
  // A client may always ask what its own session holds, also after it has lost the right to a name.
  if (request.session === caller.session) return []
  return (request.held ?? [])
    .filter(({ name }) => name !== '')
    .map(({ kind, name }) => ({ kind, name, isBeginning: false }))
}

interface Reached {
  readonly kind: string
  readonly name: string
  /** Everything that begins with it. */
  readonly isBeginning: boolean
}

/** The names that a request reaches. Each part of a bundle is as if it came alone. */
function reached(operation: { readonly op: string }): Reached[] {
  const { op, parts, locks, names, name, code, prefix } = operation as Partial<NamesIn> & {
    readonly op: string
  }
  if (parts !== undefined) return parts.flatMap(reached)
  const kind = namedKinds.find((each) => op.startsWith(`${each}.`))
  if (kind === undefined) return []
  const single = [name, code].filter((one) => one !== undefined)
  const all = [...single, ...(names ?? []), ...(locks ?? []).map((lock) => lock.name)]
  return [
    ...all.map((one) => ({ kind, name: one, isBeginning: false })),
    ...(prefix === undefined ? [] : [{ kind, name: prefix, isBeginning: true }]),
  ]
}

/** Where the operations have their names. */
interface NamesIn {
  readonly parts: readonly { readonly op: string }[]
  readonly locks: readonly { readonly name: string }[]
  readonly names: readonly string[]
  readonly name: string
  readonly code: string
  readonly prefix: string
}
