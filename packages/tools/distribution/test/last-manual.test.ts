// Needs: time, types
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { LAST_MANUAL } from '@tranca/tool/internal/releases'
import { EXCEPTIONS, exceptions, lastManual, todaysManual } from '@tranca/tool/last-manual'
import t from 'tap'
import { renewManualCopy, taughtNames } from '../src/last-manual/copy.ts'
import { home, kinds } from '../src/last-manual/kinds.ts'
import { sourceFiles } from '../src/source-files.ts'
import { checkNames, goneNames, OTHER_LANGUAGES } from './last-manual.ts'

t.setTimeout(300_000)

for (const kind of Object.keys(kinds)) if (!OTHER_LANGUAGES.includes(kind)) await checkNames(t, kind)

const [, newest = '', before = ''] = todaysManual('CHANGELOG.md').split(/^## /m)
const isOfCopy = (section: string) => section.startsWith(`${lastManual.version} `)

await t.test('the copy is that of the last release', async (t) => {
  t.ok(
    isOfCopy(newest) || isOfCopy(before),
    `It is of ${lastManual.version}. Build the last release, and run node packages/tools/distribution/dist/src/last-manual/copy.js CHECKOUT`,
  )
})

await t.test('each exception has its upgrade step in the changelog, and a test that reads it', async (t) => {
  const changes = isOfCopy(newest) ? '' : newest.replace(/\s+/g, ' ')
  t.strictSame(
    exceptions.filter(({ step }) => !/^not taught: ./.test(step) && !(step !== '' && changes.includes(step))),
    [],
    `Write each of these steps, word for word, into "Programs that must change" in the section of CHANGELOG.md above ${lastManual.version}`,
  )
  const tests = sourceFiles(home, ['*.test.ts']).map(todaysManual).join()
  const samples = [...tests.matchAll(/try(?:Old)?Sample\(\s*t,\s*'([\w-]+)'/g)].map(
    ([, name]) => `sample ${name}`,
  )
  const scopes = [...Object.keys(kinds), ...samples, 'line']
  t.strictSame(
    exceptions.filter(({ pattern }) => !scopes.some((scope) => `${pattern} `.startsWith(`${scope} `))),
    [],
    `Each pattern in ${EXCEPTIONS} must begin with one of: ${scopes.join(', ')}`,
  )
})

await t.test('a new version keeps the copy until it has passed the checks', async (t) => {
  const folder = t.testdir()
  cpSync(join(home, LAST_MANUAL), join(folder, LAST_MANUAL), { recursive: true })
  const renew = (version: string) => {
    writeFileSync(join(folder, 'lerna.json'), JSON.stringify({ version }))
    return renewManualCopy(folder, () => false)
  }
  t.equal(await renew(lastManual.version), undefined)
  t.match(await renew('99.0.0'), /keep the manual of/)
})

await t.test('a name is taught if code has its words, and a taught call leads to its type', async (t) => {
  const page =
    'Call `owner.lock(name)` of `Owner`, and close it.\n\n```js\nlock.release() // then renew\n```\n```sh\nrenew\n```\n'
  const lines = ['Owner', 'Owner lock\tLock', 'Owner close', 'Lock release', 'Lock renew', 'Journal release']
  const taught = taughtNames(new Map([['README.md', page]]), kinds.typescript!, lines)
  t.strictSame(taught, { Owner: 'README.md', 'Owner lock': 'README.md', 'Lock release': 'README.md' })
  const gone = (...today: string[]) => goneNames(Object.keys(taught), ['Owner', ...today])
  t.strictSame(
    gone('Owner lock', 'Lock renew', 'Journal release'),
    ['Lock release'],
    'another type does not count',
  )
  t.strictSame(gone('Owner lock', 'Handle release'), [], 'a type may get a new name')
  t.strictSame(gone('Owner lock', 'Handle renew'), ['Lock release'], 'but it must keep its members')
  const option = (member: string) => goneNames(['Owner lock waitMs'], ['Owner lock\tOptions', member])
  t.strictSame([option('Options waitMs'), option('Others waitMs')], [[], ['Owner lock waitMs']])
})
