import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Context } from '../context.ts'
import { connectedTo, hasSystemd, runProgram, succeeds } from './service.ts'

/**
 * Stops the service of this machine for the work, if it runs and no member that answers knows a leader. It then serves
 * nobody. If the work fails or is declined, the service starts again.
 */
export async function withStrandedMemberStopped(
  context: Context,
  folder: string,
  work: () => Promise<void>,
): Promise<void> {
  if (!(await isStranded(context, folder))) return work()
  context.out.warn('say.restoreStopsMember')
  await runProgram(['systemctl', 'stop', 'tranca.service'])
  try {
    await work()
  } catch (error) {
    if (await succeeds(['systemctl', 'start', 'tranca.service'])) context.out.warn('say.restoreStartedAgain')
    throw error
  }
}

async function isStranded(context: Context, folder: string): Promise<boolean> {
  const file = join(folder, 'node.yml')
  if (!hasSystemd(folder) || !existsSync(file)) return false
  if (!(await succeeds(['systemctl', 'is-active', '--quiet', 'tranca.service']))) return false
  const { loadConfig } = await import('@tranca/node')
  const reports = await connectedTo(context, folder, loadConfig(file)).withAdmin((admin) =>
    admin.statusOfAll(),
  )
  const statuses = reports.flatMap((report) => (report.ok ? [report.status] : []))
  return statuses.length > 0 && statuses.every(({ leader }) => leader === undefined)
}
