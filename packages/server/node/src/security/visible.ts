import type { FieldNode, SchemaNode } from '@tranca/protocol'
import { type Ownership, ownershipIn } from '@tranca/protocol/internal'

/**
 * A function that returns true if the caller may see a part of a response. `ownership` says what the part belongs to,
 * such as a namespace.
 */
export type MaySee = (ownership: Ownership) => boolean

/**
 * Returns a copy of a response without the parts that the caller may not see. This is the single rule for filtering
 * responses. A hidden list item is removed, a hidden optional field is left out, and a hidden required field is empty.
 * The original value is not modified, because several callers share it.
 *
 * @param fields the schema of the value's fields, or undefined if the value has no schema, like the detail of a refusal
 */
export function visible<T extends object>(
  value: T,
  fields: readonly FieldNode[] | undefined,
  maySee: MaySee,
): T {
  const shown: Record<string, unknown> = {}
  for (const [name, item] of Object.entries(value)) {
    if (item === undefined) continue
    const field = fields?.find((one) => one.name === name)
    if (maySee(ownershipIn(field?.node, item, value))) shown[name] = visibleIn(item, field?.node, maySee)
    else if (field?.presence === 'required') shown[name] = Array.isArray(item) ? [] : ''
  }
  return shown as T
}

function visibleIn(value: unknown, node: SchemaNode | undefined, maySee: MaySee): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
  if (!Array.isArray(value)) return visible(value, node && 'fields' in node ? node.fields : undefined, maySee)
  const itemNode = node?.kind === 'list' ? node.item : undefined
  return value
    .filter((item) => maySee(ownershipIn(itemNode, item, value)))
    .map((item) => visibleIn(item, itemNode, maySee))
}
