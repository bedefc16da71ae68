// Needs: time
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

/** A repository with the real runner, and these test files in a package `a`. */
function repository(t: Test, files: Record<string, string>): string {
  const root = t.testdir()
  cpSync(join(home, 'scripts'), join(root, 'scripts'), { recursive: true })
  const written: Record<string, string> = { 'packages/a/package.json': '{"type":"module"}' }
  for (const [name, text] of Object.entries(files)) {
    written[`packages/a/test/${name}.test.ts`] = text
    written[`packages/a/dist/test/${name}.test.js`] = `import t from '${import.meta.resolve('tap')}'\n${text}`
  }
  written['package.json'] = '{"type":"module","workspaces":["packages/*"]}'
  for (const [path, text] of Object.entries(written)) {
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

await t.test(
  'the lane follows from the needs; long files start first; words pick from any lane',
  async (t) => {
    const root = repository(t, {
      both: '// Needs: root, curl',
      long: '// Needs: time',
      plain: 'startDev()',
      spawns: '// Needs: cluster\r\n',
      waits: '// needs: time cluster',
    })
    t.strictSame(listed(root, '--lane', 'all'), [
      'slow a/long',
      'cluster a/waits',
      'system a/both',
      'quick a/plain',
      'cluster a/spawns',
    ])
    t.strictSame(listed(root), ['quick a/plain'])
    t.strictSame(listed(root, 'a/long', 'test/spawns.test.ts'), ['slow a/long', 'cluster a/spawns'])
    t.strictSame(listed(root, '--lane', 'cluster', '--except', 'a/waits'), ['cluster a/spawns'])
    for (const name of ['a/plian', 'a/plain']) t.equal(runner(root, '--except', name).status, 2)
    const { status, stderr } = runner(root, 'plain', 'plian')
    t.strictSame([status, stderr], [1, 'no test file matches plian\n'])
  },
)

await t.test('the folder of a test outlasts its teardowns, and is gone after the run', async (t) => {
  const root = repository(t, {
    writes: `import { writeFileSync } from 'node:fs'
      await t.test('a member', async (t) => {
        const folder = t.testdir()
        t.teardown(() => writeFileSync(folder + '/checkpoint', ''))
        t.pass()
      })`,
  })
  t.match(runner(root).stdout, /^1 passed, 0 failed$/m)
  t.strictSame(readdirSync(join(root, '.tap/fixtures')), [])
})

await t.test('an unknown need is refused', async (t) => {
  const { status, stderr } = runner(repository(t, { one: '// Needs: cluster, pyton' }))
  t.equal(status, 2)
  t.match(
    stderr,
    /^packages\/a\/test\/one.test.ts: needs "pyton", expected one of types, time, .*python, .*\n$/,
  )
})

await t.test('a file fails if it fails, crashes, asserts nothing, or skips unexpectedly', async (t) => {
  const skips =
    "t.pass(); t.test('outer', async (t) => { t.test('inner', { skip: 'needs Windows' }, () => {}) })"
  const root = repository(t, {
    crashes: 't.pass(); process.exit(3)',
    empty: '',
    expected: `// May skip: needs Windows\n${skips}`,
    fails: 't.equal(1, 2)',
    passes: "t.pass('a name with # SKIP in it')",
    'skips-all': "t.plan(0, 'no database')",
    'skips-one': skips,
  })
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
