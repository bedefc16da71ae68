// Joins the compiled command line and its modules into a few scripts in packages/cli/dist/bundle, which
// cli/src/run-bundle.ts runs. Finding, reading and compiling 1,500 modules took Node more time than running them.
// `npm run build` and `npm start` call this after the compiler.
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, posix, relative, sep } from 'node:path'
import { build, transform } from 'esbuild'
import { home } from './prepare.mjs'

const compiled = join(home, 'packages', 'cli', 'dist')
const out = join(compiled, 'bundle')
/** These load native programs from their own folders. */
const external = ['level', 'node-hid', 'koffi', 'msgpackr-extract']
/** By the name of a worker: the module that starts it from its own folder, and so gets the bundled one. */
const starters = {
  thread: join(compiled, 'src', 'gateway', 'gateway-thread.js'),
  'evaluator-worker': join(compiled, 'src', 'evaluator', 'evaluator-thread.js'),
}
const workers = Object.fromEntries(
  Object.entries(starters).map(([name, starter]) => [name, join(dirname(starter), `${name}.js`)]),
)

/** Makes our modules behave in the bundle as they do in their own files. */
const ownModules = {
  name: 'own-modules',
  setup(build) {
    build.onLoad({ filter: /[/\\]dist[/\\]src[/\\].*\.js$/ }, async ({ path }) => {
      if (relative(home, path).split(sep).includes('node_modules')) return undefined
      // With `{ z }`, all of zod would stay in the bundle, with its fifty languages.
      const code = keepClassNames(await sourceOf(path)).replace('import { z } from', 'import * as z from')
      return { contents: Object.values(starters).includes(path) ? code : keepLocation(code, path) }
    })
  },
}

/** V8 builds an object with a spread key by key, in quadratic time. For the catalogs of texts, that was a fifth of each start. */
async function sourceOf(path) {
  const source = readFileSync(path, 'utf8')
  if (!dirname(path).endsWith(`${sep}texts`) || !/^ +\.\.\./m.test(source)) return source
  return (await transform(source, { supported: { 'object-rest-spread': false } })).code
}

/** An error takes its name from its class, which esbuild may rename. Its option `keepNames` would slow every closure. */
function keepClassNames(code) {
  const names = [...code.matchAll(/^(?:export )?class (\w+) extends /gm)].map(([, name]) => name)
  return (
    code + names.map((name) => `\nObject.defineProperty(${name}, 'name', { value: '${name}' });`).join('')
  )
}

/** `import.meta.url` stays the module's own file, wherever npm has put its package. */
function keepLocation(code, path) {
  if (!code.includes('import.meta.url')) return code
  const folder = path.slice(0, path.lastIndexOf(`${sep}dist${sep}src${sep}`))
  const { name, exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const fromMain = posix.join(...relative(dirname(join(folder, exports['.'])), path).split(sep))
  return code.replaceAll('import.meta.url', `new URL('${fromMain}', import.meta.resolve('${name}')).href`)
}

/** The licenses of the modules ask that their notices go with every copy. */
function notices(inputs) {
  const folders = new Set(inputs.flatMap((file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? []))
  return [...folders].sort().map((folder) => {
    const read = (file) => readFileSync(join(home, folder, file), 'utf8')
    const { name, version, license } = JSON.parse(read('package.json'))
    const texts = readdirSync(join(home, folder)).filter((file) => /^(licen[cs]e|notice)/i.test(file))
    return [`${name} ${version} (${license})`, ...texts.map(read)].join('\n\n')
  })
}

/** In the bundle, `import()` gives a CommonJS module without its named exports. Only a run would show that. */
function refuseLazyCommonJs(inputs) {
  for (const [file, { imports }] of Object.entries(inputs)) {
    const found = imports.find(
      ({ kind, path }) => kind === 'dynamic-import' && inputs[path]?.format === 'cjs',
    )
    if (found) throw new Error(`${file}: import('${found.original}'): expected an ES module`)
  }
}

/** A script gets a copy of another one's exports, and would not see such a variable change. */
function refuseExportedVariables(inputs) {
  const isOwn = (file) => !file.includes('node_modules')
  const found = Object.keys(inputs).find(
    (file) => isOwn(file) && /^export let /m.test(readFileSync(join(home, file), 'utf8')),
  )
  if (found) throw new Error(`${found}: export let: expected only constants`)
}

/** Node lets a program bring V8's cache for a script, and not for a module. */
async function scriptOf(module) {
  const { code } = await transform(module, {
    format: 'cjs',
    platform: 'node',
    target: 'node26',
    supported: { 'dynamic-import': false },
    define: { 'import.meta': 'importMeta' },
  })
  // One other character would double the memory of the whole text.
  const ascii = code.replace(
    /[\u0080-\uffff]/g,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
  // The hash names the cache: V8 would take that of any script of the same length.
  const hash = createHash('sha256').update(ascii).digest('hex').slice(0, 16)
  return `(function (require, module, importMeta) { 'use strict'; ${ascii}})\n// ${hash}`
}

export async function bundleCli() {
  const { metafile, outputFiles } = await build({
    absWorkingDir: home,
    entryPoints: { main: join(compiled, 'src', 'main.js'), ...workers },
    outdir: out,
    bundle: true,
    // What the program imports only when it needs it stays in a file of its own.
    splitting: true,
    external,
    plugins: [ownModules],
    outExtension: { '.js': '.cjs' },
    write: false,
    legalComments: 'none',
    platform: 'node',
    format: 'esm',
    target: 'node26',
    metafile: true,
    logLevel: 'warning',
  })
  refuseLazyCommonJs(metafile.inputs)
  refuseExportedVariables(metafile.inputs)
  const scripts = await Promise.all(outputFiles.map(({ text }) => scriptOf(text)))
  for (const folder of [out, join(compiled, 'cache')]) rmSync(folder, { recursive: true, force: true })
  mkdirSync(out)
  for (const [at, { path }] of outputFiles.entries()) writeFileSync(path, scripts[at])
  for (const name of Object.keys(workers))
    writeFileSync(
      join(out, `${name}.js`),
      `import { runBundle } from '../src/run-bundle.js'\nrunBundle('${name}')\n`,
    )
  writeFileSync(join(out, 'NOTICES.txt'), notices(Object.keys(metafile.inputs)).join('\n\n---\n\n'))
}

if (import.meta.main) await bundleCli()
