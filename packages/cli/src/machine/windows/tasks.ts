import { win32 } from 'node:path'
import type { WindowsCommand } from './service.ts'

// On Windows, scheduled tasks replace systemd's timers. They run each minute, as the user SYSTEM.

/** Returns the command that schedules the renewal of certificates. `program` is Node and the `tranca` script. */
export function renewalTask(service: string, program: readonly string[], config: string): WindowsCommand {
  return task(`${service}-renew`, program, `cert renew --due --dir ${quoted(config)}`)
}

/** Returns the command that schedules the alarm job. `config` must be the installed folder, which that job reads. */
export function alarmTask(service: string, program: readonly string[], config: string): WindowsCommand {
  return task(`${service}-alarm`, program, `alarm --state ${quoted(win32.join(config, 'alarm-state.json'))}`)
}

export function taskRemovals(service: string): WindowsCommand[] {
  return ['renew', 'alarm'].map((name) => ['schtasks', '/delete', '/tn', `${service}-${name}`, '/f'])
}

function task(name: string, program: readonly string[], args: string): WindowsCommand {
  const line = `${program.map(quoted).join(' ')} ${args}`
  return ['schtasks', '/create', '/tn', name, '/sc', 'minute', '/ru', 'SYSTEM', '/f', '/tr', line]
}

/** Quotes a path for Windows. A final backslash gets a dot, because it would escape the closing quote. */
function quoted(path: string): string {
  return `"${path.replace(/\\$/, '\\.')}"`
}
