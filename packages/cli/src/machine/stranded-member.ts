import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Context } from '../context.ts'
import { connectedTo, hasSystemd, hasWindowsService, runProgram, succeeds } from './service.ts'
import { SERVICE_NAME, stateOf, stopService } from './windows/control.ts'

interface Service {
  isRunning(): Promise<boolean>
  stop(): Promise<unknown>
  start(): Promise<boolean>
}

const systemd: Service = {
  isRunning: () => succeeds(['systemctl', 'is-active', '--quiet', 'tranca.service']),
  stop: () => runProgram(['systemctl', 'stop', 'tranca.service']),
  start: () => succeeds(['systemctl', 'start', 'tranca.service']),
}

const windows: Service = {
  isRunning: async () => (await stateOf(SERVICE_NAME).catch(() => 'unknown')) === 'running',
  stop: () => stopService(SERVICE_NAME),
  start: () => succeeds(['sc', 'start', SERVICE_NAME]),
}

/**
 * Runs `work`, and first stops this machine's member if no member knows a leader, so that it serves nobody.
 * If `work` fails or is declined, the member is started again.
 */
export async function withStrandedMemberStopped(
  context: Context,
  folder: string,
  work: () => Promise<void>,
): Promise<void> {
  const service = serviceOf(folder)
  if (service === undefined || !(await service.isRunning()) || !(await isStranded(context, folder)))
    return work()
  context.out.warn('say.restoreStopsMember')
  await service.stop()
  try {
    await work()
  } catch (error) {
    if (await service.start()) context.out.warn('say.restoreStartedAgain')
    throw error
  }
}

function serviceOf(folder: string): Service | undefined {
  if (hasSystemd(folder)) return systemd
  return hasWindowsService(folder) ? windows : undefined
}

async function isStranded(context: Context, folder: string): Promise<boolean> {
  const file = join(folder, 'node.yml')
  if (!existsSync(file)) return false
  const { loadConfig } = await import('@tranca/node')
  const reports = await connectedTo(context, folder, loadConfig(file)).withAdmin((admin) =>
    admin.statusOfAll(),
  )
  const statuses = reports.flatMap((report) => (report.ok ? [report.status] : []))
  return statuses.length > 0 && statuses.every(({ leader }) => leader === undefined)
}
