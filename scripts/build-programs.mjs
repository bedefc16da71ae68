// Builds what the programs of one package need, in seconds: node scripts/build-programs.mjs packages/cli
//
// esbuild translates the `src` of the package and of the packages that it depends on, file by file, into the same places
// as `npm run build`. It checks no types, and makes no declarations, no tests, and no pages but the monitor's.
import { existsSync, readdirSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { bundleCli } from './bundle-cli.mjs'
import { buildMonitor } from './pages.mjs'
import { home, say } from './prepare.mjs'

/** Leaves every import where it is, and names the translated file in it. */
const keepImports = {
  name: 'keep-imports',
  setup(build) {
    build.onResolve({ filter: /.*/ }, ({ kind, path }) =>
      kind === 'entry-point' ? undefined : { path: path.replace(/^(\..*)\.tsx?$/, '$1.js'), external: true },
    )
  },
}

const [given] = process.argv.slice(2)
if (given === undefined || !existsSync(join(home, given, 'package.json'))) {
  say(`${given ?? 'no folder'}: expected the folder of a package, such as packages/cli`)
  process.exit(2)
}
const folders = withDependencies(join(home, given))
await Promise.all([...folders].map(translate))
if (folders.has(join(home, 'packages', 'monitor'))) await buildMonitor()
if (folders.has(join(home, 'packages', 'cli'))) await bundleCli()

/** npm links the packages of this repository into node_modules. */
function withDependencies(folder, found = new Set()) {
  found.add(folder)
  const { dependencies = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  for (const name of Object.keys(dependencies).filter((each) => /^(@tranca\/|tranca$)/.test(each))) {
    const next = realpathSync(join(home, 'node_modules', name))
    if (!found.has(next)) withDependencies(next, found)
  }
  return found
}

async function translate(folder) {
  const [from, to] = [join(folder, 'src'), join(folder, 'dist', 'src')]
  const changedMs = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const stale = readdirSync(from, { recursive: true })
    .filter((file) => /(?<!\.d)\.tsx?$/.test(file))
    .filter((file) => changedMs(join(from, file)) >= changedMs(join(to, file.replace(/\.tsx?$/, '.js'))))
  if (stale.length === 0) return
  // The compiler's record no longer describes the files in dist, so its next run must write them all again.
  rmSync(join(folder, 'dist', '.tsbuildinfo'), { force: true })
  await build({
    entryPoints: stale.map((file) => join(from, file)),
    outbase: from,
    outdir: to,
    // Only a bundle lets a plugin change imports.
    bundle: true,
    plugins: [keepImports],
    treeShaking: false,
    platform: 'node',
    format: 'esm',
    target: 'es2022',
    sourcemap: true,
    logLevel: 'warning',
  })
}
