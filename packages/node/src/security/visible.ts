import type { FieldNode, SchemaNode } from '@tranca/protocol'
import { type Ownership, ownershipIn } from '@tranca/protocol/internal'

/** Whether a caller may see something. */
export type MaySee = (ownership: Ownership) => boolean

/**
 * The one rule for answers: each part that the caller may not see is left out. A list loses the item, an optional field
 * is absent, and a required one is empty. The value itself is not changed, because callers share it.
 *
 * @param fields undefined: the value has no schema, as the detail of a refusal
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
