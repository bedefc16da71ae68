// The public surface of a built checkout, one item a line: exports with their members, wire fields, commands and flags,
// settings, routes and metrics. surface-clients.mjs has the clients in other languages.
//
//   node scripts/releases/surface.mjs [CHECKOUT]
//   node scripts/releases/surface.mjs CHECKOUT --record    in the short form of the test data

import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { findInPackage } from '../package-folders.mjs'
import { exportsOf } from './surface-exports.mjs'

/**
 * @param {string} checkout
 * @returns {Promise<string[]>} sorted
 */
export async function surfaceOf(checkout) {
  const root = realpathSync(checkout)
  /** The exports of a compiled module; none if this release does not have it. */
  const load = async (name, module) => {
    const file = findInPackage(root, `${name}/dist/src/${module}.js`)
    return file !== undefined && existsSync(file) ? await import(pathToFileURL(file).href) : undefined
  }
  const lines = [
    ...exportsOf(root),
    ...wireOf(await load('protocol', 'index'), await load('protocol', 'first-release')),
    ...(await commandsOf(load)),
    ...settingsOf('node', (await load('node', 'config/schema')).configSchema),
    ...(await routesOf(load)),
    ...textualOf(root),
  ]
  return [...new Set(lines)].sort()
}

/**
 * The form of a record: items that differ only in their last word share a line, with a tab before these words.
 *
 * @param {readonly string[]} items
 */
export function grouped(items) {
  const groups = new Map()
  for (const item of items) {
    const at = item.lastIndexOf(' ')
    groups.set(item.slice(0, at), [...(groups.get(item.slice(0, at)) ?? []), item.slice(at + 1)])
  }
  return [...groups].map(([head, words]) => `${head}\t${words.join(' ')}\n`).join('')
}

/** Names of operations are not on the wire; codes, places of fields, keys of maps and words are. */
function* wireOf({ operationList, causes }, { firstReleaseResults = {} } = {}) {
  for (const { name, code, request, result } of operationList) {
    yield `wire ${code}`
    yield* fieldsOf(`wire ${code} request`, request.fields, true)
    yield* fieldsOf(`wire ${code} result`, result.fields, true)
    yield* fieldsOf(`wire ${code} result`, firstReleaseResults[name]?.fields ?? [], true)
  }
  for (const cause of Object.keys(causes)) yield `wire cause ${cause}`
}

function* fieldsOf(path, fields, hasPlaces) {
  for (const [place, { name, node }] of fields.entries()) {
    yield* nodeOf(`${path} ${hasPlaces ? `${place}:` : ''}${name}`, node)
  }
}

function* nodeOf(path, node) {
  if (node.fields) yield* fieldsOf(path, node.fields, node.kind === 'struct')
  else if (node.item) yield* nodeOf(path, node.item)
  else if (node.values) yield* node.values.map((value) => `${path} =${value}`)
  else if (node.variants)
    for (const { code, fields } of node.variants) yield* fieldsOf(`${path} ${code}`, fields, true)
  else yield path
}

async function commandsOf(load) {
  const sink = { write: () => true }
  const io = { stdout: sink, stderr: sink, env: {}, now: Date.now, onSignal: () => () => {} }
  const lines = []
  for (const name of ['cli', 'vendor']) {
    const program = (await load(name, 'program')).createProgram(io)
    lines.push(...commandOf(`command ${program.name()}`, program))
    const { exitCodes } = await load(name, 'exit-codes')
    for (const [word, code] of Object.entries(exitCodes))
      lines.push(`exit ${program.name()} ${word} ${code.code ?? code}`)
  }
  return lines
}

function* commandOf(path, command) {
  yield path
  for (const place of command.registeredArguments.keys()) yield `${path} <${place + 1}>`
  for (const { long, short, argChoices = [] } of command.options) {
    for (const flag of [long, short]) if (flag) yield `${path} ${flag}`
    for (const choice of argChoices) yield `${path} ${long}=${choice}`
  }
  for (const child of command.commands) {
    for (const name of [child.name(), ...child.aliases()]) yield* commandOf(`${path} ${name}`, child)
  }
}

/** Walks a zod schema. */
function* settingsOf(path, { def }) {
  const inner = [def.innerType, def.element, def.in, def.valueType, ...(def.options ?? [])]
  for (const schema of inner) if (schema) yield* settingsOf(path, schema)
  for (const value of Object.values(def.entries ?? def.values ?? {})) yield `setting ${path}=${value}`
  for (const [name, schema] of Object.entries(def.shape ?? {})) {
    yield `setting ${path}.${name}`
    yield* settingsOf(`${path}.${name}`, schema)
  }
}

async function routesOf(load) {
  const lines = Object.keys((await load('node', 'admin/pages')).adminPages({})).map(
    (path) => `route admin GET ${path}`,
  )
  const { monitorOptions, monitorSites = [] } = (await load('monitor', 'server/index')) ?? {}
  for (const { method = 'GET', path } of [...(monitorOptions?.().routes ?? []), ...monitorSites])
    lines.push(`route monitor ${path}`, `route monitor ${path} ${method}`)
  for (const [name, module] of [
    ['gateway', 'openapi/document'],
    ['portal', 'server/openapi'],
  ]) {
    const { paths = {} } = (await load(name, module))?.openApi() ?? {}
    for (const [path, methods] of Object.entries(paths)) {
      for (const [method, { parameters = [], requestBody }] of Object.entries(methods)) {
        const route = `route ${name} ${method.toUpperCase()} ${path}`
        const body = Object.keys(requestBody?.content['application/json']?.schema.properties ?? {})
        const fields = [...parameters.map((parameter) => parameter.name ?? parameter.$ref), ...body]
        lines.push(route, ...fields.map((field) => `${route} ${field}`))
      }
    }
  }
  return lines
}

/** What only the source text shows: kind of line, folder, ending of its files, and a pattern whose groups are the names. */
const patterns = [
  ['metric', 'node/src', '.ts', /['`](tranca_[a-z_]+)['`]/g],
  ['variable', 'cli/src', '.ts', /\b(TRANCA_[A-Z_]*[A-Z])\b/g],
  ['command tranca-portal', 'portal/src/program.ts', '', /\.command\('(\w+)'\)|'(--[a-z-]+)/g],
]

function* textualOf(root) {
  for (const [kind, place, ending, pattern] of patterns) {
    const path = findInPackage(root, place)
    if (path === undefined || !existsSync(path)) continue
    const files = place.endsWith('.ts')
      ? [path]
      : readdirSync(path, { recursive: true, withFileTypes: true })
          .filter((entry) => entry.isFile() && entry.name.endsWith(ending))
          .map((entry) => join(entry.parentPath, entry.name))
    for (const file of files) {
      for (const [, ...names] of readFileSync(file, 'utf8').matchAll(pattern))
        yield `${kind} ${names.join('')}`
    }
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const lines = await surfaceOf(process.argv[2] ?? fileURLToPath(new URL('../..', import.meta.url)))
  process.stdout.write(process.argv[3] === '--record' ? grouped(lines) : `${lines.join('\n')}\n`)
}
