import type { CommandRequest, DutyRequest } from './contract.ts'
import { duties } from './duties/index.ts'
import type { Message } from './operation.ts'
import { operationList, operations } from './operations/index.ts'
import { fits } from './schema/containers.ts'
import type { FieldNode, SchemaNode } from './schema/schema.ts'

const messages = [...operationList, ...Object.values(duties)] as readonly Message[]

/** The level of the latest rule of the ledger that came without a new operation or field: see `ledger/src/levels.ts`. */
const RULES_LEVEL = 9

/**
 * The abilities of this version as a number: the largest level of its rules, operations and fields. Members report their
 * level when they greet. The ledger has the level that all members support, and requests above it are refused
 * (`levelTooLow`). So no member gets a request that it cannot read, or of which it does not see everything.
 */
export const featureLevel = Math.max(
  RULES_LEVEL,
  ...messages.map(({ level, request }) => Math.max(level, highest(request.fields))),
)

/** Only requests with later fields are looked into. */
const withLaterFields = new Set(
  messages
    .filter(({ request }) => highest(request.fields.filter(({ isHint }) => !isHint)) > 1)
    .map(({ name }) => name),
)

/** The feature level that the cluster needs for this request: that of the operation, and of the fields that it uses. */
export function levelOf(request: CommandRequest | DutyRequest): number {
  const { op } = request
  const message: Message =
    op in duties ? duties[op as DutyRequest['op']] : operations[op as CommandRequest['op']]
  return withLaterFields.has(op) ? levelWithFields(message, request) : message.level
}

/** The same for any message, with a look at each field. */
export function levelWithFields({ level, request }: Message, value: object): number {
  return Math.max(level, used(request.fields, value))
}

function highest(fields: readonly FieldNode[]): number {
  return Math.max(1, ...fields.map(({ level = 1, node }) => Math.max(level, highestIn(node))))
}

function highestIn(node: SchemaNode): number {
  if (node.kind === 'struct' || node.kind === 'map') return highest(node.fields)
  if (node.kind === 'list') return Math.max(node.below?.level ?? 1, highestIn(node.item))
  if (node.kind === 'dictionary') return highestIn(node.item)
  return node.kind === 'choice' ? Math.max(...node.variants.map(({ fields }) => highest(fields))) : 1
}

/** A field with its default says nothing that a member of the version before does not know. */
function used(fields: readonly FieldNode[], value: object): number {
  let most = 1
  for (const { name, fallback, level = 1, isHint, node } of fields) {
    if (isHint) continue
    const item = (value as Record<string, unknown>)[name]
    if (item !== undefined && item !== fallback) most = Math.max(most, level, usedIn(node, item))
  }
  return most
}

function usedIn(node: SchemaNode, value: unknown): number {
  if (node.kind === 'struct' || node.kind === 'map') return used(node.fields, value as object)
  if (node.kind === 'list') {
    const items = value as unknown[]
    const own = node.below === undefined || fits(items, node.below) ? 1 : node.below.level
    return Math.max(own, ...items.map((item) => usedIn(node.item, item)))
  }
  if (node.kind === 'dictionary') {
    return Math.max(1, ...Object.values(value as object).map((item) => usedIn(node.item, item)))
  }
  if (node.kind !== 'choice') return 1
  const { op } = value as { readonly op: string }
  return used(node.variants.find(({ name }) => name === op)!.fields, value as object)
}
