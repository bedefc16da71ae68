import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { dialects, errorCodes, mistakeTexts, sessionSqlOf } from '@tranca/client/internal'
import {
  eventList,
  type FieldNode,
  limits,
  nodeCauses,
  type Operation,
  operationList,
  type SchemaNode,
  versions,
} from '@tranca/protocol'

// Makes tranca/_contract.py of the protocol's schemas, and tranca/_dialects.py of the SQL that all clients share:
// `npm run contract -w @tranca/client-python`.

const path = fileURLToPath(new URL('../../tranca/_contract.py', import.meta.url))
const dialectsPath = fileURLToPath(new URL('../../tranca/_dialects.py', import.meta.url))
const widthMax = 110
const indent = '    '

/** An expression: text, or a call or dictionary with parts that can stand in lines of their own. */
type Expression = string | { readonly open: string; readonly parts: readonly Part[]; readonly close: string }
type Part = { readonly key?: string; readonly value: Expression }

const used = ['authSizeMax', 'confirmationsMax', 'frameSizeMax'] as const

export function contractText(): string {
  const operations = (operationList as readonly Operation[]).map(({ name, code, kind, request, result }) => ({
    key: quoted(name),
    value: call('Operation', [String(code), quoted(kind), row(request.fields), row(result.fields)]),
  }))
  const events = eventList.map(({ code, name, row: { fields } }) => ({
    key: String(code),
    value: call('', [quoted(name), row(fields as readonly FieldNode[])]),
  }))
  return [
    '"""The contract as this client uses it. Made from the schemas of packages/shared/protocol: do not edit."""\n',
    'from collections import namedtuple\n',
    'from ._schema import Choice, Keyed, ListOf, OneOf, Row\n',
    'Operation = namedtuple("Operation", "code kind request result")\n',
    `VERSION = ${versions.max}\n`,
    `LIMITS = ${printed(dictionary(used.map((name) => ({ key: quoted(name), value: String(limits[name]) }))), 0)}\n`,
    '# Refusals of a node: it has not done the request, and they prove nothing about the session.',
    `NODE_CAUSES = ${printed({ open: '{', parts: Object.keys(nodeCauses).map((cause) => ({ value: quoted(cause) })), close: '}' }, 0)}\n`,
    `OPERATIONS = ${printed(dictionary(operations), 0, true)}\n`,
    `EVENTS = ${printed(dictionary(events), 0, true)}\n`,
  ].join('\n')
}

export function contractFile(): string {
  return readFileSync(path, 'utf8')
}

export function dialectsText(): string {
  const snake = (name: string) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)
  const fields = Object.entries(dialects[0]!).map(([name, sql]) => ({
    name: name as keyof (typeof dialects)[number],
    type: typeof sql === 'string' ? 'str' : 'list[str]',
  }))
  const entries = dialects.map((dialect) => {
    const lines = fields.map(({ name }) => `        ${snake(name)}=${JSON.stringify(dialect[name])},\n`)
    return `    Dialect(\n${lines.join('')}    ),\n`
  })
  const quick = sessionSqlOf(dialects[0]!)!.quick!
  return [
    '"""The SQL of each engine, and the code and text of each mistake. Made from packages/client/src/database: do not edit."""\n',
    'from typing import NamedTuple\n\n',
    'class Dialect(NamedTuple):',
    ...fields.map(({ name, type }) => `    ${snake(name)}: ${type}`),
    `\n\nDIALECTS = [\n${entries.join('')}]\n`,
    '# Cheaper statements for the first dialect.',
    ...(['useWithServer', 'transactionId'] as const).map(
      (name) => `${snake(name).toUpperCase()} = ${quoted(quick[name])}`,
    ),
    `\nERROR_CODES = ${JSON.stringify(errorCodes)}\n`,
    'MISTAKES = {',
    ...Object.entries(mistakeTexts).map(
      ([name, { code, text }]) => `    "${name}": ("${code}", ${quoted(text)}),`,
    ),
    '}\n',
  ].join('\n')
}

export function dialectsFile(): string {
  return readFileSync(dialectsPath, 'utf8')
}

function row(fields: readonly FieldNode[]): Expression {
  return call('Row', fieldsOf(fields))
}

/** A name for a field that is its own form on the wire, else a pair. */
function fieldsOf(fields: readonly FieldNode[]): Expression[] {
  return fields.map(({ name, node }) => {
    const form = schema(node)
    return form === 'PLAIN' ? quoted(name) : call('', [quoted(name), form])
  })
}

function schema(node: SchemaNode): Expression {
  switch (node.kind) {
    case 'oneOf':
      return call('OneOf', node.values.map(quoted))
    case 'list':
      return schema(node.item) === 'PLAIN' ? 'PLAIN' : call('ListOf', [schema(node.item)])
    case 'struct':
      return row(node.fields)
    case 'map':
      return call('Keyed', fieldsOf(node.fields))
    case 'choice': {
      const variants = node.variants.map(({ code, name, fields }) => ({
        key: quoted(name),
        value: call('', [String(code), row(fields)]),
      }))
      return call('Choice', [dictionary(variants)])
    }
    default:
      return 'PLAIN'
  }
}

function call(name: string, values: readonly Expression[]): Expression {
  return { open: `${name}(`, parts: values.map((value) => ({ value })), close: ')' }
}

function dictionary(parts: readonly Part[]): Expression {
  return { open: '{', parts, close: '}' }
}

function quoted(text: string): string {
  return JSON.stringify(text)
}

/** In one line if it fits, else each part in its own. */
function printed(expression: Expression, column: number, isLong = false): string {
  if (typeof expression === 'string') return expression
  const { open, parts, close } = expression
  const partText = ({ key, value }: Part, at: number) => {
    const before = key === undefined ? '' : `${key}: `
    return before + printed(value, at + before.length)
  }
  const line = `${open}${parts.map((part) => partText(part, Number.NEGATIVE_INFINITY)).join(', ')}${close}`
  if (!isLong && column + line.length <= widthMax) return line
  const margin = indent.repeat(Math.max(0, depth) + 1)
  depth++
  const lines = parts.map((part) => `${margin}${partText(part, margin.length + 1)},\n`)
  depth--
  return `${open}\n${lines.join('')}${indent.repeat(Math.max(0, depth))}${close}`
}

let depth = 0

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  writeFileSync(path, contractText())
  writeFileSync(dialectsPath, dialectsText())
}
