// npm test and npm run test:LANE: installs, builds, and runs test files. scripts/lanes.mjs has the lanes.
import { spawnSync } from 'node:child_process'
import { existsSync, rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { provide } from './conda-packages.mjs'
import { lanes, needs } from './lanes.mjs'
import { fetchNode, shippedVersion } from './node-program.mjs'
import { foreground, home, prepare, say } from './prepare.mjs'
import { prepareQuickly } from './prepare-quickly.mjs'
import { report, runFiles } from './run-test-files.mjs'
import { provideStacks } from './stacks.mjs'
import { matches, testFiles, unknownNeeds } from './test-files.mjs'

const listOf = (table) =>
  Object.entries(table)
    .map(([name, { about }]) => `  ${name.padEnd(9)} ${about}`)
    .join('\n')

const usage = `npm test                      the lane quick
npm test -- WORD...           files of any lane whose path has one of the words; checks no types
npm run test:LANE [-- WORD]   installs what the lane needs, and runs it
npm run test:all              all lanes

${listOf(lanes)}

A test file declares what it needs in its first line: // Needs: cluster, curl

${listOf(needs)}

  --jobs N       files at a time (default: one for each core)
  --except A,B   leaves out the files with these names
  --bail         begins no further file after a failure
  --allow-skips  a skipped test does not fail its file
  --this-node    all lanes use the Node that runs this command
  --coverage     reports the lines that the tests ran
  --list         prints the lane and the name of each file, and runs nothing`

const coverageFolder = join(home, '.tranca', 'coverage')
const slowestShown = 5

const { options, words } = readArguments()
const files = withoutExceptions(chooseFiles())
if (options.list) {
  for (const { lane, name } of files) console.log(`${lane} ${name}`)
} else {
  await build()
  if (options.coverage) rmSync(coverageFolder, { recursive: true, force: true })
  const results = await runLanes()
  const coverageCode = options.coverage ? await reportCoverage() : 0
  process.exitCode = report(results) || coverageCode
}

function readArguments() {
  const flags = ['help', 'bail', 'allow-skips', 'this-node', 'coverage', 'list']
  const known = Object.fromEntries(flags.map((name) => [name, { type: 'boolean' }]))
  let parsed
  try {
    const valued = { lane: { type: 'string' }, jobs: { type: 'string' }, except: { type: 'string' } }
    parsed = parseArgs({ options: { ...known, ...valued }, allowPositionals: true })
  } catch (error) {
    refuse(`${error.message.split('. ')[0]}\n\n${usage}`)
  }
  const { help, lane, jobs } = parsed.values
  if (help) {
    console.log(usage)
    process.exit(0)
  }
  if (lane !== undefined && lane !== 'all' && !Object.hasOwn(lanes, lane)) {
    refuse(`--lane ${lane}: expected ${Object.keys(lanes).join(', ')} or all`)
  }
  if (jobs !== undefined && !/^[1-9]\d?$/.test(jobs)) refuse(`--jobs ${jobs}: expected a number from 1 to 99`)
  return { options: parsed.values, words: parsed.positionals }
}

function refuse(message) {
  say(message)
  process.exit(2)
}

function chooseFiles() {
  const all = testFiles()
  const mistakes = unknownNeeds(all)
  if (mistakes.length > 0) refuse(mistakes.join('\n'))
  const lane = options.lane ?? (words.length > 0 ? 'all' : 'quick')
  const inLane = all.filter((file) => lane === 'all' || file.lane === lane)
  const unknown = words.filter((word) => !inLane.some((file) => matches(file, word)))
  if (unknown.length > 0) {
    say(`no test file${lane === 'all' ? '' : ` of the lane ${lane}`} matches ${unknown.join(' ')}`)
    console.log('0 passed, 1 failed')
    process.exit(1)
  }
  if (words.length > 0) return inLane.filter((file) => words.some((word) => matches(file, word)))
  if (lane !== 'all' || options.list || existsSync(join(home, '..', 'shared'))) return inLane
  say('The lane outside does not run: its folder ../shared is no part of the repository.')
  return inLane.filter((file) => file.lane !== 'outside')
}

/** A few files run at once. A whole lane also checks the types. */
function build() {
  if (words.length === 0 || files.some((file) => file.needs.includes('types'))) return prepare()
  // The tests of the other lanes also start programs that they do not import.
  const importsAll = files.every(({ lane }) => lane === 'quick' || lane === 'slow')
  return prepareQuickly(importsAll ? files.map(({ program }) => program) : undefined)
}

function withoutExceptions(chosen) {
  const names = options.except?.split(',') ?? []
  const unknown = names.find((name) => !chosen.some((file) => file.name === name))
  if (unknown !== undefined) refuse(`--except ${JSON.stringify(unknown)}: expected a name that --list prints`)
  const rest = chosen.filter((file) => !names.includes(file.name))
  if (names.length > 0 && rest.length === 0)
    refuse(`--except ${options.except}: expected at least one file to be left`)
  for (const name of names) say(`not run ${name}`)
  return rest
}

async function runLanes() {
  // Words alone install nothing, so their files run as one group with whatever this machine has.
  if (options.lane === undefined && words.length > 0) return runGroup(files, {})
  const results = []
  const mustBail = () => options.bail && results.some(({ failed }) => failed > 0)
  for (const [name, lane] of Object.entries(lanes)) {
    const own = files.filter((file) => file.lane === name)
    if (own.length === 0 || mustBail()) continue
    say(`Lane ${name}: ${lane.about}`)
    const node = await install(lane, own)
    const alone = own.filter((file) => file.needs.some((need) => needs[need].alone))
    const others = own.filter((file) => !alone.includes(file))
    results.push(...(await runGroup(others, { node })))
    if (!mustBail()) results.push(...(await runGroup(alone, { jobs: 1, node })))
  }
  return results
}

/** Returns the lane's Node. What cannot be installed is reported here, and its tests then fail as skipped. */
async function install({ usesShippedNode }, group) {
  if (process.platform !== 'linux') return undefined
  const declared = [...new Set(group.flatMap((file) => file.needs))]
  const debian = declared.filter((need) => needs[need].debian)
  if (debian.length > 0) {
    say(`It needs Debian packages: scripts/system-packages.sh ${debian.join(' ')}`)
    spawnSync(join(home, 'scripts', 'system-packages.sh'), debian, { stdio: ['ignore', 'ignore', 'inherit'] })
  }
  // A program that stays off the PATH is found by its variable, such as TRANCA_JAVA21.
  for (const program of declared.flatMap((need) => needs[need].conda ?? [])) {
    const variable = `TRANCA_${program.toUpperCase()}`
    const folder = process.env[variable] ?? provide(program)
    if (folder !== undefined) process.env[variable] = folder
  }
  if (declared.includes('stacks')) process.env.TRANCA_STACKS ??= provideStacks() ?? ''
  if (!usesShippedNode || options['this-node']) return undefined
  say(`It runs on Node ${shippedVersion}, as the packages do; --this-node uses ${process.versions.node}`)
  return fetchNode()
}

async function runGroup(group, { jobs = availableParallelism(), node = process.execPath }) {
  const started = performance.now()
  const results = await runFiles(group, {
    node,
    env: {
      // Node keeps compiled code here, so that each file does not compile tap and the product again.
      ...(!options.coverage && { NODE_COMPILE_CACHE: join(home, '.tranca', 'compile-cache') }),
      ...process.env,
      // Each run gives the same result, also in drills and in other languages. `npm run hunt` tries new seeds.
      TRANCA_SEED: process.env.TRANCA_SEED || '1',
      // Node reads this file at each start. Only the other lanes fetch packages, perhaps through a company's proxy.
      ...(group.every((file) => file.lane === 'quick') && { NODE_EXTRA_CA_CERTS: undefined }),
      // Scripts that begin with `#!/usr/bin/env node` get the same Node.
      ...(node !== process.execPath && { PATH: `${dirname(node)}${delimiter}${process.env.PATH}` }),
      ...(options.coverage && { NODE_V8_COVERAGE: join(coverageFolder, 'raw') }),
    },
    jobs: Number(options.jobs ?? jobs),
    bails: options.bail,
    // Other systems lack parts of Linux that some tests are about.
    allowsSkips: options['allow-skips'] || process.platform !== 'linux',
  })
  if (results.length > slowestShown) {
    console.log(
      `${results.length} files in ${((performance.now() - started) / 1_000).toFixed(0)} s; the slowest:`,
    )
    for (const { file, seconds } of results
      .toSorted((a, b) => b.seconds - a.seconds)
      .slice(0, slowestShown)) {
      console.log(`  ${file.name} ${seconds.toFixed(1)} s`)
    }
  }
  return results
}

async function reportCoverage() {
  const code = await foreground(process.execPath, [
    join(home, 'node_modules', 'c8', 'bin', 'c8.js'),
    'report',
    '--merge-async',
    `--temp-directory=${join(coverageFolder, 'raw')}`,
    `--reports-dir=${coverageFolder}`,
    ...['--reporter=text-summary', '--reporter=html'],
    ...['--include=packages/**/dist/src/**', '--include=bench/dist/src/**'],
  ])
  if (code === 0) console.log('Coverage of each file: .tranca/coverage/index.html')
  return code
}
