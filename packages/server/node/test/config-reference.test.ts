import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { z } from 'zod'
import { configSchema } from '../src/index.ts'

// The reference of the configuration, in both languages, has each field with its default, and no other.

const docs = fileURLToPath(new URL('../../../../../docs/', import.meta.url))

interface Field {
  readonly path: string
  /** Undefined: none, or one that is no single value. */
  readonly fallback: string | undefined
}

interface Node {
  readonly default?: unknown
  readonly properties?: Readonly<Record<string, Node>>
}

/** The fields that have a value of their own; items of lists count as one. */
function fieldsOf({ properties, default: fallback }: Node, path = ''): Field[] {
  if (properties === undefined)
    return [{ path, fallback: typeof fallback === 'object' ? undefined : fallback?.toString() }]
  return Object.entries(properties).flatMap(([name, node]) => fieldsOf(node, path ? `${path}.${name}` : name))
}

const schema = z.toJSONSchema(configSchema, { io: 'input', unrepresentable: 'any' }) as unknown as Node
const fields = fieldsOf(schema)

/** The lines of the table, by the fields in their first cell. */
function linesOf(page: string, title: string): Map<string, string> {
  const text = readFileSync(`${docs}${page}`, 'utf8')
  const section = text.split('\n## ').find((part) => part.startsWith(`${title}\n`))!
  const lines = new Map<string, string>()
  for (const [line, names] of section.matchAll(/^\| (`.*?) \|.*$/gm))
    for (const [, name] of names!.matchAll(/`(.+?)`/g)) lines.set(name!, line)
  return lines
}

for (const [page, title] of [
  ['configuration.md', 'Configuration reference'],
  ['pt-BR/configuracao.md', 'Referência da configuração'],
] as const) {
  t.test(page, async (t) => {
    const lines = linesOf(page, title)
    for (const { path, fallback } of fields) {
      // Small ones may stand in the line of the group that they are in.
      const group = path.slice(0, path.lastIndexOf('.'))
      const name = path.slice(group.length + 1)
      const grouped = lines.get(group)
      const line = lines.get(path) ?? (grouped?.includes(name) ? grouped : undefined)
      t.ok(
        line?.includes(fallback ?? ''),
        `${path}${fallback === undefined ? '' : `, by default ${fallback}`}`,
      )
    }
    for (const name of lines.keys()) {
      const isKnown = fields.some(({ path }) => path === name || path.startsWith(`${name}.`))
      t.ok(isKnown || /^members\[\]\.(id|name|peer|client|place|witness)$/.test(name), `${name} is a field`)
    }
  })
}
