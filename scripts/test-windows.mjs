// npm run test:windows: tests on Windows, without Windows: Node's own program for it runs under Debian's Wine. First test
// files, then a cluster of one member on Linux and two on Windows, whose leaders are killed while clients work. Last,
// the archive for Windows is built, and three machines follow the guides with it.
//
//   npm run test:windows                    all test files that make sense there
//   npm run test:windows -- --short         some of them, and two kills
//   npm run test:windows -- storage crash   files whose path has one of the words
//   npm run test:windows -- --archive       only the archive

import { spawn, spawnSync } from 'node:child_process'
import { closeSync, linkSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { fetchNodeForWindows } from './node-for-windows.mjs'
import { inPackage } from './package-folders.mjs'
import { foreground, home, prepare, say } from './prepare.mjs'
import { testFiles } from './test-files.mjs'
import { startWindowsTpm } from './windows-tpm.mjs'

const wine = join(home, 'scripts', 'wine.sh')
const folder = join(home, '.tranca', 'windows')
/** Drive C: and the registry. A link in there is the whole disk, so it is nowhere that another program searches. */
const system = mkdtempSync(join(tmpdir(), 'tranca-windows-'))
process.on('exit', () => rmSync(system, { recursive: true, force: true, maxRetries: 5 }))
const env = { ...process.env, WINEPREFIX: system, WINEDEBUG: '-all' }
delete env.DISPLAY
/** Generous: each call of Wine waits for its server, and beside busy processors for a long time. */
const fileSeconds = 1_200
const failureLines = 60

const testedPackages = ['storage', 'protocol', 'ledger', 'raft-ts', 'license-key', 'client', 'node', 'cli']
const shortForm = ['storage/dist/test/system-disk', 'cli/dist/test/windows-member']
const tpmFile = 'cli/dist/test/windows-tpm'
/** Each other need of a test file is a program or a right on Linux. */
const needsMet = ['cluster', 'time']
/** What these files try is not there. */
const notThere = {
  'node/dist/test/descriptors': 'limits of a process, as Linux tells them',
  'node/dist/test/log-destination': '/proc, /dev/full and mkfifo',
}
/** Test files of the command line that are left out, by the reason. */
const failingFiles = {
  'its sendmail is a script for sh': ['alarm', 'alarm-sharing'],
  'it runs commands in the shell of Linux': ['docs', 'license-routine', 'suggested-commands'],
  'it expects a clean stop at a signal, which kills a process on Windows': ['configs', 'members'],
  'it expects the paths, file modes and advice of Linux': ['doc-commands', 'init', 'renumber'],
  'it reloads a member by a signal, which Windows lacks': ['revoke'],
  'it needs tar, which Wine lacks, and a script for sh': ['support-bundle'],
  'some of its examples fail under Wine and the permission model of Node': ['options'],
  'it expects the paths of Linux, and a process with the number 1': ['program'],
  'Wine lets two processes make the first pipe of one name': ['hardlock'],
}

const words = process.argv.slice(2).filter((word) => word !== '--short' && word !== '--archive')
const isShort = process.argv.includes('--short')
await prepare()
prepareWine()
if (process.argv.includes('--archive')) process.exit(await tryArchive())
const node = join(folder, 'node.exe')
await prepareFolder()
const files = chosenFiles()
if (files.length === 0) say(`test:windows: no test file has ${words.join(' or ')} in its path`)
const tpm = files.includes(tpmFile) ? await startWindowsTpm(folder) : {}
let isGood = files.length > 0
const work = async () => {
  for (let file = files.shift(); file !== undefined; file = files.shift())
    isGood = (await runFile(file)) && isGood
}
await Promise.all(Array.from({ length: availableParallelism() }, work))
if (words.length === 0) {
  const drill = join(home, 'packages/testing/testbed/dist/src/main.js')
  // Of two leaders that are killed one after the other, one runs on Windows.
  const args = [drill, 'mixed-systems', '--trials', isShort ? '2' : '6', '--election', '2000']
  const code = await foreground(process.execPath, args, { env: { ...env, TRANCA_WINDOWS: folder } })
  isGood = code === 0 && isGood
}
if (words.length === 0 && !isShort) isGood = (await tryArchive()) === 0 && isGood
say(isGood ? 'test:windows: passed' : 'test:windows: FAILED')
process.exitCode = isGood ? 0 : 1

/** Returns the exit code. */
function tryArchive() {
  return foreground(process.execPath, [join(home, 'packages/tools/distribution/dist/test/windows/main.js')])
}

function prepareWine() {
  const script = join(home, 'scripts/system-packages.sh')
  if (process.platform === 'linux' && process.arch === 'x64') {
    const succeeds = (program, argument) =>
      spawnSync(program, [argument], { stdio: ['ignore', 'ignore', 'inherit'] }).status === 0
    if (succeeds(script, 'windows') && succeeds(wine, '--install')) return
  }
  say('test:windows: needs root on Linux and x64, and Wine, which could not be installed')
  process.exit(1)
}

/** Node for Windows, and the host of the service. */
async function prepareFolder() {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  linkSync(await fetchNodeForWindows(), node)
  const { buildServiceHost } = await import('../packages/tools/distribution/dist/src/windows-host.js')
  buildServiceHost(join(folder, 'tranca-service.exe'))
  const made = spawnSync(wine, ['wine64', 'winecfg.exe', '-v', 'win10'], { env, stdio: 'ignore' })
  if (made.status === 0) return
  say(`test:windows: Wine does not start: ${made.error?.message ?? `exit code ${made.status}`}`)
  process.exit(1)
}

function chosenFiles() {
  const wanted = isShort ? shortForm : words
  return testFiles().flatMap(({ name, needs }) => {
    const file = name.replace('/', '/dist/test/')
    if (!testedPackages.includes(file.split('/')[0])) return []
    if (wanted.length > 0) return wanted.some((word) => file.includes(word)) ? [file] : []
    const reason = whyLeftOut(file, needs)
    if (reason === '') return [file]
    say(`not there  ${file}: ${reason}`)
    return []
  })
}

/** Says why a test file is left out. The text is empty if the file can run. */
function whyLeftOut(file, needs) {
  for (const [reason, names] of Object.entries(failingFiles))
    if (names.some((name) => file === `cli/dist/test/${name}`)) return reason
  return notThere[file] ?? needs.filter((need) => !needsMet.includes(need)).join(', ')
}

/** Wine's programs read no pipe of Linux: no input, and the output goes into a file. */
async function runFile(file) {
  const startedMs = performance.now()
  const log = join(folder, `${file.replaceAll('/', '-')}.log`)
  const output = openSync(log, 'w')
  const program = relative(home, inPackage(home, `${file}.test.js`))
  const child = spawn(wine, ['wine64', node, program], {
    cwd: home,
    env: {
      TAP_TIMEOUT: '600',
      // tap may remove a test's folder before its members stop, and Windows removes no open file. The folders stay until the next run.
      TAP_SAVE_FIXTURE: '1',
      TAP_CWD: folder,
      ...env,
      NODE_OPTIONS: `--import=file:///Z:${new URL('wine-keep-alive.mjs', import.meta.url).pathname}`,
      ...(file === tpmFile && tpm),
    },
    stdio: ['ignore', output, output],
    timeout: fileSeconds * 1_000,
    killSignal: 'SIGKILL',
  })
  const code = await new Promise((resolve) => child.on('close', resolve))
  closeSync(output)
  const seconds = ((performance.now() - startedMs) / 1_000).toFixed(1)
  say(`${code === 0 ? 'ok' : 'NOT OK'}  ${file} ${seconds} s`)
  if (code === 0) return true
  const lines = readFileSync(log, 'utf8').trimEnd().split('\n')
  const first = lines.findIndex((line) => /^ *not ok /.test(line))
  say(
    lines
      .slice(first < 0 ? -failureLines : first)
      .slice(0, failureLines)
      .join('\n'),
  )
  return false
}
