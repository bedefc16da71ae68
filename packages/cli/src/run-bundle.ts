// Runs the scripts of scripts/bundle-cli.mjs with V8's code cache. It lies in dist/cache, as Python's compiled files lie
// beside theirs: the first successful run that may write there makes it. The server packages bring theirs.
//
// An `import` of Node's own modules would load all their lazy parts, which takes longer than the rest of this file.
import type { Script } from 'node:vm'

const fs = process.getBuiltinModule('node:fs')
const { join } = process.getBuiltinModule('node:path')
const vm = process.getBuiltinModule('node:vm')

const FOLDER = join(import.meta.dirname, '..', 'bundle')
/** Each script ends with its hash. */
const HASH_LENGTH = 16

type Wrapper = (
  require: (name: string) => unknown,
  module: { exports: object },
  meta: Pick<ImportMeta, 'url' | 'resolve'>,
) => void

/** @param use names the cache, which holds the functions that this use runs */
export function runBundle(entry: string, use: string = entry): void {
  const cache = join(FOLDER, '..', 'cache', `${use}-${process.version}`)
  const scripts = new Map<string, Script>()
  const loaded = new Map<string, object>()
  const url = new URL(`../bundle/${entry}.cjs`, import.meta.url).href
  const requireOutside = process.getBuiltinModule('node:module').createRequire(url)
  const load = (name: string): object => {
    const filename = join(FOLDER, name)
    const source = fs.readFileSync(filename, 'latin1')
    const hash = source.slice(-HASH_LENGTH)
    const cachedData = readCache(join(cache, hash))
    const script = new vm.Script(source, { filename, ...(cachedData && { cachedData }) })
    scripts.set(hash, script)
    const module = { exports: {} }
    const run = script.runInThisContext() as Wrapper
    run(require, module, { url, resolve: (specifier) => import.meta.resolve(specifier) })
    // Plain values, where the bundler has made getters.
    const values = { ...module.exports }
    loaded.set(name, values)
    return values
  }
  const require = (name: string): unknown =>
    name.startsWith('./') ? (loaded.get(name) ?? load(name)) : requireOutside(name)
  process.once('exit', (code) => code === 0 && writeCache(cache, scripts))
  load(`./${entry}.cjs`)
}

function readCache(file: string): Buffer | undefined {
  try {
    return fs.readFileSync(file)
  } catch {
    return undefined
  }
}

/** V8 trusts the bytes, so the folder gets its name only when all of them are on the disk. */
function writeCache(cache: string, scripts: ReadonlyMap<string, Script>): void {
  if (fs.existsSync(cache)) return
  const draft = `${cache}.${process.pid}`
  try {
    fs.mkdirSync(draft, { recursive: true, mode: 0o755 })
  } catch {
    // Without a cache, starts are only slower.
    return
  }
  try {
    for (const [hash, script] of scripts) {
      fs.writeFileSync(join(draft, hash), script.createCachedData(), { mode: 0o644, flush: true })
    }
    fs.renameSync(draft, cache)
  } catch {
    fs.rmSync(draft, { recursive: true, force: true })
  }
}
