/** The kinds of names that a manual can teach, and how to list all names of each kind that a built checkout has. */
import { copyFileSync, mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Command } from 'commander'
import { output } from '../command.ts'
import { condaProgram, dotnetIn, dotnetSettings, findDotnet } from '../dotnet.ts'
import { exportedNames, settingNames } from './typescript.ts'

export interface Kind {
  /** The paths of the pages that can teach these names. */
  readonly pages: RegExp
  /** For a library: the languages of its code blocks. */
  readonly languages?: readonly string[]
  /**
   * Returns a line for each name, such as `Owner lock waitMs`. A word in parentheses is a note, and `new-Owner` is a constructor.
   * After a tab, a line may have the types that the name leads to. A single word before a tab is not a name.
   */
  list(checkout: string): string[] | Promise<string[]>
}

export const home = join(import.meta.dirname, '../../../../../..')
const programs = join(home, 'packages/tools/distribution/files/names')
const SOURCE_FILE = /^(?!.*\b(dist|node_modules|test|texts)[/\\]).*\.(ts|py|java|cs|tlpp)$/
const GUIDES = /^README|^docs\/(?!commands|configuration|findings|http|protocol|vendor-)/.source
const guidesOf = (folder: string) => new RegExp(`${GUIDES}|^packages/${folder}/`)
const npmPackage = (folder: string, pages: RegExp): Kind => ({
  pages,
  languages: ['js', 'ts'],
  list: (root) => exportedNames(join(root, 'packages', folder)),
})

