import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t from 'tap'
import { standaloneManifest } from '../src/npm.ts'
import { contractPageOf } from '../src/record.ts'
import { sourceFiles } from '../src/source-files.ts'
import { checkNewVersion, strayVersions } from '../src/version.ts'

const home = join(import.meta.dirname, '../../../../..')

t.test('every package and client declares the version of lerna.json', async (t) => {
  t.strictSame(strayVersions(home), [])
})

t.test('the release writes which feature level is the next one', async (t) => {
  t.equal(readFileSync(join(home, 'docs/internals/contract.md'), 'utf8'), contractPageOf(home))
  const checkout = (page: string) => {
    const folder = t.testdir({ docs: { internals: { 'contract.md': page } } })
    const record = join(folder, 'packages/shared/protocol/testdata/released.json')
    mkdirSync(dirname(record), { recursive: true })
    writeFileSync(record, '{ "level": 9 }')
    return folder
  }
  t.equal(
    contractPageOf(checkout('Levels 1 to 8 are released and frozen; new behavior takes level 9. More.')),
    'Levels 1 to 9 are released and frozen; new behavior takes level 10. More.',
  )
  t.throws(() => contractPageOf(checkout('Reworded.')), /contract.md: expected a sentence like/)
})

t.test('the source files are found without git', async (t) => {
  const folder = t.testdir({
    '.gitignore': 'dist/\n*.log\n',
    '.venv': { 'a.md': '' },
    'CHANGELOG.md': '',
    'README.md': '',
    a: { 'CHANGELOG.md': '', 'b.ts': '', 'b.log': '', dist: { 'c.md': '' }, testdata: { 'd.md': '' } },
  })
  t.strictSame(sourceFiles(folder, ['*.md', '!/CHANGELOG.md']), ['README.md', 'a/CHANGELOG.md'])
  t.strictSame(sourceFiles(folder, ['/a']), ['a/CHANGELOG.md', 'a/b.ts'])
})

t.test('a new version is three numbers, and later than the current one', async (t) => {
  const folder = t.testdir({ 'lerna.json': '{ "version": "0.9.0" }' })
  t.doesNotThrow(() => checkNewVersion(folder, '0.10.0'))
  for (const wrong of ['0.9.0', '0.8.1', '1.0', 'v1.0.0', '1.0.0-rc.1', '01.0.0', 'patch', '']) {
    const message = `--new-version "${wrong}": expected X.Y.Z, later than 0.9.0`
    t.throws(() => checkNewVersion(folder, wrong), { message })
  }
})

t.test('a tarball that installs alone declares what the workspaces inside it need', async (t) => {
  const main = { name: 'a', version: '1.0.0', dependencies: { b: '1.0.0', yaml: '2.0.0' } }
  const inside = (dependencies: Record<string, string>) => [
    { manifest: { name: 'b', version: '1.0.0', dependencies } },
  ]
  const { dependencies, optionalDependencies, bundleDependencies } = standaloneManifest(
    main,
    inside({ zod: '4.0.0', 'node-hid': '3.0.0' }),
  ) as Record<string, unknown>
  t.strictSame(dependencies, { b: '1.0.0', yaml: '2.0.0', zod: '4.0.0' })
  t.strictSame(optionalDependencies, { 'node-hid': '3.0.0' })
  t.strictSame(bundleDependencies, ['b'])
  t.throws(() => standaloneManifest(main, inside({ yaml: '1.0.0' })), {
    message: 'b: yaml 1.0.0: expected 2.0.0, as elsewhere in a',
  })
})
