// `make-code-cache.js BUNDLE FOLDER` compiles all functions of the bundle's scripts, and writes V8's code cache for
// each script. It changes V8's flags, so it runs in a separate process.
import { chmodSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { Script } from 'node:vm'
import { hashOf, sumOf } from './run-bundle.ts'

const [bundle, folder] = process.argv.slice(2) as [string, string]
// All users may read the cache, because the member runs as another user than the administrator who makes it.
process.umask(0o022)
for (const each of [folder, join(folder, '..')]) chmodSync(each, 0o755)
for (const name of readdirSync(bundle).filter((each) => each.endsWith('.cjs'))) {
  const source = readFileSync(join(bundle, name), 'latin1')
  setFlagsFromString('--no-lazy')
  const script = new Script(source, { filename: name })
  // Restore V8's flag first, because V8 accepts a cache only under the flags with which it was written.
  setFlagsFromString('--lazy')
  const data = script.createCachedData()
  writeFileSync(join(folder, hashOf(source)), Buffer.concat([data, sumOf(data)]), { flush: true })
}
