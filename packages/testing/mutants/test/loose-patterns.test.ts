// Needs: time
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { packageFolders } from '@tranca/tool/internal/package-folders'
import t from 'tap'
import { loosePatterns, oppositesIn } from './loose-patterns.ts'

const root = fileURLToPath(new URL('../../../../..', import.meta.url))

/** The TypeScript files in this folder of every package. */
function filesIn(part: 'src' | 'test'): { path: string; text: string }[] {
  return [...packageFolders(root).values(), 'bench']
    .map((folder) => join(folder, part))
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((entry) =>
        join(folder, entry),
      ),
    )
    .filter((path) => /\.tsx?$/.test(path))
    .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }))
}

await t.test('loose patterns are found at any depth, and strict ones are left alone', async (t) => {
  const opposites = oppositesIn(["type State = 'valid' | 'invalid'"])
  const adviceFor = (text: string) => loosePatterns(text, opposites).map(({ advice }) => advice)
  t.strictSame(adviceFor("t.match(x, { a: [{ list: [] }], state: 'valid' })"), [
    '[] accepts any list: write { length: 0 }',
    "'valid' accepts invalid: write /^valid$/",
  ])
  t.strictSame(adviceFor("t.has(x, { list: [], state: 'valid' })"), [
    '[] accepts any list: write { length: 0 }',
  ])
  t.strictSame(adviceFor("t.match(f([]), { state: 'invalid' }, 'valid'); t.strictSame(x, { list: [] })"), [])
})

await t.test('the advice makes a pattern strict', async (t) => {
  t.match({ list: [] }, { list: { length: 0 } })
  t.notMatch({ list: [1] }, { list: { length: 0 } })
  t.notMatch({}, { list: { length: 0 } })
})

await t.test('no test has a pattern that accepts the opposite of what it says', async (t) => {
  const opposites = oppositesIn(filesIn('src').map(({ text }) => text))
  const found = filesIn('test').flatMap(({ path, text }) =>
    loosePatterns(text, opposites).map(({ line, advice }) => `${path}:${line}: ${advice}`),
  )
  t.strictSame(found, [])
})
