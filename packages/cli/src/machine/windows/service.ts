import { execFile } from 'node:child_process'
import { WINDOWS_ADMINISTRATORS } from '@tranca/tool/internal/secret-file'
import { usage } from '../../errors.ts'

/** A program of Windows and its arguments. */
export type WindowsCommand = readonly [program: string, ...args: string[]]

export interface ServicePlan {
  /** The name of the Windows service, and of its account. */
  readonly name: string
  /** The path of tranca-service.exe, which talks to the service manager and runs `command`. */
  readonly host: string
  /** The member's command line: Node, the `tranca` script, and its arguments. */
  readonly command: readonly string[]
  readonly logFile: string
  /** The folders that only the service and administrators may use. */
  readonly folders: readonly string[]
  /** The private keys and other secret files, which only the service and administrators may read. */
  readonly secrets: readonly string[]
  /** The other files that the service must be able to read. */
  readonly files: readonly string[]
  readonly ports: readonly number[]
}

/** Returns the command that restricts a folder, and all its present and future files, to administrators. */
export function closedFolder(folder: string): WindowsCommand {
  return [
    'icacls',
    folder,
    '/inheritance:r',
    '/grant:r',
    ...WINDOWS_ADMINISTRATORS.map((each) => `${each}:(OI)(CI)F`),
    '/q',
  ]
}

/** Whether an answer of `sc qc` is about a service that runs a member with this configuration. */
export function runsWith(answer: string, config: string): boolean {
  return answer.toLowerCase().includes(quoted(config).toLowerCase())
}

/**
 * Returns the commands that create or update the Windows service, in order. The service has its own account, starts
 * with Windows, and restarts after a failure: after 1 second, then 5, and then every 30.
 */
export function installation(plan: ServicePlan, isThere = false): WindowsCommand[] {
  const { name, host, command, logFile, folders, secrets, files } = plan
  const account = `NT SERVICE\\${name}`
  const line = [host, logFile, ...command].map(quoted).join(' ')
  const access = (path: string, rights: string, own: string): WindowsCommand => {
    const always = WINDOWS_ADMINISTRATORS.map((each) => `${each}:${rights}F`)
    return ['icacls', path, '/inheritance:r', '/grant:r', ...always, `${account}:${rights}${own}`, '/q']
  }
  const made = isThere ? [] : ['obj=', account, 'DisplayName=', `Tranca (${name})`]
  return [
    ['sc', isThere ? 'config' : 'create', name, 'binPath=', line, 'start=', 'auto', ...made],
    ['sc', 'description', name, 'Locks, licenses and numbers for ERP servers'],
    ['sc', 'failure', name, 'reset=', '86400', 'actions=', 'restart/1000/restart/5000/restart/30000'],
    ...folders.map((folder) => access(folder, '(OI)(CI)', 'M')),
    ...secrets.map((file) => access(file, '', 'R')),
    ...files.map((file): WindowsCommand => ['icacls', file, '/grant:r', `${account}:R`, '/q']),
  ]
}

/** Returns the `netsh` command that opens the member's ports. It is only printed, for the administrator to decide. */
export function firewallRule({ name, command, ports }: ServicePlan): string {
  const rule = `name="Tranca (${name})" dir=in action=allow profile=domain,private protocol=TCP localport=${ports.join(',')}`
  return `netsh advfirewall firewall add rule ${rule} program=${quoted(command[0]!)}`
}

/** Quotes an argument for Windows. A final backslash is removed, because it would escape the closing quote. */
function quoted(argument: string): string {
  return `"${argument.replace(/\\+$/, '')}"`
}

export type ServiceState = 'stopped' | 'starting' | 'stopping' | 'running' | 'unknown'

const states: Readonly<Record<string, ServiceState>> = {
  STOPPED: 'stopped',
  START_PENDING: 'starting',
  STOP_PENDING: 'stopping',
  RUNNING: 'running',
}

/** Parses the output of `sc query`. It relies on the words in capitals, which are the same in all languages. */
export function stateIn(answer: string): ServiceState {
  const word = /: +\d +(STOPPED|START_PENDING|STOP_PENDING|RUNNING)\b/.exec(answer)?.[1]
  return states[word ?? ''] ?? 'unknown'
}

/** Explanations for the exit codes of `sc`, which are Windows error numbers. */
const troubles: Readonly<Record<number, string>> = {
  5: 'access denied; run this in a window that was opened as administrator',
  1056: 'it runs already',
  1060: 'there is no such service',
  1072: 'it was removed, and goes when the window with the services is closed',
  1073: 'there is such a service already; remove it first: tranca service remove',
}

/**
 * Runs a Windows program, and returns its output.
 * @throws CliError with the program's message
 */
export function runWindows([program, ...args]: WindowsCommand): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(program, args, { windowsHide: true }, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout)
      const said = troubles[Number(error.code)] ?? (stdout.trim() || stderr.trim() || error.message)
      reject(usage(`${program} ${args[0]} ${args[1] ?? ''}: ${said}`))
    })
  })
}
