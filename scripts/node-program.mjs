// The Node of the packages as a program, in .tranca/node: from its makers, nodejs.org, or, where that cannot be reached, from
// conda-forge by micromamba. Run by itself, this prints the folder: node scripts/node-program.mjs
//
//   bin/node, lib/         the program, and the shared libraries that it brings (none in the makers' own)
//   LICENSE, licenses/     texts: the program's, and one for each library
//   runtime.json           version, where it comes from, and the libraries
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { chmodSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { unpackFromConda } from './node-from-conda.mjs'
import { home, say } from './prepare.mjs'

/** The version that the packages ship. */
export const shippedVersion = '26.10.0'

/** SHA-256 of `node-vVERSION-linux-ARCH.tar.gz`, as in https://nodejs.org/dist/vVERSION/SHASUMS256.txt. */
const sums = {
  x64: 'cb5c9ce9c80d7b8821e3a258543c71b939138cf17c74d5cc44bbe85d6dbc5ad8',
  arm64: '423a41bff8e2a2fa15e702fefe2919ef95823b2378744daccb8439302534b44f',
}
/** A copy of https://nodejs.org/dist; nvm and others know this name, too. */
export const site = process.env.NODEJS_ORG_MIRROR?.replace(/\/$/, '') ?? 'https://nodejs.org/dist'
const TIMEOUT_MS = 300_000

/** Returns the path of the program. Ends the process with code 69 where there is none to be had. */
export async function fetchNode() {
  return (await findNode()) ?? process.exit(69)
}

/**
 * Returns the path of the program; or says why there is none, and returns undefined.
 *
 * From conda-forge comes the newest of the same line, which may be another than the one asked for.
 */
export async function findNode() {
  const version = shippedVersion
  const sum = sums[process.arch]
  if (process.platform !== 'linux' || sum === undefined) {
    say(`Node ${version} for ${process.platform} on ${process.arch}: expected Linux on x64 or arm64`)
    return undefined
  }
  const folder = join(home, '.tranca', 'node', version)
  const program = join(folder, 'bin', 'node')
  if (existsSync(join(folder, 'runtime.json'))) return program
  mkdirSync(join(folder, '..'), { recursive: true })
  // Under a name of its own until it is whole.
  const fresh = mkdtempSync(`${folder}.`)
  const runtime = (await unpackFromMakers(version, sum, fresh)) ?? unpackFromConda(version, fresh)
  if (runtime === undefined) {
    rmSync(fresh, { recursive: true, force: true })
    say(`Node ${version}: needs ${site}, or micromamba on the PATH, which brings it from conda-forge`)
    return undefined
  }
  writeFileSync(join(fresh, 'runtime.json'), `${JSON.stringify(runtime, null, 2)}\n`)
  // Some tests start the program as another user.
  chmodSync(fresh, 0o755)
  rmSync(folder, { recursive: true, force: true })
  renameSync(fresh, folder)
  return program
}

async function unpackFromMakers(version, sum, folder) {
  const name = `node-v${version}-linux-${process.arch}`
  const address = `${site}/v${version}/${name}.tar.gz`
  const archive = await download(address, sum)
  if (archive === undefined) return undefined
  const parts = [`${name}/bin/node`, `${name}/LICENSE`]
  const { status, stderr } = spawnSync('tar', ['-xz', '--strip-components=1', '-C', folder, ...parts], {
    input: archive,
    encoding: 'utf8',
  })
  if (status !== 0) throw new Error(`tar: ${stderr}`)
  return { version, from: address, libraries: [] }
}

/** Undefined where the site cannot be reached. A file with other bytes than the makers' ends everything. */
export async function download(address, sum) {
  let bytes
  try {
    const answer = await fetch(address, { signal: AbortSignal.timeout(TIMEOUT_MS) })
    if (!answer.ok) throw new Error(`answered ${answer.status}`)
    bytes = Buffer.from(await answer.arrayBuffer())
  } catch (error) {
    say(`${address}: ${error.cause?.message ?? error.message}`)
    return undefined
  }
  return checked(bytes, sum, address)
}

/** Returns the bytes if they have this SHA-256, and otherwise ends the process. */
export function checked(bytes, sum, source) {
  const found = createHash('sha256').update(bytes).digest('hex')
  if (found === sum) return bytes
  say(`${source}: its SHA-256 is ${found}, expected ${sum}: not used`)
  process.exit(1)
}

if (import.meta.main) console.log(join(await fetchNode(), '../..'))
