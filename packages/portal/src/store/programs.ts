import { spawn, spawnSync } from 'node:child_process'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { FieldError } from '@tranca/license-key/shape'

const DEBIAN = '/usr/lib/postgresql'

/** A user of the operating system. An empty object means the user of this process. */
export interface SystemUser {
  readonly uid?: number
  readonly gid?: number
}

/** A failure of the store. The message says why. */
export class StoreError extends Error {
  readonly code = 'STORE'
}

/**
 * The folder with the programs of PostgreSQL: Debian's newest, or the one of the PATH.
 *
 * @param version such as `15`; undefined: any
 */
export function findPrograms(version?: string): string | undefined {
  const versions = existsSync(DEBIAN) ? readdirSync(DEBIAN).sort((a, b) => Number(b) - Number(a)) : []
  return [
    ...versions.map((one) => join(DEBIAN, one, 'bin')),
    ...(process.env.PATH ?? '').split(delimiter).filter((folder) => folder !== ''),
  ].find(
    (folder) =>
      existsSync(join(folder, 'initdb')) && (version === undefined || versionOf(folder) === version),
  )
}

function versionOf(programs: string): string | undefined {
  const { stdout } = spawnSync(join(programs, 'postgres'), ['--version'], { encoding: 'utf8' })
  return /\(PostgreSQL\) (\d+)/.exec(stdout)?.[1]
}

/**
 * Returns the user that runs PostgreSQL, which refuses to run as root. Under root, it is the owner of the folder or of
 * its nearest existing parent, so that `sudo` leaves no files that the service cannot open. For root's own folders it
 * is `postgres`.
 *
 * @throws FieldError
 */
export function userFor(folder: string): SystemUser {
  if (process.getuid?.() !== 0) return {}
  let place = folder
  while (!existsSync(place)) place = dirname(place)
  const { uid, gid } = statSync(place)
  if (uid !== 0) return { uid, gid }
  const idOf = (flag: string) => Number(spawnSync('id', [flag, 'postgres'], { encoding: 'utf8' }).stdout)
  const user = { uid: idOf('-u'), gid: idOf('-g') }
  if (!(user.uid > 0)) {
    throw new FieldError(
      'store',
      folder,
      'a folder of a user other than root: PostgreSQL refuses to run as root',
    )
  }
  return user
}

/** Runs one of the programs to its end. @throws StoreError with what it said */
export function runProgram(file: string, args: readonly string[], user: SystemUser = {}): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn(file, args, { ...user, cwd: '/', stdio: ['ignore', 'ignore', 'pipe'] })
    let said = ''
    child.stderr.on('data', (text: Buffer) => (said = (said + text).slice(-2_000)))
    child.on('error', reject)
    child.on('close', (code) => {
      if (code === 0) resolve()
      else reject(new StoreError(`${file} ended with ${code}: ${said.trim()}`))
    })
  })
}

/**
 * A shell script that starts PostgreSQL and stops it when its input closes, so that it also ends with a killed service.
 */
const attached = `
trap '' HUP INT TERM
exec 3<&0
"$@" 3<&- &
server=$!
{ read -r _ <&3; kill -INT $server; } &
wait $server
code=$?
kill -KILL $!
exit $code`

/** The arguments for `/bin/sh` that run a server until the input of the shell ends. */
export function attachedArguments(
  programs: string,
  data: string,
  settings: Readonly<Record<string, string | number>>,
): string[] {
  const options = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`])
  return ['-c', attached, 'sh', join(programs, 'postgres'), '-D', data, ...options]
}
