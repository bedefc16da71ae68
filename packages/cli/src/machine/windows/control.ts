import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { complaint } from '../../errors.ts'
import { runWindows, type ServiceState, stateIn } from './service.ts'

export const SERVICE_NAME = 'tranca'
const POLL_MS = 200
/** How long to wait for the Windows service to stop. The service itself gives the member 30 seconds. */
const STOP_MS = 45_000

/** Returns the default log file of the Windows service, which applies without `--logs` and `--name`. */
export function windowsLogOf(folder: string): string {
  return join(folder, 'logs', `${SERVICE_NAME}.log`)
}

/**
 * Returns the state of a Windows service.
 * @throws CliError if there is no such service
 */
export async function stateOf(name: string): Promise<ServiceState> {
  return stateIn(await runWindows(['sc', 'query', name]))
}

/** Stops the Windows service, and waits until it has ended, which `sc stop` does not do. */
export async function stopService(name: string): Promise<void> {
  const state = await stateOf(name)
  if (state === 'stopped') return
  if (state !== 'stopping') await runWindows(['sc', 'stop', name])
  for (let waitedMs = 0; (await stateOf(name)) !== 'stopped'; waitedMs += POLL_MS) {
    if (waitedMs > STOP_MS) throw complaint('doesNotStop', { name })
    await delay(POLL_MS)
  }
}

/** Starts the Windows service unless it runs. If it is still stopping, that is awaited first. */
export async function startService(name: string): Promise<void> {
  const state = await stateOf(name)
  if (state === 'running' || state === 'starting') return
  if (state === 'stopping') await stopService(name)
  await runWindows(['sc', 'start', name])
}
