// @ts-check
// One run of checks: their commands, logs and verdicts.
import { appendFileSync, existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { runCommand } from './command.mjs'
import { schedule } from './schedule.mjs'
import { summaryOf } from './summary.mjs'
import { hashOf, hashTree, keepVerdict, readVerdict, verdictFile } from './verdicts.mjs'

/** @import { Result } from './summary.mjs' */
/** @import { Check } from './table.mjs' */
/** @import { TreeHashes } from './verdicts.mjs' */

/**
 * @typedef {object} Run
 * @property {string} root the checkout
 * @property {'short' | 'full'} form the verdicts of full forms are kept
 * @property {AbortSignal} signal
 * @property {(output: string | Buffer) => void} write
 */

/** These only end a check that hangs. */
const LIMIT_SECONDS = { short: 30 * 60, full: 6 * 60 * 60 }
const USE_SHIPPED_NODE = 'PATH=$(node scripts/node-program.mjs)/bin:$PATH'

/**
 * @param {readonly Check[]} checks in their order
 * @param {Run} run
 * @returns {Promise<number>} the exit code
 */
export async function runChecks(checks, run) {
  const startedMs = performance.now()
  mkdirSync(folderOf(run), { recursive: true })
  const tree = run.form === 'full' ? hashTree(run.root) : undefined
  /** @type {Result[]} */
  const results = []
  await schedule(checks, async (check) => {
    const reason = whyNotRun(check, run, results)
    if (reason !== undefined) results.push({ check, verdict: 'not run', seconds: 0, note: reason })
    else
      results.push(await (tree && !check.prepares ? runUnlessPassed(check, run, tree) : runCheck(check, run)))
  })
  run.write(`\nThe logs are in ${folderOf(run)}\n${summaryOf(results, secondsSince(startedMs)).join('\n')}\n`)
  if (run.signal.aborted) return 130
  return results.some(({ verdict }) => verdict === 'failed') ? 1 : 0
}

/**
 * @param {Check} check
 * @param {Run} run
 * @param {readonly Result[]} results
 * @returns {string | undefined}
 */
function whyNotRun({ releaseOnly, folder }, { form, root, signal }, results) {
  if (form === 'short' && releaseOnly) return 'only before a release'
  if (folder !== undefined && !existsSync(join(root, folder))) return `${folder} is missing`
  if (signal.aborted) return 'the run was interrupted'
  const broken = results.find(({ check, verdict }) => check.prepares === 'checkout' && verdict === 'failed')
  return broken && `${broken.check.name} has failed`
}

/**
 * @param {Check} check
 * @param {Run} run
 * @param {TreeHashes} tree the files at the start of the run, from which the programs were built
 * @returns {Promise<Result>}
 */
async function runUnlessPassed(check, run, tree) {
  const file = verdictFile(run.root, check)
  const hash = hashOf(check, tree)
  const kept = readVerdict(file)
  if (kept?.hash === hash && kept.verdict === 'passed')
    return { check, verdict: 'passed', seconds: kept.seconds, note: 'in an earlier run' }
  const hasChanged = () => hashOf(check, hashTree(run.root)) !== hash
  /** @type {Result} */
  const outdated = {
    check,
    verdict: 'failed',
    seconds: 0,
    note: 'its files changed during the run; run it again',
  }
  if (hasChanged()) return outdated
  const result = await runCheck(check, run)
  if (hasChanged()) return outdated
  keepVerdict(file, { verdict: result.verdict, hash, seconds: result.seconds })
  return result
}

/**
 * @param {Check} check
 * @param {Run} run
 * @returns {Promise<Result>}
 */
async function runCheck(check, run) {
  const { name, alone = false, ownNode } = check
  const command = check[run.form] ?? check.short ?? check.full
  const log = join(folderOf(run), `${name}.log`)
  const startedMs = performance.now()
  run.write(`=== ${name}: ${command}\n`)
  const hasPassed = await runCommand(`${ownNode ? '' : USE_SHIPPED_NODE}\n${command}`, {
    cwd: run.root,
    log,
    limitSeconds: LIMIT_SECONDS[command === check.short ? 'short' : 'full'],
    signal: run.signal,
    isLive: alone,
    onOutput: run.write,
  })
  const verdict = hasPassed ? 'passed' : 'failed'
  const seconds = secondsSince(startedMs)
  const end = `=== ${name}: ${verdict} after ${seconds} s\n`
  appendFileSync(log, end)
  run.write(end)
  return { check, verdict, seconds, log, leftOut: run.form === 'short' ? (check.leavesOut ?? []) : [] }
}

/** @param {Run} run */
const folderOf = ({ root, form }) => join(root, '.tranca', 'checks', form)

/** @param {number} startedMs */
const secondsSince = (startedMs) => Math.round((performance.now() - startedMs) / 1_000)
