import type { FieldNode, SchemaNode } from '@tranca/protocol'
import { toJson } from '../routes/fields.ts'
import type { JsonSchema } from '../routes/reads-of.ts'

/**
 * Converts the type of an operation's field into a JSON schema (2020-12). The schema describes the JSON form that
 * `routes/fields.ts` reads and writes.
 */
export function schemaOf(node: SchemaNode): JsonSchema {
  switch (node.kind) {
    case 'integer':
      return { type: 'integer', minimum: node.min, maximum: node.max }
    case 'float':
      return { type: 'number' }
    case 'boolean':
      return { type: 'boolean' }
    case 'true':
      return { const: true }
    case 'text':
      return { type: 'string', ...(node.min > 0 && { minLength: node.min }), maxLength: node.max }
    case 'address':
      return { type: 'string', description: '`host:port`' }
    case 'oneOf':
      return { type: 'string', enum: [...node.values] }
    case 'bytes':
      return { type: 'string', contentEncoding: 'base64' }
    case 'list':
      return {
        type: 'array',
        items: schemaOf(node.item),
        ...(node.min > 0 && { minItems: node.min }),
        maxItems: node.max,
      }
    case 'struct':
    case 'map':
      return objectOf(node.fields)
    case 'free':
      return {}
    case 'dictionary':
      return { type: 'object', additionalProperties: schemaOf(node.item) }
    case 'choice':
      return {
        oneOf: node.variants.map(({ name, fields }) => {
          const { properties, required = [] } = objectOf(listedFields(name, fields))
          return {
            type: 'object',
            properties: { op: { const: name }, ...properties },
            required: ['op', ...required],
          }
        }),
      }
  }
}

/** The fields of `lock.acquire` that only the gateway itself and the libraries of 0.6.0 send. */
const unlisted: ReadonlySet<string> = new Set(['ownerless', 'ofTask', 'within', 'scoped', 'inside', 'unsure'])

/** Returns those fields of an operation that the document teaches. */
export function listedFields(op: string, fields: readonly FieldNode[]): readonly FieldNode[] {
  if (op === 'sequence.next' || op === 'sequence.reserve')
    return fields.filter(({ name }) => name !== 'omitted' && name !== 'doubts')
  return op === 'lock.acquire' ? fields.filter(({ name }) => !unlisted.has(name)) : fields
}

type ObjectSchema = {
  readonly type: 'object'
  readonly properties: Readonly<Record<string, JsonSchema>>
  readonly required?: readonly string[]
}

export function objectOf(fields: readonly FieldNode[]): ObjectSchema {
  const required = fields.filter(({ presence }) => presence === 'required').map(({ name }) => name)
  return {
    type: 'object',
    properties: Object.fromEntries(fields.map((field) => [field.name, fieldSchema(field)])),
    ...(required.length > 0 && { required }),
  }
}

export function fieldSchema({ node, doc, presence, fallback }: FieldNode): JsonSchema {
  return {
    ...schemaOf(node),
    ...(doc !== '' && { description: doc }),
    ...(presence === 'default' && { default: toJson(fallback) }),
  }
}
