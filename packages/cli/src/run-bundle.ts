// Runs the scripts of scripts/bundle-cli.mjs with V8's code cache in dist/cache.
// The first run that may write there makes the cache, and the server packages include one.
// Node's modules are not imported here, because an `import` loads all their lazy parts, which slows the start.
const fs = process.getBuiltinModule('node:fs')
const { join } = process.getBuiltinModule('node:path')
const vm = process.getBuiltinModule('node:vm')

const BUNDLE = join(import.meta.dirname, '..', 'bundle')
const CACHE = join(import.meta.dirname, '..', 'cache', process.version)
const MAKE_MS = 30_000
const SUM_SIZE = 4

type Wrapper = (
  require: (name: string) => unknown,
  module: { exports: object },
  meta: Pick<ImportMeta, 'url' | 'resolve'>,
) => void

/** Returns the hash at the end of a bundled script, which is also the name of its cache file. */
export const hashOf = (source: string): string => source.slice(-16)

/** Returns the checksum that ends each cache file. V8 does not check a cache, and crashes on a damaged one. */
export function sumOf(data: Buffer): Buffer {
  const sum = Buffer.alloc(SUM_SIZE)
  sum.writeUInt32BE(process.getBuiltinModule('node:zlib').crc32(data))
  return sum
}

export function runBundle(entry: string): void {
  if (!fs.existsSync(CACHE)) makeCache()
  const loaded = new Map<string, object>()
  const url = new URL(`../bundle/${entry}.cjs`, import.meta.url).href
  const requireOutside = process.getBuiltinModule('node:module').createRequire(url)
  const load = (name: string): object => {
    const filename = join(BUNDLE, name)
    const source = fs.readFileSync(filename, 'latin1')
    const cachedData = readCache(source)
    const run = new vm.Script(source, {
      filename,
      ...(cachedData && { cachedData }),
    }).runInThisContext() as Wrapper
    const module = { exports: {} }
    run(require, module, { url, resolve: (specifier) => import.meta.resolve(specifier) })
    // Copy the exports, which turns the bundler's getters into plain values.
    const values = { ...module.exports }
    loaded.set(name, values)
    return values
  }
  const require = (name: string): unknown =>
    name.startsWith('./') ? (loaded.get(name) ?? load(name)) : requireOutside(name)
  load(`./${entry}.cjs`)
}

function readCache(source: string): Buffer | undefined {
  try {
    const file = fs.readFileSync(join(CACHE, hashOf(source)))
    const data = file.subarray(0, -SUM_SIZE)
    return sumOf(data).equals(file.subarray(-SUM_SIZE)) ? data : undefined
  } catch {
    return undefined
  }
}

/** Makes the code cache in a temporary folder, and renames that when it is complete, because it is never made again. */
function makeCache(): void {
  const draft = `${CACHE}.${process.pid}`
  try {
    fs.mkdirSync(draft, { recursive: true })
  } catch {
    // The folder is not writable. The program also works without a cache, and only starts more slowly.
    return
  }
  // These options make V8's cache the same bytes each time, so that packages are reproducible.
  const args = [
    '--predictable',
    '--random-seed=1',
    join(import.meta.dirname, 'make-code-cache.js'),
    BUNDLE,
    draft,
  ]
  const options = { env: { ...process.env, NODE_OPTIONS: '' }, stdio: 'ignore', timeout: MAKE_MS } as const
  try {
    process.getBuiltinModule('node:child_process').execFileSync(process.execPath, args, options)
    fs.renameSync(draft, CACHE)
  } catch {
    fs.rmSync(draft, { recursive: true, force: true })
  }
}