export const kinds: Readonly<Record<string, Kind>> = {
  typescript: npmPackage('client', guidesOf('client')),
  'raft-ts': npmPackage('raft-ts', /raft-ts/),
  'license-key': npmPackage('shared/license-key', /license-borrowing/),
  python: { pages: guidesOf('client-python'), languages: ['python'], list: pythonNames },
  java: { pages: guidesOf('client-java'), languages: ['java'], list: javaNames },
  dotnet: { pages: guidesOf('client-dotnet'), languages: ['csharp'], list: dotnetNames },
  advpl: { pages: guidesOf('client-advpl'), languages: ['advpl'], list: advplNames },
  command: { pages: /./, list: commandNames },
  setting: { pages: /./, list: settingNames },
  route: { pages: /./, list: routeNames },
  metric: { pages: /./, list: (root) => foundIn(root, 'server/node/src', /['`](tranca_[a-z_]+)['`]/g) },
  variable: { pages: /./, list: variableNames },
}

function pythonNames(root: string): string[] {
  return linesOf('python3', '-B', join(programs, 'names.py'), join(root, 'packages/client-python'))
}

function advplNames(root: string): string[] {
  return foundIn(root, 'client-advpl/src', /^User Function (\w+)/gim).map((name) => `U_${name}`)
}

function javaNames(root: string): string[] {
  using work = mkdtempDisposableSync(join(tmpdir(), 'tranca-names-'))
  const sources = filesIn(join(root, 'packages/client-java/src/main/java'), /\.java$/)
  output('javac', ['-encoding', 'UTF-8', '-d', work.path, join(programs, 'Names.java'), ...sources])
  return linesOf('java', '-cp', work.path, 'Names', work.path)
}

/** Calls the SDK's compiler itself, which is much quicker than `dotnet build`. */
function dotnetNames(root: string): string[] {
  using work = mkdtempDisposableSync(join(tmpdir(), 'tranca-names-'))
  const installed = condaProgram(home, 'dotnet')
  const { folder, sdk } = installed === undefined ? findDotnet(home) : dotnetIn(installed)
  const dotnet = (...args: string[]) =>
    output(join(folder, 'dotnet'), args, work.path, { ...process.env, ...dotnetSettings })
  const runtime = filesIn(join(sdk, '../../shared/Microsoft.NETCore.App'), /System\.Runtime\.dll$/).at(-1)!
  const json = join(sdk, 'Newtonsoft.Json.dll')
  const libraries = filesIn(dirname(runtime), /^(System(?!.*Native)|Microsoft\.Win32|netstandard).*\.dll$/)
  const references = [json, ...libraries].map((file) => `-r:${file}`)
  const sources = [...filesIn(join(root, 'packages/client-dotnet/src'), /\.cs$/), join(programs, 'Names.cs')]
  const compiler = join(sdk, 'Roslyn/bincore/csc')
  dotnet(`${compiler}.dll`, '-define:NET', '-out:Names.exe', ...references, ...sources)
  copyFileSync(json, join(work.path, 'Newtonsoft.Json.dll'))
  return dotnet('exec', '--runtimeconfig', `${compiler}.runtimeconfig.json`, 'Names.exe').trim().split('\n')
}

async function commandNames(root: string): Promise<string[]> {
  const sink = { write: () => true }
  const io = { stdout: sink, stderr: sink, env: {}, now: Date.now, onSignal: () => () => {} }
  function* namesOf(path: string, { options, commands }: Command): Generator<string> {
    yield path
    for (const { long, short, argChoices = [] } of options) {
      const flags = [long, short, ...argChoices.map((choice) => `${long} ${choice}`)]
      yield* flags.filter(Boolean).map((flag) => `${path} ${flag}`)
    }
    for (const child of commands)
      for (const name of [child.name(), ...child.aliases()]) yield* namesOf(`${path} ${name}`, child)
  }
  const modules = await Promise.all(['cli', 'vendor', 'portal'].map((name) => load(root, name, 'program')))
  const commands: Command[] = modules.map(({ createProgram }) => createProgram(io))
  return commands.flatMap((command) => [...namesOf(command.name(), command)])
}

/** The part of an operation in an OpenAPI document that has the names of its fields. */
interface Operation {
  readonly parameters?: readonly { readonly name?: string }[]
  readonly requestBody?: Body
  readonly responses: Readonly<Record<string, Body>>
}
type Body =
  { readonly content?: Record<string, { readonly schema?: { readonly properties?: object } }> } | undefined

async function routeNames(root: string): Promise<string[]> {
  const { adminPages } = await load(root, 'server/node', 'admin/pages')
  const { monitorOptions, monitorSites } = await load(root, 'server/monitor', 'server/index')
  const monitor: { path: string }[] = [...monitorOptions().routes, ...monitorSites]
  const names = [...Object.keys(adminPages({})), ...monitor.map(({ path }) => path)]
  const fieldsOf = (body: Body) => Object.keys(body?.content?.['application/json']?.schema?.properties ?? {})
  const gateway = await load(root, 'server/gateway', 'openapi/document')
  for (const { openApi } of [gateway, await load(root, 'portal', 'server/openapi')]) {
    for (const [path, methods] of Object.entries<Record<string, Operation>>(openApi().paths)) {
      for (const [method, { parameters = [], requestBody, responses }] of Object.entries(methods)) {
        const route = `${path} ${method.toUpperCase()}`
        const asked = [...parameters.flatMap(({ name }) => name ?? []), ...fieldsOf(requestBody)]
        const answered = Object.values(responses).flatMap(fieldsOf)
        names.push(route, ...asked.map((field) => `${route} ${field}`))
        names.push(...answered.map((field) => `${route} (answer) ${field}`))
      }
    }
  }
  return names
}

/** Each package counts by itself, because several clients read the same variable. */
function variableNames(root: string): string[] {
  const folders = 'cli vendor portal client client-python client-java client-dotnet client-advpl'.split(' ')
  return folders.flatMap((folder) =>
    foundIn(root, folder, /\b(TRANCA_[A-Z_]*[A-Z])\b/g).map((name) => `${name} (${folder})`),
  )
}

/** The first group of each match in the sources below a folder, apart from tests, texts for people and lines of comments. */
function foundIn(root: string, folder: string, pattern: RegExp): string[] {
  const files = filesIn(join(root, 'packages', folder), SOURCE_FILE)
  const text = files.map((file) => readFileSync(file, 'latin1')).join('\n')
  return [...text.replace(/^\s*(\/\/|\/?\*|#).*/gm, '').matchAll(pattern)].map(([, name]) => name!)
}

const load = (root: string, folder: string, module: string) =>
  import(pathToFileURL(join(root, 'packages', folder, 'dist/src', `${module}.js`)).href)

const linesOf = (program: string, ...args: string[]): string[] => output(program, args).trim().split('\n')

const filesIn = (folder: string, pattern: RegExp): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => pattern.test(name))
    .map((name) => join(folder, name))
