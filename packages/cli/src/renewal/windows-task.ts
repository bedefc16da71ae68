import type { WindowsCommand } from '../windows/service.ts'

/**
 * What tranca-renew.timer is elsewhere: a task that runs the renewal each minute, as the system. The same command again
 * replaces it.
 *
 * @param program Node and the command line
 */
export function renewalTask(service: string, program: readonly string[], config: string): WindowsCommand {
  // A backslash before the closing quote would escape it.
  const quoted = (path: string) => `"${path.replace(/\\$/, '\\.')}"`
  const line = `${program.map(quoted).join(' ')} cert renew --due --dir ${quoted(config)}`
  return [
    'schtasks',
    '/create',
    '/tn',
    `${service}-renew`,
    '/sc',
    'minute',
    '/ru',
    'SYSTEM',
    '/f',
    '/tr',
    line,
  ]
}

export function renewalTaskRemoval(service: string): WindowsCommand {
  return ['schtasks', '/delete', '/tn', `${service}-renew`, '/f']
}
