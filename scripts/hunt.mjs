// @ts-check
// npm run hunt: repeats the random tests with new seeds until its time is over.
import { randomInt } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { home, say } from './prepare.mjs'
import { prepareQuickly } from './prepare-quickly.mjs'
import { report, testFile } from './run-test-files.mjs'
import { matches, testFiles } from './test-files.mjs'

/** @typedef {ReturnType<typeof testFiles>[number]} TestFile */
/** @typedef {{ failed: number, repeat: string }} Run */

const usage = `npm run hunt -- [--minutes N] [--jobs N] [--seed N] [WORD...]
  Runs the properties, models and simulator tests in turn, each time with a
  new seed, and prints the command that repeats each failure.
  --minutes N  it begins no further file after this time (default: 10)
  --jobs N     files at a time (default: one for each core)
  --seed N     the first seed, which repeats a whole hunt (default: a new one)
  WORD         only the random tests whose path has one of the words, from any
               lane (default: those of the lanes quick and slow)
  --list       prints the names of the files, and runs nothing`

const RANDOM_TEST = /\btestSeeds?\(|^import .* from 'fast-check'/m
/** A test may also use the seeds that follow its own. */
const SEED_STEP = 10_007
const SEED_MAX = 2_000_000_000

/**
 * Runs the files in turn, from a place that the seed chooses. A file that has failed does not run again.
 *
 * @template {Run} Result
 * @param {readonly TestFile[]} files
 * @param {object} options
 * @param {number} options.seed
 * @param {number} options.jobs
 * @param {() => boolean} options.hasTime
 * @param {(file: TestFile, seed: number) => Promise<Result>} options.run
 * @returns {Promise<Result[]>}
 */
export async function hunt(files, { seed, jobs, hasTime, run }) {
  const first = seed % files.length
  // Two runs of one file would share its folders, so a file leaves the queue while it runs.
  const queue = [...files.slice(first), ...files.slice(0, first)]
  /** @type {Result[]} */
  const results = []
  let started = 0
  const work = async () => {
    while (queue.length > 0 && hasTime()) {
      const file = /** @type {TestFile} */ (queue.shift())
      const result = await run(file, (seed + SEED_STEP * started++) % SEED_MAX)
      results.push(result)
      if (result.failed === 0) queue.push(file)
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))
  return results
}

/**
 * @param {readonly string[]} words
 * @returns {TestFile[]}
 */
export function randomTests(words) {
  const all = testFiles().filter(({ source }) => RANDOM_TEST.test(readFileSync(join(home, source), 'utf8')))
  if (words.length === 0) return all.filter(({ lane }) => lane === 'quick' || lane === 'slow')
  const unknown = words.find((word) => !all.some((file) => matches(file, word)))
  if (unknown !== undefined) refuse(`no random test matches ${unknown}; see npm run hunt -- --list`)
  return all.filter((file) => words.some((word) => matches(file, word)))
}

/** @returns {Promise<number>} the exit code */
async function main() {
  const { values, positionals } = readArguments()
  const minutes = wholeNumber('--minutes', values.minutes, 100_000) ?? 10
  const jobs = wholeNumber('--jobs', values.jobs, 99) ?? availableParallelism()
  const seed = wholeNumber('--seed', values.seed, SEED_MAX) ?? randomInt(2, SEED_MAX)
  const files = randomTests(positionals)
  if (values.help || values.list) {
    console.log(values.help ? usage : files.map(({ name }) => name).join('\n'))
    return 0
  }
  await prepareQuickly()
  console.log(`Hunting for ${minutes} min with --seed ${seed}; test files: ${files.length}`)
  let endMs = performance.now() + minutes * 60_000
  // Ctrl-C also reaches the running tests. Their end is no failure.
  process.once('SIGINT', () => {
    endMs = 0
  })
  /** @type {(file: TestFile, seed: number) => ReturnType<typeof runOnce>} */
  const run = (file, own) => runOnce(file, own, () => endMs === 0)
  const results = await hunt(files, { seed, jobs, hasTime: () => performance.now() < endMs, run })
  const notRun = files.filter((file) => !results.some((result) => result.file === file))
  if (notRun.length > 0)
    console.log(`not run, for lack of time: ${notRun.map(({ name }) => name).join(', ')}`)
  console.log(`${endMs === 0 ? 'Interrupted. ' : ''}Runs: ${results.length}`)
  return report(results) || (endMs === 0 ? 130 : 0)
}

/**
 * @param {TestFile} file
 * @param {number} seed
 * @param {() => boolean} isInterrupted
 * @returns {Promise<Run & { file: TestFile, output: string, passed: number }>}
 */
async function runOnce(file, seed, isInterrupted) {
  const env = { ...process.env, TRANCA_SEED: String(seed) }
  const result = await testFile(file, {
    node: process.execPath,
    env,
    allowsSkips: process.platform !== 'linux',
  })
  const repeat = `TRANCA_SEED=${seed} npm test -- ${file.source}`
  if (isInterrupted()) return { ...result, repeat, passed: 0, failed: 0 }
  console.log(
    `${result.failed > 0 ? 'not ok' : 'ok'} ${file.name}, seed ${seed}, ${result.seconds.toFixed(1)} s`,
  )
  if (result.failed > 0) console.log(`  ${repeat}`)
  // A long hunt would keep gigabytes.
  return { ...result, repeat, output: result.failed > 0 ? result.output : '' }
}

/** @returns {{ values: Record<string, string | boolean | undefined>, positionals: string[] }} */
function readArguments() {
  const [text, flag] = /** @type {const} */ ([{ type: 'string' }, { type: 'boolean' }])
  try {
    return parseArgs({
      options: { minutes: text, jobs: text, seed: text, list: flag, help: flag },
      allowPositionals: true,
    })
  } catch (error) {
    return refuse(`${/** @type {Error} */ (error).message.split('. ')[0]}\n\n${usage}`)
  }
}

/**
 * @param {string} option
 * @param {string | boolean | undefined} given
 * @param {number} max
 * @returns {number | undefined}
 */
function wholeNumber(option, given, max) {
  if (given === undefined) return undefined
  if (/^[1-9]\d*$/.test(String(given)) && Number(given) <= max) return Number(given)
  return refuse(`${option} ${given}: expected a whole number from 1 to ${max}`)
}

/**
 * @param {string} message
 * @returns {never}
 */
function refuse(message) {
  say(message)
  return process.exit(2)
}

if (import.meta.main) process.exitCode = await main()
