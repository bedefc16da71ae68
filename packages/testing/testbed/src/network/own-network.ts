import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { exitCodes } from '../exit-codes.ts'
import { type Command, command } from './command.ts'
import { PREFIX } from './plan.ts'

/** Arguments of `unshare` before a command that runs in a new network namespace. */
export const ENTER = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh']

/** An interface with an address that no drill has made: this process shares its network with the machine. */
export async function foreignInterface(run: Command): Promise<string | undefined> {
  const lines = (await run('ip', ['-o', 'address', 'show'])).split('\n')
  const names = lines.flatMap((line) => line.split(/\s+/)[1] ?? [])
  return names.find((name) => name !== 'lo' && !name.startsWith(PREFIX))
}

/**
 * Runs this program again in a network namespace of its own, so that the machine gets no address and no route of a drill.
 * Nothing can be installed from there.
 *
 * @returns its exit code; `undefined` if this process is in such a namespace, or cannot make one: `whyNoNetwork` tells which
 */
export async function rerunInOwnNetwork(signal: AbortSignal): Promise<number | undefined> {
  if (spawnSync('unshare', [...ENTER, 'true']).status !== 0) return undefined
  if ((await foreignInterface(command)) === undefined) return undefined
  const program = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
  const child = spawn('unshare', [...ENTER, ...program], { stdio: 'inherit' })
  signal.addEventListener('abort', () => child.kill('SIGTERM'))
  const [code] = (await once(child, 'exit')) as [number | null]
  return code ?? exitCodes.interrupted
}
