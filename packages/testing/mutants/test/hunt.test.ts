// Needs: time
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { takeBaseline } from '../src/baseline.ts'
import { allMutants } from '../src/catalogs.ts'
import { ProductCopy } from '../src/copy.ts'
import { builtFile, hunt } from '../src/hunt.ts'
import { type Mutant, mutate } from '../src/mutant.ts'
import { transpile } from '../src/transpile.ts'

const root = fileURLToPath(new URL('../../../../..', import.meta.url))
const mutants = await allMutants(root)

await t.test('every bug compiles', async (t) => {
  for (const mutant of mutants) {
    const text = mutate(mutant, readFileSync(join(root, mutant.file), 'utf8'))
    t.ok(transpile(mutant.file, text).length > 0, mutant.id)
  }
})

const halfIsMajority = mutants.find(({ id }) => id === 'half-is-majority')!

const copy = await ProductCopy.make(root)
t.teardown(() => copy.remove())
const options = {
  root,
  greenMs: new Map([['table:raft-ts/quorum', 1000]] as const),
  seeds: 1,
  allMeans: false,
}

await t.test('a bug is caught, and named with who caught it', async (t) => {
  const report = await hunt(halfIsMajority, copy, options)
  t.equal(report.error, undefined)
  t.match(report.kills, [{ catcher: 'table:raft-ts/quorum', by: /./ }])
})

await t.test('who is red without a bug is told with what it printed', async (t) => {
  const built = builtFile(halfIsMajority.file)
  await copy.replace(built, 'throw new Error("broken in the copy")')
  const catcher = 'table:raft-ts/quorum'
  const { red, greenMs } = await takeBaseline(copy.root, [catcher], { seeds: 1, jobs: 1 })
  await copy.restore(built)
  t.equal(greenMs.size, 0)
  t.match(red.get(catcher), { by: /./, output: /SyntaxError/ })
})

await t.test('an edit that changes nothing survives, also after another bug', async (t) => {
  const harmless: Mutant = { ...halfIsMajority, replace: `${halfIsMajority.find} // the same` }
  const report = await hunt(harmless, copy, options)
  t.equal(report.error, undefined)
  t.strictSame(report.kills, [])
  t.strictSame(report.missed, ['table:raft-ts/quorum'])
  const built = builtFile(harmless.file)
  t.equal(readFileSync(join(copy.root, built), 'utf8'), readFileSync(join(root, built), 'utf8'))
})
