import { type ExecFileException, execFile } from 'node:child_process'
import { limits } from '../limits.ts'

/** Debian installs `ip` and `arping` in folders that may be missing in the PATH of a service. */
export const systemEnv = {
  ...process.env,
  PATH: `${process.env.PATH ?? ''}:/usr/sbin:/sbin:/usr/bin:/bin`,
  LC_ALL: 'C',
}

interface Ended {
  readonly error: ExecFileException | null
  readonly stdout: string
  readonly stderr: string
  readonly mostMs: number
}

/** Runs a program of the system, and kills it after `mostMs`. */
export function execute(program: string, args: readonly string[], mostMs: number = limits.commandMs) {
  return new Promise<Ended>((resolve) => {
    const options = { env: systemEnv, timeout: mostMs, killSignal: 'SIGKILL' } as const
    execFile(program, [...args], options, (error, stdout, stderr) =>
      resolve({ error, stdout, stderr, mostMs }),
    )
  })
}

/** The problem in words; `undefined`: there was none. */
export function problemOf(program: string, { error, mostMs, stderr }: Ended): string | undefined {
  if (error === null) return undefined
  if (error.code === 'ENOENT') return `${program} is not installed`
  return error.killed ? `${program} took longer than ${mostMs} ms` : stderr.trim() || error.message
}
