// Records what a release writes as test data. Run it once for each release; never change the result.
// The release must be in packages/shared/tool/src/releases.ts. It needs swtpm and PostgreSQL.
//
//   node scripts/releases/record.mjs COMMIT [PART...]

import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { releases, releasesWith } from '../../packages/shared/tool/dist/src/releases.js'
import { buildRelease } from '../../packages/testing/testbed/dist/src/earlier-build.js'
import { inPackage } from '../package-folders.mjs'
import { home } from '../prepare.mjs'
import { recordCluster, recordEveryRow, recordLogs, recordRandomLogs } from './record-cluster.mjs'
import { recordCloneFile, recordJournal, recordPortal, recordStorage, recordVendor } from './record-files.mjs'

/**
 * @typedef {object} Release
 * @property {string} root its built checkout
 * @property {boolean} isFirst it has no hardlocks, backups, journals or portal
 * @property {string} work an empty folder
 * @property {(path: string) => Promise<any>} load imports `PACKAGE/src/MODULE` or `PACKAGE/test/MODULE` of the release
 * @property {(name: string, file: string, content: string | Uint8Array) => void} save writes test data of a package
 */

const parts = {
  logs: recordLogs,
  'random-logs': recordRandomLogs,
  storage: recordStorage,
  vendor: recordVendor,
  cluster: recordCluster,
  rows: recordEveryRow,
  clone: recordCloneFile,
  journal: recordJournal,
  portal: recordPortal,
}

/** @param {string} name of a package @param {string} path */
function testData(name, path) {
  return inPackage(home, `${name}/testdata/releases/${path}`)
}

/** @param {string} field @param {string} value @param {string[]} known */
function checkOneOf(field, value, known) {
  if (known.includes(value)) return
  console.error(`${field} ${JSON.stringify(value)}: expected one of ${known.join(', ')}`)
  process.exit(2)
}

const [commit = '', ...asked] = process.argv.slice(2)
const commits = releases.map((one) => one.commit)
checkOneOf('commit', commit, commits)
const release = releases[commits.indexOf(commit)]
const due = Object.keys(parts).filter((part) => releasesWith(part).includes(release))
for (const part of asked) checkOneOf('part', part, due)
const root = await buildRelease(commit)
// The routes of the portal are described by schemas that are made with its pages.
const pages = join(root, 'scripts', 'pages.mjs')
if (existsSync(pages)) execFileSync(process.execPath, [pages], { cwd: root, stdio: 'inherit' })
for (const name of asked.length > 0 ? asked : due) {
  const work = mkdtempSync(join(tmpdir(), 'tranca-release-'))
  try {
    await parts[name]({
      root,
      work,
      isFirst: release === releases[0],
      load: (path) => import(pathToFileURL(inPackage(root, `${path.replace('/', '/dist/')}.js`)).href),
      save(name, file, content) {
        const path = testData(name, `${commit}/${file}`)
        mkdirSync(dirname(path), { recursive: true })
        writeFileSync(path, content)
      },
    })
    console.log(`${name}: recorded`)
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
}
