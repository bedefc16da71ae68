// The runner of `npm test`: every test file is in exactly one lane, and no file passes without running its tests.
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { home, packageFolders, sourcesOfTests } from './repository.ts'

function runner(root: string, ...args: string[]) {
  const env = { PATH: process.env.PATH, TRANCA_PREPARED: '1' }
  return spawnSync(process.execPath, [join(root, 'scripts/test.mjs'), ...args], { env, encoding: 'utf8' })
}

const listed = (root: string, ...args: string[]) =>
  runner(root, '--list', ...args)
    .stdout.trimEnd()
    .split('\n')

/** A repository with the real runner, these lanes, and these test files in a package `a`. */
function repository(t: Test, lanes: Record<string, string[]>, files: Record<string, string>): string {
  const root = t.testdir()
  cpSync(join(home, 'scripts'), join(root, 'scripts'), { recursive: true })
  const table = Object.fromEntries(
    Object.entries(lanes).map(([name, files]) => [name, { about: name, files }]),
  )
  const written = {
    'scripts/lanes.mjs': `export { defaults } from '${new URL('../../../../scripts/lanes.mjs', import.meta.url)}'
      export const lanes = ${JSON.stringify(table)}
      export const expectedSkips = [{ file: 'a/expected', reason: /^needs Windows/ }]`,
    'packages/a/package.json': '{"type":"module"}',
  } as Record<string, string>
  for (const [name, text] of Object.entries(files)) {
    written[`packages/a/test/${name}.test.ts`] = text
    written[`packages/a/dist/test/${name}.test.js`] = `import t from '${import.meta.resolve('tap')}'\n${text}`
  }
  for (const [path, text] of Object.entries({ ...written, 'package.json': '{"type":"module"}' })) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  return root
}

await t.test('every test file is in exactly one lane, and a command runs each lane', async (t) => {
  const rows = listed(home, '--lane', 'all').map((line) => line.split(' '))
  const names = sourcesOfTests()
    .filter((path) => /\.test\.tsx?$/.test(path))
    .map((path) => path.replace(/^(?:.*?\/)??([^/]+)\/test\/(.*)\.test\.tsx?$/, '$1/$2'))
  t.strictSame(rows.map(([, name]) => name).sort(), names.sort())
  const { scripts } = JSON.parse(readFileSync(join(home, 'package.json'), 'utf8'))
  for (const lane of new Set(rows.map(([lane]) => lane))) {
    if (lane !== 'quick') t.equal(scripts[`test:${lane}`], `node scripts/test.mjs --lane ${lane}`)
  }
})

await t.test('npm test covers every package that is written in TypeScript', async (t) => {
  const covered = new Set(listed(home).map((line) => /^quick ([^/]+)/.exec(line)![1]))
  const isTypeScript = (folder: string) =>
    existsSync(join(home, folder, 'src')) &&
    readdirSync(join(home, folder, 'src')).some((name) => name.endsWith('.ts'))
  const names = packageFolders()
    .filter(isTypeScript)
    .map((folder) => folder.split('/').at(-1)!)
  t.strictSame(
    names.filter((name) => !covered.has(name)),
    [],
  )
})

await t.test('the lanes run on the version of Node that the packages ship', async (t) => {
  const { shippedVersion } = await import(
    new URL('../../../../scripts/node-program.mjs', import.meta.url).href
  )
  const release = readFileSync(join(home, 'packages/distribution/src/release.ts'), 'utf8')
  t.equal(/const NODE = '(.*)'/.exec(release)?.[1], shippedVersion)
})

await t.test('a file without a lane gets one by what it starts; words pick from any lane', async (t) => {
  const files = { named: 'startDev()', plain: '', spawns: "import 'node:child_process'" }
  const root = repository(t, { quick: [], slow: ['a/named'], cluster: [] }, files)
  t.strictSame(listed(root, '--lane', 'all'), ['slow a/named', 'quick a/plain', 'cluster a/spawns'])
  t.strictSame(listed(root), ['quick a/plain'])
  t.strictSame(listed(root, 'a/named', 'test/spawns.test.ts'), ['slow a/named', 'cluster a/spawns'])
  const { status, stderr } = runner(root, 'plain', 'plian')
  t.strictSame([status, stderr], [1, 'no test file matches plian\n'])
})

await t.test('a name in two lanes, or without a file, is refused', async (t) => {
  const root = repository(t, { quick: ['a/one'], slow: ['a/one', 'a/gone'] }, { one: '' })
  const { status, stderr } = runner(root)
  t.equal(status, 2)
  t.strictSame(stderr.trimEnd().split('\n'), [
    'scripts/lanes.mjs: a/one is in the lanes quick and slow',
    'scripts/lanes.mjs: a/gone is in the lane slow, but there is no such test file',
  ])
})

await t.test('a file fails if it fails, crashes, asserts nothing, or skips unexpectedly', async (t) => {
  const skips =
    "t.pass(); t.test('outer', async (t) => { t.test('inner', { skip: 'needs Windows' }, () => {}) })"
  const root = repository(
    t,
    { quick: [] },
    {
      crashes: 't.pass(); process.exit(3)',
      empty: '',
      expected: skips,
      fails: 't.equal(1, 2)',
      passes: "t.pass('a name with # SKIP in it')",
      'skips-all': "t.plan(0, 'no database')",
      'skips-one': skips,
    },
  )
  const { status, stdout } = runner(root, '--jobs', '1')
  t.equal(status, 1)
  // Only on Linux does a skip fail.
  const skipped = process.platform === 'linux' ? 'not ok' : 'ok'
  t.strictSame(stdout.match(/^(not )?ok a\/\S+/gm), [
    'not ok a/crashes',
    'not ok a/empty',
    'ok a/expected',
    'not ok a/fails',
    'ok a/passes',
    `${skipped} a/skips-all`,
    `${skipped} a/skips-one`,
  ])
  t.match(stdout, /\n\d+ passed, [1-9] failed\n$/)
  t.equal(runner(root, '--allow-skips', 'skips-all').status, 0)
})
