import type { Presence, Schema, SchemaNode } from './schema.ts'

// Whose a part of an answer is. A member leaves out each part to which the caller has no right.

/** The rights that a caller needs to see something. It needs all that are given. */
export interface Ownership {
  /** `''`: all namespaces. */
  readonly namespace?: string | undefined
  /** The namespace of this session. */
  readonly session?: number
  /** The credential with this name, or the right to all namespaces. */
  readonly credential?: string
  /** `lock`, `code`, `semaphore` or `sequence`. Names of other kinds need no right. */
  readonly kind?: string
  readonly name?: string
  /** It may have any name, so it is only for callers without any limit. */
  readonly hasAnyName?: true
}

export const WHOLE_CLUSTER: Ownership = { namespace: '' }
export const PUBLIC: Ownership = {}

type Declaration<T, Parent> = (value: T, parent: Parent) => Ownership

const declarations = new WeakMap<SchemaNode, Declaration<never, never>>()

/** Declares whose a value is. An object with a field `namespace` needs no declaration: it belongs to that namespace. */
export function owned<T, P extends Presence, I, Parent>(
  schema: Schema<T, P, I>,
  ownership: Declaration<T, Parent>,
): Schema<T, P, I> {
  const node = { ...schema.node }
  declarations.set(node, ownership)
  return { ...schema, node }
}

/** The value may have names of any namespace. */
export function clusterOnly<T, P extends Presence, I>(schema: Schema<T, P, I>): Schema<T, P, I> {
  return owned(schema, () => WHOLE_CLUSTER)
}

export function ofSequence({
  namespace,
  name,
}: {
  readonly namespace?: string
  readonly name: string
}): Ownership {
  return { namespace, kind: 'sequence', name }
}

/** A rule that limits a consumer is about that consumer. A rule that keeps it out in favor of others names those others. */
export function ofRule({ kind }: { readonly kind: string }): Ownership {
  return kind === 'reserve' || kind === 'include' ? WHOLE_CLUSTER : PUBLIC
}

/** Of an event or a line of the history. */
export function ownershipOfEvent(event: {
  readonly namespace?: string | undefined
  readonly kind: string
  readonly name: string
  readonly value?: string | undefined
}): Ownership {
  const { namespace, kind, name, value = '' } = event
  // The value of `holding.taken` begins with the kind of the holding.
  return { namespace, name, kind: (kind === 'holding.taken' ? value : kind).split(/[ .]/, 1)[0]! }
}

/** @param node undefined: the value has no schema, as in the detail of a refusal */
export function ownershipIn(node: SchemaNode | undefined, value: unknown, parent: object): Ownership {
  const declared = node && declarations.get(node)
  if (declared !== undefined) return declared(value as never, parent as never)
  if (typeof value !== 'object' || value === null) return PUBLIC
  const { namespace, session, subject, kind } = value as Readonly<Record<string, unknown>>
  if (typeof namespace === 'string') return { namespace }
  if (node !== undefined) return PUBLIC
  // The holders of a license and the members of a deadlock may be of several namespaces.
  if (typeof session === 'number' && Array.isArray(parent)) return { session }
  return subject === undefined ? PUBLIC : ofRule({ kind: String(kind) })
}

/** A pattern of `access.rights` is a name, or the beginning of names followed by `*`. */
export function fitsRight(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern
}
