// What the frozen ledger does is tested with the recorded data: see the README.
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import t from 'tap'

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')
const frozen = read('frozen/ledger-0.6.0.js')

t.test('nobody has changed the frozen file', async (t) => {
  t.equal(hash('sha256', frozen), '5543d0aaa5935f0530e97037c9b872442bf654dc1cbf11e9ca5f445921ca0577')
})

t.test('it imports only modules of Node and the dependencies of this package', async (t) => {
  const imported = Array.from(frozen.matchAll(/^import .* from "(.*)";$/gm), ([, name]) => name!)
  const libraries = new Set(imported.filter((name) => !name.startsWith('node:')))
  t.strictSame([...libraries], Object.keys(JSON.parse(read('package.json')).dependencies))
  t.notMatch(frozen, /node_modules/, 'it has no copy of a library')
})
