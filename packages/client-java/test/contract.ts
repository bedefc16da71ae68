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

// Makes the client's resources: `npm run contract -w @tranca/client-java`. Contract.java and Dialect.java read them, and say what
// the signs mean.

const folder = new URL('../../src/main/resources/tranca/', import.meta.url)
const resources = { 'contract.txt': contractText, 'dialects.txt': dialectsText, 'mistakes.txt': mistakesText }

/** The resources that differ from their sources. */
export function staleResources(): string[] {
  return Object.entries(resources)
    .filter(([name, text]) => readFileSync(new URL(name, folder), 'utf8') !== text())
    .map(([name]) => name)
}

function dialectsText(): string {
  const { useWithServer, commit } = sessionSqlOf(dialects[0]!)!.quick!
  const all = [{ ...dialects[0]!, useWithServer, commit }, ...dialects.slice(1)]
  const lines = all.flatMap(({ name, ...statements }) => [
    '',
    `name ${name}`,
    ...Object.entries(statements).flatMap(([key, sql]) =>
      [sql].flat().flatMap((one) => (one === '' ? [] : `${key} ${one}`)),
    ),
  ])
  return ['// Made from packages/client/src/database/dialects.ts: do not edit.', ...lines, ''].join('\n')
}

function mistakesText(): string {
  const lines = Object.entries(mistakeTexts).map(
    ([name, { code, text }]) => `${name} ${code} ${text.replaceAll('\n', '\\n')}`,
  )
  const codes = Object.entries(errorCodes).map(([kind, list]) => `codes.${kind} ${list.join(' ')}`)
  return ['// Made from packages/client/src/database: do not edit.', ...lines, ...codes, ''].join('\n')
}

function contractText(): string {
  const operations = operationList as readonly Operation[]
  return [
    '// The contract as this client uses it. Made from the schemas of packages/shared/protocol: do not edit.',
    `number version ${versions.max}`,
    ...(['authSizeMax', 'confirmationsMax', 'frameSizeMax', 'waitMaxMs'] as const).map(
      (name) => `number ${name} ${limits[name]}`,
    ),
    ...Object.keys(nodeCauses).map((cause) => `cause ${cause}`),
    ...operations.map(
      ({ name, code, kind, request, result }) =>
        `${kind} ${name} ${code} ${row(request.fields)} ${row(result.fields)}`,
    ),
    ...eventList.map(({ code, name, row: { fields } }) => `event ${name} ${code} ${row(fields)}`),
    '',
  ].join('\n')
}

function row(fields: readonly FieldNode[]): string {
  return `(${fieldsOf(fields)})`
}

/** A field that is its own form on the wire is only a name. */
function fieldsOf(fields: readonly FieldNode[]): string {
  return fields
    .map(({ name, node }) => {
      const form = schema(node)
      return form === '' ? name : `${name}:${form}`
    })
    .join(',')
}

function schema(node: SchemaNode): string {
  switch (node.kind) {
    case 'oneOf':
      return `<${node.values.join('|')}>`
    case 'list': {
      const item = schema(node.item)
      return item === '' ? '' : `[${item}]`
    }
    case 'struct':
      return row(node.fields)
    case 'map':
      return `{${fieldsOf(node.fields)}}`
    case 'choice':
      return `#(${node.variants.map(({ code, name, fields }) => `${name} ${code} ${row(fields)}`).join(',')})`
    default:
      return ''
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const [name, text] of Object.entries(resources)) writeFileSync(new URL(name, folder), text())
}
