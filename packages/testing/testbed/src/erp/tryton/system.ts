import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { DrillError } from '../../errors.ts'
import { runCommand } from '../../peers/command.ts'

export const SERIES = ['7.0', '6.0'] as const
export type Series = (typeof SERIES)[number]
export type Command = readonly [string, ...string[]]

const PACKAGES = [
  'python3-pip',
  'python3-psycopg2',
  'python3-setuptools',
  'python3-wheel',
  'tryton-modules-account-invoice',
  'tryton-proteus',
  'tryton-server',
].join()
const BOOTSTRAP_MS_MAX = 20 * 60_000

// Each program replaces the one before it, so Tryton has the process id that the caller sees.
const ENTER = `set -e; root=$1; shift
for folder in /dev /proc; do mount --rbind "$folder" "$root$folder"; done
while [ "$1" != -- ]; do mkdir -p "$root$1"; mount --bind "$1" "$root$1"; shift; done
exec unshare --root="$root" --wd="$PWD" "$@"`

/** The Debian that has a series of Tryton: this machine for 6.0, and a root of Debian 13 for 7.0. */
export class System {
  readonly series: Series
  readonly #root: string | undefined

  private constructor(series: Series, root?: string) {
    this.series = series
    this.#root = root
  }

  /** The root is made once, and kept in `cache`. @throws DrillError `CANNOT` */
  static async open(series: Series, cache: string, signal: AbortSignal): Promise<System> {
    if (series === '6.0') return new System(series)
    if (process.getuid?.() !== 0) {
      throw new DrillError('CANNOT', 'Tryton 7.0 runs in a chroot of Debian 13, which needs root')
    }
    const root = join(cache, `debian-${createHash('sha256').update(PACKAGES).digest('hex').slice(0, 8)}`)
    if (!existsSync(root)) await bootstrap(root, signal)
    return new System(series, root)
  }

  /** The command line that runs `command` in this system. It sees `folders`, and must start in one of them. */
  enter(command: Command, folders: readonly string[]): Command {
    if (this.#root === undefined) return command
    return ['unshare', '--mount', 'sh', '-c', ENTER, 'sh', this.#root, ...folders, '--', ...command]
  }
}

async function bootstrap(root: string, signal: AbortSignal): Promise<void> {
  const draft = `${root}.${process.pid}`
  mkdirSync(draft, { recursive: true })
  const options = ['--mode=root', '--variant=apt', `--include=${PACKAGES}`, '--dpkgopt=force-unsafe-io']
  try {
    // In its own mount namespace, an interrupted run leaves nothing mounted.
    const command = ['unshare', '--mount', 'mmdebstrap', ...options, 'trixie', draft]
    await runCommand(command, { timeoutMs: BOOTSTRAP_MS_MAX, signal })
    // Another process may have been quicker.
    if (!existsSync(root)) renameSync(draft, root)
  } catch (error) {
    if (signal.aborted) throw error
    throw new DrillError('CANNOT', `cannot make a root of Debian 13: ${(error as Error).message}`, {
      cause: error,
    })
  } finally {
    rmSync(draft, { recursive: true, force: true })
  }
}
