// Node for Windows as a program, in .tranca/node: from its makers, nodejs.org, or, where that cannot be reached, from
// conda-forge by micromamba. Run by itself, this prints the folder: node scripts/node-for-windows.mjs
//
//   node.exe       the program; it needs no library of its own
//   LICENSE        its text
//   runtime.json   version, and where it comes from
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { installNode } from './node-from-conda.mjs'
import { download, fetchNode, site } from './node-program.mjs'
import { home, isMain, say } from './prepare.mjs'

/** The line that both have for Windows. */
const VERSION = '22.23.5'
/** SHA-256 of `win-x64/node.exe`, as in https://nodejs.org/dist/v22.23.5/SHASUMS256.txt. */
const SUM = '247e9693d316da9857e44990e5e11709f596f18112251b8026ec6eed80bdf38a'

/** Returns the path of the program. Ends the process with code 69 where there is none to be had. */
export async function fetchNodeForWindows() {
  const folder = join(home, '.tranca', 'node', `windows-${VERSION}`)
  const program = join(folder, 'node.exe')
  if (existsSync(join(folder, 'runtime.json'))) return program
  mkdirSync(dirname(folder), { recursive: true })
  // Under a name of its own until it is whole.
  const fresh = mkdtempSync(`${folder}.`)
  const runtime = (await takeFromMakers(fresh)) ?? takeFromConda(fresh)
  if (runtime === undefined) {
    rmSync(fresh, { recursive: true, force: true })
    say(`Node for Windows: needs ${site}, or micromamba on the PATH, which brings it from conda-forge`)
    process.exit(69)
  }
  writeFileSync(join(fresh, 'runtime.json'), `${JSON.stringify(runtime, null, 2)}\n`)
  rmSync(folder, { recursive: true, force: true })
  renameSync(fresh, folder)
  return program
}

async function takeFromMakers(folder) {
  const address = `${site}/v${VERSION}/win-x64/node.exe`
  const bytes = await download(address, SUM)
  if (bytes === undefined) return undefined
  writeFileSync(join(folder, 'node.exe'), bytes)
  // The text is the same on all systems, and lies only in archives.
  copyFileSync(join(dirname(await fetchNode(VERSION)), '../LICENSE'), join(folder, 'LICENSE'))
  return { version: VERSION, from: address, libraries: [] }
}

function takeFromConda(folder) {
  const whole = join(folder, 'conda')
  const node = installNode(VERSION, whole, ['--platform', 'win-64'])
  if (node === undefined) return undefined
  copyFileSync(join(whole, 'node.exe'), join(folder, 'node.exe'))
  copyFileSync(join(node.extracted_package_dir, 'info/licenses/LICENSE'), join(folder, 'LICENSE'))
  rmSync(whole, { recursive: true, force: true })
  return { version: node.version, from: node.url, libraries: [] }
}

if (isMain(import.meta)) console.log(dirname(await fetchNodeForWindows()))
