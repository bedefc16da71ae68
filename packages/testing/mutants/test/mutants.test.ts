import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { packageFolders } from '@tranca/tool/internal/package-folders'
import t from 'tap'
import { allMutants } from '../src/catalogs.ts'
import { builtFile } from '../src/hunt.ts'
import { mutate } from '../src/mutant.ts'

const root = fileURLToPath(new URL('../../../../..', import.meta.url))
const mutants = await allMutants(root)

await t.test('every bug has one place in the source', async (t) => {
  for (const mutant of mutants) {
    const source = readFileSync(join(root, mutant.file), 'utf8')
    const text = mutate(mutant, source)
    t.not(text, source, mutant.id)
    t.ok(existsSync(join(root, builtFile(mutant.file))), `${mutant.file} is built where it is looked for`)
    t.ok(mutant.catchers.length > 0, `${mutant.id} has somebody to catch it`)
  }
  t.equal(new Set(mutants.map(({ id }) => id)).size, mutants.length, 'ids are unique')
})

await t.test('tables that are to catch a bug exist', async (t) => {
  for (const { id, catchers } of mutants) {
    for (const catcher of catchers) {
      const [packageName, file] = catcher.startsWith('table:')
        ? catcher.slice('table:'.length).split('/')
        : []
      if (packageName === undefined) continue
      t.ok(
        existsSync(join(root, `${packageFolders(root).get(packageName!)}/test/${file}.test.ts`)),
        `${id}: ${catcher}`,
      )
    }
  }
})

await t.test('a place that is gone, or not the only one, is told', async (t) => {
  const mutant = { ...mutants[0]!, file: 'x.ts', find: 'a', replace: 'b' }
  t.throws(() => mutate(mutant, 'none'), /no longer applies: "a" occurs 0 times in x.ts/)
  t.throws(() => mutate(mutant, 'a a'), /occurs 2 times/)
  t.equal(mutate({ ...mutant, replace: '$&$1' }, 'an'), '$&$1n')
})

await t.test('a choice for which nobody would look is refused', async (t) => {
  const main = fileURLToPath(new URL('../src/main.js', import.meta.url))
  const { id } = mutants.find(({ catchers }) => catchers[0] === 'simulator')!
  const { status, stderr } = spawnSync(process.execPath, [main, '--short', '--only', id], {
    encoding: 'utf8',
  })
  t.equal(status, 2)
  t.match(stderr, /only the simulator looks for these/)
})
