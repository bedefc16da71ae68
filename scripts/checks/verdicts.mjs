// @ts-check
// The verdicts of a release's checks, each with the hash of what it has tested.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { lstatSync, mkdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** @import { Check } from './table.mjs' */
/** @typedef {{ verdict: string, hash: string, seconds: number }} KeptVerdict */
/** @typedef {Record<NonNullable<Check['reads']> | 'tests', string>} TreeHashes */

/** Verdicts are committed, so that another checkout goes on with them. They are no part of what is tested. */
const FOLDER = '.ci/verdicts/'
const PAGE = /\.md$|^docs\/pictures\//
/** Only a test runner starts these files, and no file imports one. */
const TEST = /\.test\.ts$/

/**
 * Hashes the files that git does not ignore, as they are on the disk.
 *
 * @param {string} root
 * @returns {TreeHashes}
 */
export function hashTree(root) {
  /** @param {string[]} args */
  const git = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 1 << 26 })
  const [code, pages, tests] = [createHash('sha256'), createHash('sha256'), createHash('sha256')]
  for (const name of git('ls-files', '-z', '--cached', '--others', '--exclude-standard').split('\0').sort()) {
    const path = join(root, name)
    const stats = lstatSync(path, { throwIfNoEntry: false })
    if (stats === undefined || stats.isDirectory() || name.startsWith(FOLDER)) continue
    const content = stats.isSymbolicLink() ? readlinkSync(path) : readFileSync(path)
    const hashes = PAGE.test(name) ? [pages] : [pages, code]
    for (const hash of TEST.test(name) ? [tests] : hashes)
      hash.update(`${name}\0${stats.mode & 0o100}\0${content.length}\0`).update(content)
  }
  const committed = git('ls-tree', '-rz', 'HEAD').split('\0')
  const commit = pages.copy().update(committed.filter((entry) => !entry.includes(`\t${FOLDER}`)).join('\0'))
  return {
    code: code.digest('hex'),
    pages: pages.digest('hex'),
    commit: commit.digest('hex'),
    tests: tests.digest('hex'),
  }
}

/**
 * @param {Check} check
 * @param {TreeHashes} tree
 * @returns {string}
 */
export function hashOf(check, tree) {
  const files = [tree[check.reads ?? 'pages'], check.isDrill ? '' : tree.tests]
  const tested = [check, files, process.version, process.env.TRANCA_SEED]
  return createHash('sha256').update(JSON.stringify(tested)).digest('hex')
}

/**
 * @param {string} root
 * @param {Check} check
 * @returns {string}
 */
export function verdictFile(root, { name }) {
  return join(root, FOLDER, `${name}.json`)
}

/**
 * @param {string} file
 * @returns {KeptVerdict | undefined}
 */
export function readVerdict(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'))
  } catch {
    // The file is missing, or a crash has cut it off. Its check runs again.
    return undefined
  }
}

/**
 * @param {string} file
 * @param {KeptVerdict} verdict
 */
export function keepVerdict(file, verdict) {
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, `${JSON.stringify({ ...verdict, endedAt: new Date() }, undefined, 2)}\n`)
}
