// Node from conda-forge, by micromamba: for machines that reach a mirror of that, and not nodejs.org. Its program needs
// shared libraries, newer than those of a server: they come along, and the program finds them beside itself.
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join, sep } from 'node:path'
import { say } from './prepare.mjs'

/** Where a server has the program. OpenSSL reads its settings from a folder whose name is built in. */
const PLACE = '/usr/lib/tranca'

/** Fills `folder` (see node-program.mjs) with the newest program of the line; undefined without micromamba. */
export function unpackFromConda(version, folder) {
  const whole = join(folder, 'conda')
  const node = installNode(version, whole)
  if (node === undefined) return undefined
  const packages = packagesIn(whole)
  mkdirSync(join(folder, 'bin'))
  mkdirSync(join(folder, 'lib'))
  cpSync(join(whole, 'bin/node'), join(folder, 'bin/node'))
  const libraries = new Map()
  for (const path of neededBy(join(whole, 'bin/node'), whole)) {
    const name = basename(path)
    writeFileSync(join(folder, 'lib', name), moved(readFileSync(path), whole))
    const owner = packages.find(({ files }) => files.includes(`lib/${name}`))
    if (owner.name !== node.name) libraries.set(owner.name, owner)
  }
  cpSync(join(node.extracted_package_dir, 'info/licenses/LICENSE'), join(folder, 'LICENSE'))
  for (const owner of libraries.values()) copyLicenses(owner, join(folder, 'licenses', owner.name))
  rmSync(whole, { recursive: true, force: true })
  return {
    version: node.version,
    from: node.url,
    libraries: [...libraries.values()].map(({ name, version, license }) => ({ name, version, license })),
  }
}

/** Its newest program of the line, and what conda-forge says about it; undefined without micromamba. */
function installNode(version, whole) {
  const channel = ['--override-channels', '-c', 'conda-forge']
  const wanted = `nodejs=${version.split('.')[0]}`
  const made = spawnSync('micromamba', ['create', '-y', '-q', '-p', whole, ...channel, wanted], {
    stdio: ['ignore', 'ignore', 'pipe'],
    encoding: 'utf8',
  })
  if (made.status !== 0) {
    say(`micromamba: ${made.error?.code === 'ENOENT' ? 'is not installed' : made.stderr.trim()}`)
    return undefined
  }
  const node = packagesIn(whole).find(({ name }) => name === 'nodejs')
  if (node.version !== version) say(`Node ${version}: conda-forge has ${node.version}, which is taken`)
  return node
}

function packagesIn(whole) {
  return readdirSync(join(whole, 'conda-meta'))
    .filter((name) => name.endsWith('.json'))
    .map((name) => JSON.parse(readFileSync(join(whole, 'conda-meta', name), 'utf8')))
}

function copyLicenses({ extracted_package_dir: from }, to) {
  for (const part of ['info/licenses', 'share/licenses']) {
    if (existsSync(join(from, part))) cpSync(join(from, part), to, { recursive: true })
  }
}

/** The libraries that lie in the same folder, as the loader finds them. */
function neededBy(program, whole) {
  const { status, stdout, stderr } = spawnSync('ldd', [program], { encoding: 'utf8' })
  if (status !== 0) throw new Error(`ldd ${program}: ${stderr}`)
  return [...stdout.matchAll(/=> (\S+) \(/g)]
    .map(([, path]) => path)
    .filter((path) => path.startsWith(whole + sep))
}

/** Names the place on the server instead of the one in which it was unpacked; each text keeps its length. */
function moved(library, whole) {
  const text = library.toString('latin1')
  let result = ''
  let done = 0
  for (let at = text.indexOf(whole); at !== -1; at = text.indexOf(whole, done)) {
    const end = text.indexOf('\0', at)
    const renamed = text.slice(at, end).replaceAll(whole, PLACE)
    result += text.slice(done, at) + renamed.padEnd(end - at, '\0')
    done = end
  }
  return Buffer.from(result + text.slice(done), 'latin1')
}
