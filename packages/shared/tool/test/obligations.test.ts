import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { home, sourcesOfTests } from './repository.ts'

const page = readFileSync(join(home, 'docs/internals/invariants.md'), 'utf8')
/** The last cell of each rule in the table of the page. */
const rules = new Map(
  [...page.matchAll(/^\| (O\d+) \|(.*)\|$/gm)].map(([, rule, rest]) => [rule!, rest!.split('|').at(-1)!]),
)

t.test('each rule has tests, and they exist', async (t) => {
  const tests = sourcesOfTests()
  t.ok(rules.size > 20)
  for (const [rule, where] of rules) {
    t.match(where, /\w/, rule)
    for (const [test, folder, file] of where.matchAll(/([\w-]+)\/([\w-]+)/g))
      t.ok(
        tests.some((path) => path.endsWith(`/${folder}/test/${file}.test.ts`)),
        `${rule}: ${test}`,
      )
  }
})

t.test('each rule that a test names is on the page', async (t) => {
  const unknown = sourcesOfTests().flatMap((path) =>
    [...readFileSync(join(home, path), 'utf8').matchAll(/\bO[1-9]\d?\b/g)]
      .filter(([rule]) => !rules.has(rule))
      .map(([rule]) => `${path}: ${rule}`),
  )
  t.strictSame(unknown, [])
})
