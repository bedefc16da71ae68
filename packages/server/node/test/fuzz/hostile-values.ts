import { Buffer } from 'node:buffer'
import { type FieldNode, type SchemaNode, Writer } from '@tranca/protocol'

/** Decisions out of a run's bytes: when they are used up, all are the first choice. */
export class Choices {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  get areLeft(): boolean {
    return this.#at < this.#bytes.length
  }

  take(count: number): number {
    return (this.#bytes[this.#at++] ?? 0) % count
  }

  one<T>(of: readonly T[]): T {
    return of[this.take(of.length)]!
  }
}

const lock = '🔒'

/** What no field, or few, can hold; as it would stand on the wire. */
const hostile: readonly Buffer[] = [
  bytesOf((writer) => writer.integer(-1)),
  bytesOf((writer) => writer.integer(Number.MAX_SAFE_INTEGER)),
  Buffer.from('cfffffffffffffffff', 'hex'),
  bytesOf((writer) => writer.float(0.5)),
  Buffer.from('cb7ff8000000000000', 'hex'),
  bytesOf((writer) => writer.text('')),
  bytesOf((writer) => writer.text(lock.repeat(100))),
  bytesOf((writer) => writer.text(`x${lock.repeat(100)}`)),
  bytesOf((writer) => writer.text('x'.repeat(70_000))),
  bytesOf((writer) => writer.text('a\u0000b')),
  bytesOf((writer) => writer.text('__proto__')),
  bytesOf((writer) => writer.text('[1'.repeat(5_000))),
  bytesOf((writer) => writer.text('['.repeat(9_000) + ']'.repeat(9_000))),
  bytesOf((writer) => writer.bytes(Buffer.alloc(3))),
  Buffer.from('a3eda0bd', 'hex'),
  Buffer.from('a1ff', 'hex'),
  Buffer.from('c1', 'hex'),
  Buffer.from('c0', 'hex'),
  Buffer.from('d40100', 'hex'),
  Buffer.from('dfffffffff', 'hex'),
  Buffer.concat([Buffer.alloc(500, 0x91), Buffer.of(0x90)]),
  Buffer.from('81a1610190', 'hex').subarray(0, 4),
]

const addresses = ['127.0.0.1:1', '[::1]:9', 'localhost:65535']
const badAddresses = [
  '127.0.0.1',
  '127.0.0.1:70000',
  'http://a:1',
  '1.2.3:4',
  ' a:1',
  '0.0.0.0:5',
  '::1:5',
  'a:0',
]
const texts = [
  'A',
  'B',
  'NF',
  'u1',
  'production',
  lock,
  'ç',
  'x'.repeat(512),
  '000001',
  '0',
  ' ',
  'a ',
] as const

function bytesOf(write: (writer: Writer) => void): Buffer {
  const writer = new Writer()
  write(writer)
  return Buffer.from(writer.take())
}

/** One value for a place: as in the example, valid, at the bounds, or hostile. */
function writeNode(writer: Writer, node: SchemaNode, choices: Choices, example: unknown): void {
  const kind = choices.take(10)
  if (kind === 9) return writer.raw(choices.one(hostile))
  if (kind === 8) return writer.nil()
  if (kind < 5 && example !== undefined && node.kind !== 'address')
    return writeExample(writer, node, choices, example)
  switch (node.kind) {
    case 'integer':
      return writer.integer(kind < 7 ? bounded(node, choices) : choices.one([node.min, node.max]))
    case 'float':
      return writer.float(choices.one([0, 1.5, -1e300]))
    case 'boolean':
    case 'true':
      return writer.boolean(choices.take(2) === 0)
    case 'text':
      return writer.text(
        kind < 7 ? choices.one(texts) : 'y'.repeat(choices.one([node.min, Math.min(node.max, 9_999)])),
      )
    case 'address':
      return writer.text(choices.one(kind < 7 ? addresses : badAddresses))
    case 'oneOf':
      return writer.integer(choices.take(node.values.length + 1))
    case 'bytes':
      return writer.bytes(Buffer.alloc(choices.one([node.min, Math.min(node.max, 300)]), choices.take(4)))
    case 'list': {
      const size = kind < 7 ? choices.take(4) : choices.one([node.min, Math.min(node.max + 1, 70)])
      writer.arrayHeader(size)
      for (let at = 0; at < size; at++) writeNode(writer, node.item, choices, undefined)
      return
    }
    case 'struct':
    case 'map':
      return writeFields(writer, node, choices, {})
    case 'free':
      return writer.raw(choices.one(hostile))
    case 'dictionary':
      writer.mapHeader(1)
      writer.text(choices.one(texts))
      return writeNode(writer, node.item, choices, undefined)
    case 'choice': {
      const variant = choices.one(node.variants)
      writer.arrayHeader(1 + variant.fields.length)
      writer.integer(variant.code)
      for (const field of variant.fields) writeNode(writer, field.node, choices, undefined)
    }
  }
}

function bounded({ min, max }: { min: number; max: number }, choices: Choices): number {
  return Math.min(max, Math.max(min, choices.one([1, 2, 0, 3, 5, 40, 1_000, 30_000])))
}

/** The fields of a struct or map, in an array or map of their own. */
function writeFields(
  writer: Writer,
  node: { readonly kind: 'struct' | 'map'; readonly fields: readonly FieldNode[] },
  choices: Choices,
  example: Readonly<Record<string, unknown>>,
): void {
  if (node.kind === 'struct') writer.arrayHeader(node.fields.length)
  else writer.mapHeader(node.fields.length)
  for (const field of node.fields) {
    if (node.kind === 'map') writer.text(field.name)
    writeField(writer, field, choices, example[field.name])
  }
}

/** A field of a request, whose example may leave it out. */
export function writeField(writer: Writer, field: FieldNode, choices: Choices, example: unknown): void {
  const isLeftOut = example === undefined && field.presence !== 'required' && choices.take(3) === 0
  if (isLeftOut) writer.nil()
  else writeNode(writer, field.node, choices, example)
}

function writeExample(writer: Writer, node: SchemaNode, choices: Choices, example: unknown): void {
  switch (node.kind) {
    case 'integer':
      return writer.integer(example as number)
    case 'float':
      return writer.float(example as number)
    case 'boolean':
    case 'true':
      return writer.boolean(example as boolean)
    case 'oneOf':
      return writer.integer(node.values.indexOf(example as string))
    case 'bytes':
      return writer.bytes(example as Uint8Array)
    case 'list': {
      const items = example as readonly unknown[]
      writer.arrayHeader(items.length)
      for (const item of items) writeNode(writer, node.item, choices, item)
      return
    }
    case 'struct':
    case 'map':
      return writeFields(writer, node, choices, example as Readonly<Record<string, unknown>>)
    case 'choice': {
      const { op, ...fields } = example as { op: string; [field: string]: unknown }
      const variant = node.variants.find(({ name }) => name === op)!
      writer.arrayHeader(1 + variant.fields.length)
      writer.integer(variant.code)
      for (const field of variant.fields) writeField(writer, field, choices, fields[field.name])
      return
    }
    default:
      return writer.text(String(example))
  }
}
