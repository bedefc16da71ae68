// @ts-check
// .ci/run and npm run release -- --check. Plain Node: it runs before anything is installed.
import { join } from 'node:path'
import { checkNode, home, prepare, say } from '../prepare.mjs'
import { Candidate } from './candidate.mjs'
import { runChecks } from './run.mjs'
import { inOrder } from './schedule.mjs'
import { checks, packagesFor, preparation } from './table.mjs'

/** @import { Check } from './table.mjs' */

const usage = `.ci/run           the checks of each change, in their short forms
.ci/run NAME...   only these steps, one after the other
.ci/run --list    the steps and their commands
.ci/run --checks  the names of the checks of each change`

const ofEachChange = checks.filter(({ releaseOnly }) => !releaseOnly)
const steps = [...preparation, packagesFor(ofEachChange), ...checks]

/**
 * @public packages/tools/distribution loads it by its path, in a checkout that has its npm packages.
 * @param {readonly string[]} names none: all checks
 * @returns {Promise<number>} the exit code
 */
export async function checkRelease(names) {
  const chosen = named(['build', ...(names.length > 0 ? names : checks.map(({ name }) => name))])
  const candidate = new Candidate(home)
  const difference = candidate.difference()
  if (difference !== undefined) {
    say(`The checks of a release test a commit, but ${difference}. Commit or remove the changes first.`)
    return 2
  }
  say(`Commit ${candidate.commit.slice(0, 8)}, TRANCA_SEED=${candidate.seed}`)
  return start(inOrder(withPackages(chosen)), candidate)
}

/**
 * @public packages/tools/distribution loads it by its path.
 * @returns {boolean} whether the files on the disk are a commit that has passed the full form of every check
 */
export function hasPassedAll() {
  const candidate = new Candidate(home)
  return candidate.difference() === undefined && checks.every((check) => candidate.dueForm(check) !== 'full')
}

/**
 * @param {readonly string[]} args
 * @returns {Promise<number>} the exit code
 */
async function checkChange(args) {
  if (args.length === 0) return start(inOrder(steps))
  if (args[0] === '--help') console.log(usage)
  else if (args[0] === '--checks') for (const { name } of ofEachChange) console.log(name)
  else if (args[0] === '--list') for (const step of inOrder(steps)) list(step)
  else {
    const chosen = withPackages(named(args))
    await prepare()
    return start(chosen.map((check) => ({ ...check, releaseOnly: false, alone: true })))
  }
  return 0
}

/** @param {Check} step */
function list({ name, short, full, long, releaseOnly }) {
  console.log(`${name.padEnd(15)} ${releaseOnly ? '(only by name) ' : ''}${short ?? full}`)
  if (short && full) console.log(`${'  full form:'.padEnd(15)} ${full}`)
  if (long) console.log(`${'  long form:'.padEnd(15)} ${long}`)
}

/**
 * @param {readonly string[]} names
 * @returns {Check[]}
 */
function named(names) {
  return [...new Set(names)].map((name) => {
    const step = steps.find((each) => each.name === name)
    if (step !== undefined) return step
    say(`no step is called ${JSON.stringify(name)}; see .ci/run --list`)
    return process.exit(2)
  })
}

/**
 * @param {readonly Check[]} chosen
 * @returns {readonly Check[]}
 */
function withPackages(chosen) {
  if (!chosen.some(({ needs }) => needs)) return chosen
  return [packagesFor(chosen), ...chosen.filter(({ prepares }) => prepares !== 'machine')]
}

/**
 * @param {readonly Check[]} chosen
 * @param {Candidate} [candidate]
 */
function start(chosen, candidate) {
  Object.assign(process.env, {
    CI: 'true',
    NO_COLOR: '1',
    // In CI, the same commit gets the same verdict. Each release has a new seed.
    TRANCA_SEED: String(candidate?.seed ?? (process.env.TRANCA_SEED || 1)),
    // Node keeps compiled code here. Tests and drills start some thousand processes.
    NODE_COMPILE_CACHE: join(home, '.tranca', 'compile-cache'),
    // Checks run side by side, so none may build.
    TRANCA_PREPARED: '1',
  })
  const stop = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => stop.abort())
  // A reader that has gone must not leave the checks running.
  process.stdout.on('error', () => stop.abort())
  return runChecks(chosen, {
    root: home,
    ...(candidate && { candidate }),
    signal: stop.signal,
    write: (output) => process.stdout.write(output),
  })
}

// An old Node has no `import.meta.main`, and would end without a check and without an error.
checkNode()
if (import.meta.main) process.exitCode = await checkChange(process.argv.slice(2))
