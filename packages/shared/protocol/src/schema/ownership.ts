import type { Presence, Schema, SchemaNode } from './schema.ts'

// This file defines which namespace or client each part of a response belongs to. A member omits each part that the
// caller has no right to see.

/** The rights that a caller needs to see a part of a response. The caller must satisfy every field that is set. */
export interface Ownership {
  /** The namespace to which the caller needs the right. `''` means all namespaces. */
  readonly namespace?: string | undefined
  /** The id of a session. The caller needs the right to that session's namespace. */
  readonly session?: number
  /** The name of a credential. The caller must use that credential, or have the right to all namespaces. */
  readonly credential?: string
  /**
   * The kind of thing that `name` names: `lock`, `code`, `semaphore` or `sequence`. The caller needs the right to that
   * name. Names of other kinds need no right.
   */
  readonly kind?: string
  readonly name?: string
  /** True if the data may contain any name. Only callers whose rights are not restricted at all may see the data. */
  readonly hasAnyName?: true
}

export const WHOLE_CLUSTER: Ownership = { namespace: '' }
export const PUBLIC: Ownership = {}

type Declaration<T, Parent> = (value: T, parent: Parent) => Ownership

const declarations = new WeakMap<SchemaNode, Declaration<never, never>>()

/**
 * Returns a copy of a schema that declares which rights a caller needs to see its values. An object with a field
 * `namespace` needs no declaration, because it belongs to that namespace.
 */
export function owned<T, P extends Presence, I, Parent>(
  schema: Schema<T, P, I>,
  ownership: Declaration<T, Parent>,
): Schema<T, P, I> {
  const node = { ...schema.node }
  declarations.set(node, ownership)
  return { ...schema, node }
}

/**
 * Marks a schema as visible only to callers with the right to all namespaces, because its values may contain names from
 * any namespace.
 */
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

/**
 * Returns the rights that a caller needs to see a license rule. A `reserve` or `include` rule names the other consumers
 * that it favors, so it needs the right to all namespaces. Any other rule is about the consumer that it limits, and is
 * public.
 */
export function ofRule({ kind }: { readonly kind: string }): Ownership {
  return kind === 'reserve' || kind === 'include' ? WHOLE_CLUSTER : PUBLIC
}

/** Returns the rights that a caller needs to see an event, or a line of the cluster's history. */
export function ownershipOfEvent(event: {
  readonly namespace?: string | undefined
  readonly kind: string
  readonly name: string
  readonly value?: string | undefined
}): Ownership {
  const { namespace, kind, name, value = '' } = event
  // In a `holding.taken` event, the kind of the thing (lock, code or semaphore) is the first word of `value`. In any
  // other event, it is the part of `kind` before the dot.
  return { namespace, name, kind: (kind === 'holding.taken' ? value : kind).split(/[ .]/, 1)[0]! }
}

/**
 * Returns the rights that a caller needs to see one value in a response.
 *
 * @param node the value's schema; undefined if the value has none, as in the details of a refusal
 */
export function ownershipIn(node: SchemaNode | undefined, value: unknown, parent: object): Ownership {
  const declared = node && declarations.get(node)
  if (declared !== undefined) return declared(value as never, parent as never)
  if (typeof value !== 'object' || value === null) return PUBLIC
  const { namespace, session, subject, kind } = value as Readonly<Record<string, unknown>>
  if (typeof namespace === 'string') return { namespace }
  if (node !== undefined) return PUBLIC
  // In a refusal, the listed license holders or deadlock participants may be from several namespaces. So each list item
  // needs the right to the namespace of its session.
  if (typeof session === 'number' && Array.isArray(parent)) return { session }
  return subject === undefined ? PUBLIC : ofRule({ kind: String(kind) })
}

/**
 * Returns true if a name matches a pattern of the setting `access.rights`. A pattern is an exact name, or a prefix
 * followed by `*`.
 */
export function fitsRight(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern
}
