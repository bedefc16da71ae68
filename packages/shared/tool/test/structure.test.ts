import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, normalize, relative } from 'node:path'
import t from 'tap'
import { home, packageFolders } from './repository.ts'

/**
 * The structure of this repository: imports run one way between packages, between files, and between the folders of
 * a node. `TRANCA_UPDATE=1` writes the table of packages in packages/README.md anew.
 */

const page = join(home, 'packages', 'README.md')

/** What every folder of a node may import. */
const ground = ['errors.ts', 'limits.ts', 'version.ts']

/** Folders of packages/server/node/src: each may import from those before it. What stands in none of them comes last. */
const nodeFolders = [
  'texts',
  'config',
  'environment',
  'security',
  'replica',
  'parts',
  'peers',
  'relay',
  'licenses',
  'activation',
  'members',
  'memory',
  'address',
  'hardlock',
  'recovery',
  'audit',
  'duties',
  'history',
  'clients',
  'admin',
  'assembly',
]

/** The groups of packages, and the other groups that each may use. */
const groups: Record<string, readonly string[]> = {
  shared: [],
  clients: ['shared'],
  server: ['clients', 'shared'],
  vendor: ['shared'],
  testing: ['server', 'vendor', 'clients', 'shared'],
  tools: ['testing', 'server', 'vendor', 'clients', 'shared'],
}

/** The groups of the packages whose paths are public, and which therefore lie outside the folder of their group. */
const groupsAtTop: Record<string, string> = {
  bench: 'tools',
  cli: 'server',
  'raft-ts': 'server',
  vendor: 'vendor',
  portal: 'vendor',
}

function groupOf(folder: string): string {
  const name = basename(folder)
  if (dirname(folder) === 'packages' && name.startsWith('client')) return 'clients'
  return groupsAtTop[name] ?? basename(dirname(folder))
}

interface Package {
  readonly group: string
  readonly name: string
  readonly folder: string
  readonly description: string
  /** Packages of this repository that ship with it. */
  readonly knows: readonly string[]
}

const SCOPE = '@tranca/'
/** The command line goes by the product's name. */
const scopedName = (name: string) => (name === 'tranca' ? `${SCOPE}cli` : name)
const own = (dependencies: Record<string, string> = {}) =>
  Object.keys(dependencies)
    .map(scopedName)
    .filter((name) => name.startsWith(SCOPE))
    .map((name) => name.slice(SCOPE.length))

const packages: Package[] = packageFolders().map((folder) => {
  const read = JSON.parse(readFileSync(join(home, folder, 'package.json'), 'utf8'))
  return {
    name: basename(folder),
    folder,
    group: groupOf(folder),
    description: read.description,
    knows: own(read.dependencies),
  }
})

/** One way around, if there is any: each knows the next, and the last the first. */
function circle(graph: ReadonlyMap<string, readonly string[]>): string[] {
  const done = new Set<string>()
  const path: string[] = []
  const visit = (one: string): string[] => {
    if (path.includes(one)) return [...path.slice(path.indexOf(one)), one]
    if (done.has(one)) return []
    path.push(one)
    for (const next of graph.get(one) ?? []) {
      const found = visit(next)
      if (found.length > 0) return found
    }
    path.pop()
    done.add(one)
    return []
  }
  for (const one of graph.keys()) {
    const found = visit(one)
    if (found.length > 0) return found
  }
  return []
}

