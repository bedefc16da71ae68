// Needs: cluster
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'

const script = (body: string, hash: string) =>
  `(function (require, module, importMeta) { 'use strict'; ${body} })\n// ${hash.repeat(16)}`
const part = (word: string, hash: string) => script(`module.exports = { word: () => '${word}' }`, hash)

/** A package with the real loader and a bundle of two small scripts. */
function smallPackage(t: Test) {
  const folder = t.testdir({
    'package.json': '{"type":"module"}',
    'bin.js': "import { runBundle } from './src/run-bundle.js'\nrunBundle('main')",
    src: Object.fromEntries(
      ['run-bundle.js', 'make-code-cache.js'].map((name) => [
        name,
        readFileSync(new URL(`../src/${name}`, import.meta.url)),
      ]),
    ),
    bundle: {
      'main.cjs': script("console.log(require('./part.cjs').word())", 'a'),
      'part.cjs': part('old', 'b'),
    },
  })
  const bin = join(folder, 'bin.js')
  const cache = join(folder, 'cache', process.version)
  return { folder, cache, run: () => execFileSync(process.execPath, [bin], { encoding: 'utf8' }).trim() }
}

await t.test('the first run writes a cache for each script, with the same bytes each time', async (t) => {
  const { cache, run } = smallPackage(t)
  const written = () => readdirSync(cache).map((name) => [name, readFileSync(join(cache, name), 'hex')])
  t.equal(run(), 'old')
  const first = written()
  t.strictSame(
    first.map(([name]) => name),
    ['a'.repeat(16), 'b'.repeat(16)],
  )
  rmSync(cache, { recursive: true })
  run()
  t.strictSame(written(), first)
})

await t.test('the cache is used for its script, and not for another one of the same length', async (t) => {
  const { folder, run } = smallPackage(t)
  run()
  writeFileSync(join(folder, 'bundle', 'part.cjs'), part('new', 'b'))
  t.equal(run(), 'old', 'under the same hash, the compiled function comes from the cache')
  writeFileSync(join(folder, 'bundle', 'part.cjs'), part('new', 'c'))
  t.equal(run(), 'new')
})

await t.test('a cache that is cut off, or of something else, is passed over', async (t) => {
  const { cache, run } = smallPackage(t)
  run()
  truncateSync(join(cache, 'a'.repeat(16)), 100)
  writeFileSync(join(cache, 'b'.repeat(16)), 'no code')
  t.equal(run(), 'old')
})

await t.test('a cache with changed bytes is passed over, which V8 would take', async (t) => {
  const { cache, run } = smallPackage(t)
  run()
  const file = join(cache, 'b'.repeat(16))
  const whole = readFileSync(file)
  writeFileSync(file, whole.toString('latin1').replace('old', 'bad'), 'latin1')
  t.equal(run(), 'old')
  writeFileSync(file, whole.fill(0, 64, whole.length - 64))
  t.equal(run(), 'old')
})

await t.test('the program also runs where no cache can be written', async (t) => {
  const { folder, run } = smallPackage(t)
  writeFileSync(join(folder, 'cache'), 'a file')
  t.equal(run(), 'old')
})
