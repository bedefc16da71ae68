// The translator of npm test -- WORD never leaves a file that its source does not explain.
import { existsSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'

const { translate } = await import(new URL('../../../../../scripts/translate.mjs', import.meta.url).href)

const folder = t.testdir({
  src: {
    'a.ts': "export { b } from './b.ts'\nexport const c = () => import('./b.ts')",
    'b.ts': 'export const b: number = 1',
  },
  dist: { src: { 'made.json': '{}' } },
  'old.ts': 'export const b: number = 2',
})
const made = (name: string) => join(folder, 'dist', 'src', name)
await translate(folder, 'src')

await t.test('imports name the translated files', async (t) => {
  t.strictSame(readFileSync(made('a.js'), 'utf8').match(/b\.[jt]s/g), ['b.js', 'b.js'])
})

await t.test('an older file that replaces a source is translated', async (t) => {
  utimesSync(join(folder, 'old.ts'), 1, 1)
  renameSync(join(folder, 'old.ts'), join(folder, 'src', 'b.ts'))
  await translate(folder, 'src')
  t.match(readFileSync(made('b.js'), 'utf8'), /b = 2/)
})

await t.test('a translation goes with its source, and other files stay', async (t) => {
  rmSync(join(folder, 'src', 'b.ts'))
  writeFileSync(join(folder, 'dist', '.tsbuildinfo'), '')
  await translate(folder, 'src')
  t.strictSame(
    ['a.js', 'made.json', 'b.js', 'b.js.map', '../.tsbuildinfo'].map((name) => existsSync(made(name))),
    [true, true, false, false, false],
  )
})
