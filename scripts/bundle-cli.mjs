// Joins the compiled command line and its modules into a few files in packages/cli/dist/bundle, which bin/tranca.js starts.
// Finding and reading 1,500 modules took Node more time than running them. `npm run build` and `npm start` call this
// after the compiler.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, posix, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { home } from './prepare.mjs'

const compiled = join(home, 'packages', 'cli', 'dist')
const out = join(compiled, 'bundle')
/** These load native programs from their own folders. */
const external = ['level', 'node-hid', 'koffi', 'msgpackr-extract', '@node-rs/argon2']
/** It starts the worker `thread.js` from its own folder, and so gets the bundled one. */
const startsWorker = join(compiled, 'src', 'gateway', 'gateway-thread.js')

/** Makes our modules behave in the bundle as they do in their own files. */
const ownModules = {
  name: 'own-modules',
  setup(build) {
    build.onLoad({ filter: /[/\\]dist[/\\]src[/\\].*\.js$/ }, ({ path }) => {
      if (relative(home, path).split(sep).includes('node_modules')) return undefined
      const code = keepClassNames(readFileSync(path, 'utf8'))
      return { contents: path === startsWorker ? code : keepLocation(code, path) }
    })
  },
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

export async function bundleCli() {
  rmSync(out, { recursive: true, force: true })
  const { metafile } = await build({
    absWorkingDir: home,
    entryPoints: { main: join(compiled, 'src', 'main.js'), thread: join(dirname(startsWorker), 'thread.js') },
    outdir: out,
    bundle: true,
    // What the program imports only when it needs it stays in a file of its own.
    splitting: true,
    external,
    plugins: [ownModules],
    // For the modules that are written as CommonJS.
    banner: {
      js: "import { createRequire as newRequire } from 'node:module'; const require = newRequire(import.meta.url);",
    },
    platform: 'node',
    format: 'esm',
    target: 'node20',
    metafile: true,
    logLevel: 'warning',
  })
  refuseLazyCommonJs(metafile.inputs)
  writeFileSync(join(out, 'NOTICES.txt'), notices(Object.keys(metafile.inputs)).join('\n\n---\n\n'))
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await bundleCli()
