import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { DrillError } from '../errors.ts'

const program = fileURLToPath(new URL('../../../src/network/delay.py', import.meta.url))

/** Something that holds packets back. */
export interface Delay {
  end(): Promise<void>
}

/**
 * A program that passes on all packets between two interfaces, each after `delayMs`: not every kernel can do this itself.
 *
 * @param enter the beginning of a command line that runs where the interfaces are
 */
export async function startDelay(
  enter: readonly string[],
  delayMs: number,
  interfaces: readonly [string, string],
): Promise<Delay> {
  const [command, ...args] = [...enter, 'python3', program, String(delayMs), ...interfaces]
  const child = spawn(command!, args, { stdio: ['pipe', 'pipe', 'pipe'] })
  let said = ''
  child.stderr.on('data', (text) => {
    said += text
  })
  const ended = new Promise<void>((resolve) => {
    child.once('error', (error) => {
      said += error.message
      resolve()
    })
    child.once('close', () => resolve())
  })
  const isReady = await Promise.race([once(child.stdout, 'data').then(() => true), ended])
  if (isReady !== true) throw new DrillError('COMMAND_FAILED', `${command} ${args.join(' ')}: ${said.trim()}`)
  return {
    end: () => {
      child.stdin.end()
      return ended
    },
  }
}
