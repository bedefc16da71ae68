// Needs: git
// The scheduler of .ci/run and of npm run release -- --check, with small checks in a small repository.
import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import t, { type Test } from 'tap'

const load = (name: string) => import(new URL(`../../../../scripts/checks/${name}.mjs`, import.meta.url).href)
const { inOrder, schedule } = await load('schedule')
const { runChecks } = await load('run')
const { runCommand } = await load('command')

const NEVER_ENDS = 'tail -f /dev/null'

function repository(t: Test) {
  const root = t.testdir({ '.gitignore': '.tranca\n', 'code.ts': '1', 'page.md': '1' })
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
      cwd: root,
      stdio: 'pipe',
    })
  const commit = () => {
    git('add', '.')
    git('commit', '--no-gpg-sign', '--message', 'files')
  }
  git('init')
  commit()
  /** A check that prints the line `interrupt` interrupts the run. */
  async function run(form: string, rows: readonly object[]) {
    const stop = new AbortController()
    let output = ''
    const write = (text: string | Buffer) => {
      output += text
      if (/^interrupt$/m.test(output)) stop.abort()
    }
    const checks = rows.map((row) => ({ ownNode: true, alone: true, ...row }))
    const code: number = await runChecks(checks, { root, form, signal: stop.signal, write })
    const ran = [...output.matchAll(/^=== (\S+): \w+ after/gm)].map(([, name]) => name)
    return { code, output, ran }
  }
  return { root, run, commit, write: (name: string, text: string) => writeFileSync(join(root, name), text) }
}

await t.test('two checks run at a time, cheap ones first, and none before what it needs', async (t) => {
  const checks = [
    { name: 'timed', seconds: 5, alone: true },
    { name: 'timed2', seconds: 5, alone: true },
    { name: 'middle', seconds: 100 },
    { name: 'long', seconds: 300, needs: ['java'] },
    { name: 'lint', seconds: 5 },
    { name: 'install', prepares: 'checkout' },
    { name: 'build', prepares: 'checkout' },
    { name: 'packages', prepares: 'machine' },
  ]
  const running = new Map<string, () => void>()
  const done = schedule(
    inOrder(checks),
    ({ name }: { name: string }) => new Promise<void>((end) => running.set(name, end)),
  )
  for (const [expected, ending] of [
    ['install packages', 'install'],
    ['packages build', 'build'],
    ['packages lint', 'lint'],
    ['packages middle', 'packages'],
    ['middle long', 'middle'],
    ['long', 'long'],
    ['timed', 'timed'],
    ['timed2', 'timed2'],
  ] as const) {
    t.equal([...running.keys()].join(' '), expected)
    running.get(ending)!()
    running.delete(ending)
    await nextTurn()
  }
  await done
})

await t.test('a run goes on after a failure, keeps the logs, and names what it has not run', async (t) => {
  const { root, run } = repository(t)
  const { code, output, ran } = await run('short', [
    { name: 'bad', short: 'echo "failed: a.test.ts" >&2 && false && true' },
    { name: 'killed', short: 'kill -9 $$' },
    { name: 'good', short: 'cat; echo fine', full: 'false', alone: false, leavesOut: ['a/b'] },
    { name: 'long', full: 'false', releaseOnly: true },
    { name: 'outside', short: 'false', folder: 'elsewhere' },
  ])
  t.strictSame([code, ran], [1, ['bad', 'killed', 'good']])
  t.match(
    output,
    /^not run in good: a\/b\nnot run long +only before a release\nnot run outside +elsewhere is missing$/m,
  )
  t.match(output, /\nfailed: bad\n {2}failed: a.test.ts\n.*\n1 passed, 2 failed\n$/s)
  t.match(readFileSync(join(root, '.tranca/checks/short/good.log'), 'utf8'), /^fine\n=== good: passed/)
})

await t.test('no check runs after a failed build, or without its Node', async (t) => {
  const { run } = repository(t)
  const { code, ran } = await run('short', [
    { name: 'build', short: 'false', prepares: 'checkout' },
    { name: 'a', short: 'true' },
  ])
  t.strictSame([code, ran], [1, ['build']])
  t.equal((await run('short', [{ name: 'a', short: 'true', ownNode: false }])).code, 1)
})

await t.test('a command that hangs fails at its limit', async (t) => {
  const cwd = t.testdir()
  const log = join(cwd, 'log')
  const options = {
    cwd,
    log,
    limitSeconds: 0.1,
    signal: new AbortController().signal,
    onOutput: () => undefined,
  }
  t.equal(await runCommand(`trap 'exit 0' TERM; ${NEVER_ENDS} & wait`, options), false)
  t.match(readFileSync(log, 'utf8'), /^failed: it did not end within 0.1 s$/m)
})

await t.test('a release goes on where it was interrupted, and repeats what has failed', async (t) => {
  const { run, write } = repository(t)
  const checks = [
    { name: 'first', short: 'false', full: 'true' },
    { name: 'fails', full: 'test -e .tranca/mended' },
    { name: 'hangs', full: `test -e .tranca/mended || { echo interrupt; ${NEVER_ENDS}; }` },
    { name: 'last', short: 'true' },
  ]
  const before = await run('full', checks)
  t.strictSame([before.code, before.ran], [130, ['first', 'fails', 'hangs']])
  write('.tranca/mended', '')
  const after = await run('full', checks)
  t.strictSame([after.code, after.ran], [0, ['fails', 'hangs', 'last']])
  t.match(after.output, /\n4 passed, 0 failed\n$/)
  write('.ci/verdicts/last.json', '{"verd')
  t.strictSame((await run('full', checks)).ran, ['last'], 'a damaged verdict does not count')
})

await t.test('a change repeats the checks that read it', async (t) => {
  const { root, run, write, commit } = repository(t)
  const all = ['code', 'pages', 'commit']
  const checks = all.map((name) => ({ name, short: 'true', reads: name }))
  for (const [what, change, expected] of [
    ['short forms do not count', () => run('short', checks), all],
    ['the same text', () => write('code.ts', '1'), []],
    ['a page', () => write('page.md', '2'), ['pages', 'commit']],
    ['code', () => write('code.ts', '2'), all],
    ['a new file', () => write('new.ts', ''), all],
    ['a removed file', () => rmSync(join(root, 'code.ts')), all],
    ['a commit of the tested files', commit, ['commit']],
    ['a commit of the verdicts', commit, []],
    ['only what git has', () => rmSync(join(root, '.tranca'), { recursive: true }), []],
  ] as const) {
    await change()
    t.strictSame((await run('full', checks)).ran, expected, what)
  }
})

await t.test('a change of a test file repeats all checks but the drills', async (t) => {
  const { run, write } = repository(t)
  const checks = ['code', 'pages'].flatMap((reads) => [
    { name: reads, short: 'true', reads },
    { name: `${reads}-drill`, short: 'true', reads, isDrill: true },
  ])
  await run('full', checks)
  write('code.test.ts', '1')
  t.strictSame((await run('full', checks)).ran, ['code', 'pages'])
  write('test-kit.ts', '1')
  t.strictSame((await run('full', checks)).ran, ['code', 'code-drill', 'pages', 'pages-drill'])
})

await t.test('a check has no verdict if its files change while it runs', async (t) => {
  const { run, write } = repository(t)
  const checks = [
    { name: 'pages', short: 'echo 2 >page.md' },
    { name: 'code', short: 'true', reads: 'code' },
  ]
  t.match((await run('full', checks)).output, /^passed +code .*\nfailed +pages .* its files changed/m)
  write('page.md', '1')
  t.strictSame((await run('full', checks)).ran, ['pages'])
})
