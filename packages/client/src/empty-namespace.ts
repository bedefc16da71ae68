import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import type { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { TrancaError } from './errors.ts'

let member: Promise<string[]> | undefined

/**
 * Returns connection options for a new, empty namespace, for use in an application's tests. The namespace is on a real
 * member that has a sample license for product 4000. The first call starts that member with `tranca dev --temporary`
 * from the PATH. The member stops when this process exits.
 *
 * ```ts
 * const tranca = new Connector(await emptyNamespace())
 * ```
 *
 * @throws TrancaError `unreachable` if the member does not start
 */
export async function emptyNamespace(): Promise<{ addresses: string[]; namespace: string }> {
  member ??= startMember()
  return { addresses: [...(await member)], namespace: `test-${randomUUID()}` }
}

async function startMember(): Promise<string[]> {
  // Start the command through a shell, because on Windows `tranca` is a shell script.
  const child = spawn('tranca dev --temporary', { shell: true, stdio: ['pipe', 'pipe', 'inherit'] })
  child.on('error', () => child.stdout.push(null))
  for await (const line of createInterface(child.stdout)) {
    for (const handle of [child, child.stdin as Socket, child.stdout as Socket]) handle.unref()
    return JSON.parse(line).addresses
  }
  const cure = 'expected the command tranca on the PATH. If it is there, it has printed the reason'
  throw new TrancaError('unreachable', `tranca dev --temporary did not start: ${cure}`)
}
