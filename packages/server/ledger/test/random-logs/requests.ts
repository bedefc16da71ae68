// Makes the fields of any request from its schema.
import type { FieldNode, Message, SchemaNode } from '@tranca/protocol'
import type { Random } from '@tranca/tool'

export type Fields = Record<string, unknown>

/** The scalar fields of an earlier request and of its answer, at any depth, by name. */
export type Fact = Readonly<Record<string, string | number | boolean>>

/** Values that make sense for a field of this name. Undefined: the schema and its example decide. */
export type Words = (name: string, fact: Fact) => unknown

export interface Sources {
  readonly random: Random
  readonly words: Words
  /** Fields of a later feature level are left out, unless they are hints. */
  readonly level: number
  readonly wallMs: number
  /** The share of fields that repeat their value in the fact. */
  readonly fidelity: number
}

/** Optional fields without which few requests do anything. */
const usual: ReadonlySet<string> = new Set([
  'spec',
  'scope',
  'company',
  'branch',
  'period',
  'user',
  'host',
  'reason',
  'total',
  'database',
])
const DAY_MS = 86_400_000
const scalarTypes: Partial<Record<SchemaNode['kind'], string>> = {
  integer: 'number',
  float: 'number',
  text: 'string',
  oneOf: 'string',
  boolean: 'boolean',
}

/** A request that follows the fact: a release names the lock, the owner and the token of an earlier grant. */
export function requestOf({ request, example }: Message, fact: Fact, sources: Sources): Fields {
  return fieldsOf(request.fields, example as Fields, fact, sources)
}

/** Later values replace earlier ones of the same name. */
export function factOf(...values: unknown[]): Fact {
  const fact: Record<string, string | number | boolean> = {}
  const visit = (value: unknown, name: string): void => {
    if (Array.isArray(value)) visit(value[0], singular(name))
    else if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean')
      fact[name] = value
    else if (typeof value === 'object' && value !== null && !(value instanceof Uint8Array))
      for (const [inner, item] of Object.entries(value)) if (inner !== 'spec') visit(item, inner)
  }
  for (const value of values) visit(value, '')
  return fact
}

/** The names under which a fact can have values for these fields. */
export function namesIn(fields: readonly FieldNode[]): string[] {
  const namesOf = (node: SchemaNode, name: string): string[] =>
    node.kind === 'list'
      ? namesOf(node.item, singular(name))
      : 'fields' in node
        ? namesIn(node.fields)
        : [name]
  return fields.flatMap(({ node, name }) => namesOf(node, name))
}

function singular(name: string): string {
  return name.replace(/s$/, '')
}

function fieldsOf(
  fields: readonly FieldNode[],
  example: Fields | undefined,
  fact: Fact,
  sources: Sources,
): Fields {
  const made: Fields = {}
  for (const { name, presence, node, level = 1, isHint } of fields) {
    if (level > sources.level && !isHint) continue
    const isKnown = sources.fidelity > 0 && name in fact
    const share = usual.has(name) ? 0.93 : isKnown ? 0.8 : example?.[name] === undefined ? 0.25 : 0.6
    if (presence === 'required' || sources.random.chance(share))
      made[name] = valueFor(node, name, example?.[name], fact, sources)
  }
  if (typeof made.from === 'string' && typeof made.to === 'string' && made.from > made.to)
    [made.from, made.to] = [made.to, made.from]
  return made
}

function valueFor(node: SchemaNode, name: string, example: unknown, fact: Fact, sources: Sources): unknown {
  const { random, words, fidelity, wallMs } = sources
  if (random.chance(fidelity) && fits(node, fact[name])) return fact[name]
  const word = words(name, fact)
  if (fits(node, word)) return word
  switch (node.kind) {
    case 'integer': {
      if (Number(example) > 1e12) return wallMs + random.pick([-5_000, 0, 1_000, DAY_MS])
      const small = random.pick(name.endsWith('Ms') ? [0, 40, 3_000, 3_600_000] : [0, 1, 1, 2, 3, 5])
      return Math.min(node.max, Math.max(node.min, small))
    }
    case 'float':
      return random.pick([0, 0.5, 2])
    case 'boolean':
      return random.chance(0.5)
    case 'true':
      return true
    case 'oneOf':
      return random.pick(node.values)
    case 'text':
      return example ?? random.pick(['y', 'x']).repeat(Math.max(1, node.min))
    case 'address':
      return `n${random.integer(1, 3)}:5555`
    case 'bytes':
      return new Uint8Array(Math.max(1, node.min)).fill(random.below(3))
    case 'list':
      return listOf(node, name, (example as unknown[] | undefined)?.[0], fact, sources)
    case 'struct':
    case 'map':
      return fieldsOf(node.fields, example as Fields | undefined, fact, sources)
    case 'dictionary':
      return { x: valueFor(node.item, '', undefined, fact, sources) }
    case 'choice': {
      const { name: op, fields } = random.pick(node.variants)
      return { op, ...fieldsOf(fields, undefined, fact, sources) }
    }
    case 'free':
      return example ?? 'x'
  }
}

/** Only the first item repeats the fact. */
function listOf(
  { item, min, max, distinct }: Extract<SchemaNode, { kind: 'list' }>,
  name: string,
  example: unknown,
  fact: Fact,
  sources: Sources,
): unknown[] {
  const length = Math.min(max, Math.max(min, sources.random.pick([0, 1, 1, 1, 1, 2, 2, 3])))
  const items = Array.from({ length }, (_, at) =>
    valueFor(item, singular(name), example, fact, at === 0 ? sources : { ...sources, fidelity: 0 }),
  )
  if (distinct === undefined) return items
  return [...new Map(items.map((one) => [distinct === '' ? one : (one as Fields)[distinct], one])).values()]
}

function fits(node: SchemaNode, value: unknown): boolean {
  if (typeof value !== (scalarTypes[node.kind] ?? 'object')) return false
  if (node.kind === 'oneOf') return node.values.includes(value as string)
  if (node.kind !== 'integer' && node.kind !== 'text') return true
  const size = typeof value === 'string' ? value.length : (value as number)
  return node.min <= size && size <= node.max
}
