// Installs npm packages that only one command needs into .tranca/tools, so that they are no development dependencies.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { home, say } from './prepare.mjs'

/**
 * Installs the npm packages of a lock file into .tranca/tools, unless they are there already.
 *
 * @param {string} name the prefix of the folder's name in .tranca/tools
 * @param {string} source the folder with the package.json and package-lock.json to install
 * @param {string} title the name of the packages in the progress message
 * @returns {string | undefined} the folder that has `node_modules`, or undefined if the installation failed, in which
 *   case an error was printed
 */
export function provideLockedPackages(name, source, title) {
  const hash = createHash('sha256').update(readFileSync(join(source, 'package-lock.json')))
  const folder = join(home, '.tranca', 'tools', `${name}-${hash.digest('hex').slice(0, 8)}`)
  const mark = join(folder, 'installed')
  if (existsSync(mark)) return folder
  say(`Installing ${title} from npm into .tranca/tools`)
  mkdirSync(folder, { recursive: true })
  for (const file of ['package.json', 'package-lock.json'])
    copyFileSync(join(source, file), join(folder, file))
  const args = ['ci', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error']
  const { status, error } = spawnSync('npm', args, {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
    // On Windows, npm is a batch file, which only a shell can start.
    shell: process.platform === 'win32',
  })
  if (status !== 0) return void say(`npm ci in ${folder}: ${error?.message ?? `exit code ${status}`}`)
  writeFileSync(mark, '')
  return folder
}
