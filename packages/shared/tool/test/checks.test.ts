// Needs: git
// The scheduler of .ci/run and of npm run release -- --check, with small checks in a small repository.
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import t, { type Test } from 'tap'

const load = (name: string) =>
  import(new URL(`../../../../../scripts/checks/${name}.mjs`, import.meta.url).href)
const { inOrder, schedule } = await load('schedule')
const { runChecks } = await load('run')
const { Candidate } = await load('candidate')
const { runCommand } = await load('command')

const NEVER_ENDS = 'tail -f /dev/null'

function repository(t: Test) {
  const root = t.testdir({
    '.gitignore': '.tranca\n',
    'package.json': '{"version":"1.0.0"}',
    'code.ts': '1',
    'page.md': '1',
  })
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
    const candidate = form === 'full' ? new Candidate(root) : undefined
    const code: number = await runChecks(checks, { root, candidate, signal: stop.signal, write })
    const ran = [...output.matchAll(/^=== (\S+): \w+ after/gm)].map(([, name]) => name)
    const commands = [...output.matchAll(/^=== \S+: echo (.*)/gm)].map(([, command]) => command)
    return { code, output, ran, commands, seed: candidate?.seed }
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
  t.equal(after.seed, before.seed, 'a failed check gets the same inputs again')
  write('.ci/release.json', '{"vers')
  await t.rejects(run('full', checks), /release.json: expected JSON/)
})

await t.test('a fix repeats the checks of CI, and in full those of its area', async (t) => {
  const { root, run, write, commit } = repository(t)
  const checks = [
    { name: 'lane', short: 'echo short lane', full: 'echo full lane', area: ['code.ts'] },
    { name: 'drill', full: 'echo drill', releaseOnly: true, area: ['code.ts', 'new.ts'] },
    { name: 'guide', full: 'echo guide', releaseOnly: true, area: ['page.md'] },
  ]
  const all = ['full lane', 'drill', 'guide']
  const recorded = () => readFileSync(join(root, '.ci/release.json'), 'utf8')
  await run('short', checks)
  t.strictSame((await run('full', checks)).commands, all, 'a run of CI does not count')
  for (const [what, change, expected] of [
    ['only the record', () => undefined, []],
    ['a page', () => write('page.md', '2'), ['short lane', 'guide']],
    ['the record again', () => undefined, []],
    ['code', () => write('code.ts', '2'), ['full lane', 'drill']],
    ['a new file', () => write('new.ts', ''), ['short lane', 'drill']],
    ['a file of no area', () => write('other.ts', ''), ['short lane']],
    [
      'unknown commits',
      () => write('.ci/release.json', recorded().replace(/\b\w{40}\b/g, 'a'.repeat(40))),
      all,
    ],
    ['the next version', () => write('package.json', '{"version":"1.1.0"}'), all],
  ] as const) {
    change()
    commit()
    t.strictSame((await run('full', checks)).commands, expected, what)
  }
  const head = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' }).trim()
  t.equal(JSON.parse(recorded()).passed.guide.commit, head)
})

await t.test('a short form that fails after a fix ends the pass of the full form', async (t) => {
  const { run, write, commit } = repository(t)
  const checks = [{ name: 'lane', short: 'false', full: 'echo full' }]
  await run('full', checks)
  write('code.ts', '2')
  commit()
  t.equal((await run('full', checks)).code, 1)
  t.strictSame((await run('full', checks)).commands, ['full'])
})

await t.test('a check has no verdict if the files change while it runs', async (t) => {
  const { run, write } = repository(t)
  const checks = [
    { name: 'before', short: 'true' },
    { name: 'changes', short: 'test -e .tranca/once || { touch .tranca/once; echo 2 >page.md; }' },
    { name: 'after', short: 'true' },
  ]
  const { output, ran } = await run('full', checks)
  t.match(output, /^passed +before .*\nfailed +changes .* page.md is not committed\nfailed +after/m)
  t.strictSame(ran, ['before', 'changes'])
  write('page.md', '1')
  t.strictSame((await run('full', checks)).ran, ['changes', 'after'])
})