/** Static and dynamic imports. */
const imported = /^(?:import|export)\b[^'"]*?'(\.[^']+)'|\bimport\('(\.[^']+)'\)/gm

/** The sources of a package, with the files that each imports. `onlyAtRunTime` leaves out imports of types. */
function importsOf(folder: string, onlyAtRunTime = false): Map<string, string[]> {
  const graph = new Map<string, string[]>()
  const source = join(home, folder, 'src')
  for (const entry of readdirSync(source, { recursive: true, encoding: 'utf8' })) {
    if (!/\.tsx?$/.test(entry)) continue
    const all = [...readFileSync(join(source, entry), 'utf8').matchAll(imported)]
    const found = onlyAtRunTime ? all.filter(([text]) => !/^(import|export) type\b/.test(text)) : all
    graph.set(
      entry,
      found.map(([, always, later]) => normalize(join(dirname(entry), (always ?? later)!))),
    )
  }
  return graph
}

t.test('no package knows, by a way around, itself', async (t) => {
  const graph = new Map(packages.map(({ name, knows }) => [name, knows]))
  t.strictSame(circle(graph), [])
})

t.test('packages use only the groups below their own', async (t) => {
  t.strictSame(
    packages.filter(({ group }) => !(group in groups)),
    [],
    'each is in the folder of a group, or in the list of the others',
  )
  const upward = packages.flatMap(({ name, group, knows }) => {
    const allowed = [group, ...groups[group]!]
    const wrong = packages.filter((other) => knows.includes(other.name) && !allowed.includes(other.group))
    return wrong.map((other) => `${name} -> ${other.name}`)
  })
  t.strictSame(upward, [])
})

t.test('a package imports only packages that its package.json names', async (t) => {
  for (const { name, folder, knows } of packages) {
    const source = join(home, folder, 'src')
    if (!existsSync(source)) continue
    for (const entry of readdirSync(source, { recursive: true, encoding: 'utf8' })) {
      if (!/\.tsx?$/.test(entry)) continue
      const text = readFileSync(join(source, entry), 'utf8')
      for (const [, scoped] of text.matchAll(
        /(?:^import |\bfrom |\bimport\()'(@tranca\/[\w-]+|tranca)\b/gm,
      )) {
        const other = scopedName(scoped!).slice(SCOPE.length)
        if (other !== name && !knows.includes(other)) t.fail(`${folder}/src/${entry} imports ${scoped}`)
      }
    }
  }
})

/** The imports that leave a folder and lead back to their file. */
function circlesAcrossFolders(graph: ReadonlyMap<string, readonly string[]>): string[] {
  const reached = new Map<string, Set<string>>()
  const reachedFrom = (start: string): Set<string> => {
    if (reached.has(start)) return reached.get(start)!
    const files = new Set([start])
    for (const file of files) for (const next of graph.get(file) ?? []) files.add(next)
    reached.set(start, files)
    return files
  }
  return [...graph].flatMap(([file, targets]) =>
    targets
      .filter((target) => dirname(target) !== dirname(file) && reachedFrom(target).has(file))
      .map((target) => `${file} -> ${target}`),
  )
}

t.test('imports make no circle at run time, and circles of types stay within one folder', async (t) => {
  const sample = (last: string) =>
    new Map([
      ['a/x', ['a/y']],
      ['a/y', [last]],
      [last, ['a/x']],
    ])
  t.strictSame(circlesAcrossFolders(sample('a/z')), [])
  t.strictSame(circlesAcrossFolders(sample('b/z')), ['a/y -> b/z', 'b/z -> a/x'])
  for (const { folder } of packages) {
    if (!existsSync(join(home, folder, 'src'))) continue
    t.strictSame(circle(importsOf(folder, true)), [], folder)
    t.strictSame(circlesAcrossFolders(importsOf(folder)), [], folder)
  }
})

t.test('folders of a node import downward only', async (t) => {
  const rank = (file: string) => {
    const [folder, ...rest] = file.split('/')
    const at = nodeFolders.indexOf(folder!)
    if (rest.length > 0 && at < 0) t.fail(`the folder ${folder} is not in the order of this test`)
    return at < 0 ? nodeFolders.length : at
  }
  for (const [file, targets] of importsOf('packages/server/node')) {
    for (const target of targets) {
      if (ground.includes(target) || rank(target) <= rank(file)) continue
      t.fail(`${file} imports ${target}, which stands above it`)
    }
  }
})

t.test('the README of the node names all of its folders', async (t) => {
  const text = readFileSync(join(home, 'packages/server/node/README.md'), 'utf8')
  const named = [...text.matchAll(/^\| \[`([\w-]+)\/`\]/gm)].map(([, folder]) => folder!)
  t.strictSame(named.sort(), [...nodeFolders].sort())
})

t.test('each folder of ledger, node and client has a README', async (t) => {
  const folders = packages
    .filter(({ name }) => ['ledger', 'node', 'client'].includes(name))
    .flatMap(({ folder }) =>
      readdirSync(join(home, folder, 'src'), { withFileTypes: true })
        .filter((entry) => entry.isDirectory())
        .map(({ name }) => `${folder}/src/${name}`),
    )
  t.ok(folders.length > 0)
  t.strictSame(
    folders.filter((folder) => !existsSync(join(home, folder, 'README.md'))),
    [],
  )
})

t.test('the map of the packages is that of their package.json files', async (t) => {
  const [begin, end] = ['<!-- made from the package.json files -->\n', '<!-- end -->']
  const text = readFileSync(page, 'utf8')
  const from = text.indexOf(begin) + begin.length
  const to = text.indexOf(end)
  t.ok(from >= begin.length && to >= from, 'it has a place for the table')
  const made = tableOf(packages)
  if (process.env.TRANCA_UPDATE) writeFileSync(page, text.slice(0, from) + made + text.slice(to))
  else t.equal(text.slice(from, to), made, `${relative(home, page)}: TRANCA_UPDATE=1 writes it anew`)
})

function tableOf(packages: readonly Package[]): string {
  const sections = Object.entries(groups).map(([group, uses]) => {
    const rows = packages
      .filter((one) => one.group === group)
      .map(({ name, description, folder }) => `| [\`${name}\`](../${folder}) | ${description} |`)
    const may = `May use: ${uses.join(', ') || 'no other group'}.`
    return [`## ${group}`, '', may, '', '| package | what it is |', '|---|---|', ...rows, ''].join('\n')
  })
  return `\n${sections.join('\n')}\n`
}
