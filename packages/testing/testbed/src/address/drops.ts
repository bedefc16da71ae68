import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { DrillContext } from '../runner.ts'
import type { Lab } from './lab.ts'

/**
 * Calls `dropped` whenever the floating IP address is removed from a member's host. The kernel reports each removal,
 * whatever caused it.
 */
export function watchDrops(lab: Lab, defer: DrillContext['defer'], dropped: () => void): void {
  for (const { command } of lab.hosts) {
    const [program, ...args] = [...command, 'ip', '-o', 'monitor', 'address']
    const child = spawn(program!, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    defer(() => end(child))
    createInterface({ input: child.stdout }).on('line', (line) => {
      if (line.startsWith('Deleted') && line.includes(` ${lab.address}/`)) dropped()
    })
  }
}

export async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode === null && child.signalCode === null && child.kill('SIGKILL')) await once(child, 'exit')
}
