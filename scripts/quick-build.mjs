// @ts-check
// Builds in seconds what one program or a few tests need. `npm run build` and plain `npm test` check the types.
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, sep } from 'node:path'
import { bundleCli } from './bundle-cli.mjs'
import { inPackage, packageFolders } from './package-folders.mjs'
import { buildMonitor, buildPlayground, buildPortal } from './pages.mjs'
import { home } from './prepare.mjs'
import { changedMs, filesIn, translate } from './translate.mjs'

/**
 * What is made from translated files.
 *
 * @typedef {object} Artifact
 * @property {string} owner the name of the package's folder
 * @property {string} file the last file that `make` writes, below `dist`
 * @property {() => Promise<void>} make
 * @property {RegExp} usedBy matches the path or the text of each module that reads or starts it
 */

/** @type {Artifact[]} */
const artifacts = [
  {
    owner: 'monitor',
    file: 'ticket/index.html',
    make: buildMonitor,
    usedBy: /monitor\/dist\/(src\/server\/|test\/bundle\.)|tranca\.js\b|tranca\/bin/,
  },
  {
    owner: 'portal',
    file: 'src/server/answer-schemas.json',
    make: buildPortal,
    usedBy: /portal\/dist\/(src\/server\/|test\/bundle\.)|tranca-portal\.js/,
  },
  {
    owner: 'playground',
    file: 'pages/icon.svg',
    make: buildPlayground,
    usedBy: /playground\/dist\/(src\/server\/|test\/bundle\.)/,
  },
  { owner: 'cli', file: 'bundle/NOTICES.txt', make: bundleCli, usedBy: /tranca\.js\b|tranca\/bin/ },
]

const IMPORT = /(?:\bfrom|\bimport) ?\(?['"](\.[^'"\n]*\.js|@tranca\/[^'"\n]+|tranca)['"]/g

/**
 * @param {string} folder of a package, from the root
 * @returns {Promise<void>}
 */
export async function buildPackage(folder) {
  const folders = withDependencies(join(home, folder))
  await Promise.all([...folders].map((each) => translate(each, 'src')))
  await renew(artifacts.filter(({ owner }) => folders.has(inPackage(home, owner))))
}

/**
 * Transpiles all sources, all tests and the client's example. Then rebuilds the outdated pages and bundles that
 * `programs` can use.
 *
 * @param {readonly string[]} [programs] paths of compiled files, relative to the repository's root. Without this
 *   argument, all outdated pages and bundles are rebuilt.
 * @returns {Promise<void>}
 */
export async function buildFor(programs) {
  const folders = packageFolders(home).map((folder) => join(home, folder))
  await Promise.all(folders.flatMap((folder) => [translate(folder, 'src'), translate(folder, 'test')]))
  await translate(inPackage(home, 'client'), 'example')
  const stale = artifacts.filter(isStale)
  if (programs === undefined || stale.length === 0) return renew(stale)
  const modules = modulesOf(programs)
  return renew(stale.filter(({ usedBy }) => modules.some((module) => usedBy.test(module))))
}

/**
 * @param {readonly Artifact[]} wanted
 * @returns {Promise<void>}
 */
async function renew(wanted) {
  for (const { make } of wanted.filter(isStale)) await make()
}

/**
 * @param {Artifact} artifact
 * @returns {boolean}
 */
function isStale({ owner, file }) {
  const folder = inPackage(home, owner)
  const madeMs = changedMs(join(folder, 'dist', file))
  return [...withDependencies(folder)].some((each) =>
    ['.', ...filesIn(join(each, 'src'))].some((source) => changedMs(join(each, 'src', source)) >= madeMs),
  )
}

/**
 * npm links the packages of this repository into node_modules.
 *
 * @param {string} folder
 * @param {Set<string>} found
 * @returns {Set<string>}
 */
function withDependencies(folder, found = new Set()) {
  found.add(folder)
  const { dependencies = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  for (const name of Object.keys(dependencies).filter((each) => /^(@tranca\/|tranca$)/.test(each))) {
    const next = realpathSync(join(home, 'node_modules', name))
    if (!found.has(next)) withDependencies(next, found)
  }
  return found
}

/**
 * @param {readonly string[]} programs
 * @returns {string[]} the path and the text of each module of this repository that they import, at any depth
 */
function modulesOf(programs) {
  const { resolve } = createRequire(import.meta.url)
  const files = new Set(programs.map((program) => join(home, program)))
  const modules = []
  for (const file of files) {
    const text = readFileSync(file, 'utf8')
    modules.push(`${file.replaceAll(sep, '/')}\n${text}`)
    for (const [, name = ''] of text.matchAll(IMPORT)) {
      try {
        const next = name.startsWith('.') ? join(dirname(file), name) : resolve(name)
        if (existsSync(next)) files.add(next)
      } catch {
        // It is no import, but a part of a text that the test uses.
      }
    }
  }
  return modules
}
