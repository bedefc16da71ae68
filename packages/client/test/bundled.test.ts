// A bundler such as that of Next.js minifies the client, and puts one copy of it into each of its bundles.
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'esbuild'
import t from 'tap'
import * as plain from '../src/index.ts'

const outfile = join(t.testdir(), 'client.mjs')
const entryPoints = [fileURLToPath(new URL('../src/index.js', import.meta.url))]
await build({ entryPoints, outfile, bundle: true, minify: true, platform: 'node', format: 'esm' })
const bundled: typeof plain = await import(pathToFileURL(outfile).href)

type ErrorClass = { readonly name: string; readonly prototype: Error } & (new () => Error)
const classesOf = (copy: object) =>
  Object.entries<ErrorClass>(copy as never).filter(([, value]) => value.prototype instanceof Error)

await t.test(
  'each error class keeps its name, and knows exactly its own errors of the other copy',
  async (t) => {
    t.not(bundled.TrancaError, plain.TrancaError)
    t.ok(classesOf(bundled).length > 10)
    for (const [name, made] of classesOf(bundled)) {
      const error = Reflect.construct(plain.TrancaError, ['code', 'message'], made)
      const matching = classesOf(plain).filter(([, other]) => error instanceof other)
      t.equal(error.name, name)
      t.strictSame(new Set(matching.map(([other]) => other)), new Set([name, 'TrancaError']), name)
    }
  },
)

await t.test("one copy recognizes the error of another copy's call", async (t) => {
  for (const [maker, catcher] of [
    [plain, bundled],
    [bundled, plain],
  ] as const) {
    const error = await maker.checkDatabase({}).catch((error: unknown) => error)
    t.ok(catcher.isTrancaError(error, 'invalid'))
    t.notOk(catcher.isTrancaError(error, 'held'))
    const refusal = new maker.RefusedError('lock.acquire', 'held', {})
    t.ok(refusal instanceof catcher.RefusedError)
    t.match(String(refusal), /^RefusedError: lock.acquire was refused/)
  }
})

await t.test("other values, and a program's own subclasses, get the ordinary answer", async (t) => {
  class OwnError extends plain.TrancaError {}
  const lookalike = Object.assign(new Error(), { name: 'TrancaError', code: 'held', detail: {} })
  for (const value of [undefined, null, 'held', lookalike, plain.TrancaError.prototype])
    t.notOk(plain.isTrancaError(value))
  const own = new OwnError('own', 'a message')
  t.strictSame(
    [own.name, own instanceof OwnError, own instanceof bundled.TrancaError],
    ['OwnError', true, true],
  )
  t.notOk(new plain.TrancaError('own', 'a message') instanceof OwnError)
})
