import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { DevTls } from '@tranca/dev-cluster'
import * as commandLine from 'tranca'
import { DrillError } from './errors.ts'

/** The script of the command `tranca`. */
export const program: string = fileURLToPath(new URL('../../bin/tranca.js', import.meta.resolve('tranca')))

interface Cluster {
  readonly addresses: readonly string[]
  readonly tls: DevTls | undefined
  /** Another checkout that is built: its command line runs. */
  readonly build?: string | undefined
  /** The wall clock of the administrator's machine. */
  readonly now?: () => number
}

/**
 * Runs a command of `tranca` as an administrator types it.
 *
 * @returns its standard output
 * @throws DrillError `COMMAND_FAILED` with what it said
 */
export async function tranca(args: readonly string[], cluster: Cluster): Promise<string> {
  const { code, stdout, stderr } = await trancaEnd(args, cluster)
  if (code === 0) return stdout
  throw new DrillError('COMMAND_FAILED', `tranca ${args.join(' ')}: exit code ${code}: ${stderr}${stdout}`)
}

/** The same for a command whose exit code is part of its answer. */
export async function trancaEnd(
  args: readonly string[],
  { addresses, tls, build, now = Date.now }: Cluster,
): Promise<{ code: number; stdout: string; stderr: string }> {
  const stdout: string[] = []
  const stderr: string[] = []
  const { run }: typeof commandLine =
    build === undefined
      ? commandLine
      : await import(pathToFileURL(join(build, 'packages/cli/dist/src/index.js')).href)
  const code = await run(args, {
    stdout: { write: (text) => stdout.push(text) },
    stderr: { write: (text) => stderr.push(text) },
    env: {
      PATH: process.env.PATH,
      TRANCA_ADDRESSES: addresses.join(),
      TRANCA_TIMEOUT: '60s',
      TRANCA_LANG: 'en',
      ...(tls && { TRANCA_CA: tls.ca, TRANCA_CERT: tls.admin.cert, TRANCA_KEY: tls.admin.key }),
    },
    now,
    onSignal: () => () => undefined,
  })
  return { code, stdout: stdout.join(''), stderr: stderr.join('') }
}
