import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { memberFiles, writeWhole } from '@tranca/certificates'
import type { Config } from '@tranca/node'
import { clientAddresses } from '@tranca/node/for-gateway'
import { V8_POOL_OPTION } from '@tranca/tool/internal/garbage-collector'
import { Context } from '../context.ts'
import { CliError, usage } from '../errors.ts'
import { INSTALLED } from '../installed.ts'
import { isSupervised, supervisorPid } from '../supervisor/runtime.ts'
import { ALARM_FILE } from './cluster-settings.ts'
import { giveTo, idsOf, makeMachineFolder } from './files.ts'
import { listenFailure } from './network.ts'
import type { Machine } from './plan.ts'
import { waitForVote } from './vote.ts'
import { SERVICE_NAME, windowsLogOf } from './windows/control.ts'

const BIN = fileURLToPath(new URL('../../../bin/tranca.js', import.meta.url))
const DROP_INS = '/etc/systemd/system/tranca.service.d'
/** Matches the folders that the systemd unit cannot see, because of its `ProtectHome` and `PrivateTmp`. */
const HIDDEN_FROM_UNIT = /^\/(home|root|run\/user|tmp|var\/tmp)(\/|$)/
const START_MS = 120_000

/** Returns true if systemd runs the member of this folder. The package's units use only the installed folder. */
export function hasSystemd(folder: string): boolean {
  return folder === INSTALLED.config && existsSync('/run/systemd/system')
}

/** Returns true if the member of this folder runs as a Windows service. Only that of the installed folder does. */
export function hasWindowsService(folder: string): boolean {
  return process.platform === 'win32' && folder === INSTALLED.config
}

/** Under systemd, the unit and its user must exist, and the unit must see the member's folders. */
export async function mustHaveService({ texts }: Context, { config, folder }: Machine): Promise<void> {
  if (!hasSystemd(folder)) return
  const hasUnit = await succeeds(['systemctl', 'cat', 'tranca.service'])
  if (!hasUnit || idsOf(INSTALLED.user) === undefined) throw usage(texts.get('say.noUnit'))
  const hidden = [config.data, config.backup.directory].find((path) => HIDDEN_FROM_UNIT.test(path ?? ''))
  if (hidden !== undefined) throw usage(texts.get('say.hiddenFromUnit', { folder: hidden }))
}

/** Makes the folders for data and backups, and lets the service write there. */
export async function allowFolders(folder: string, { backup, data }: Config): Promise<void> {
  const wanted = [
    basename(data) === 'data' ? dirname(data) : data,
    ...(backup.directory ? [backup.directory] : []),
  ]
  for (const path of wanted) {
    makeMachineFolder(dirname(path))
    mkdirSync(path, { recursive: true, mode: 0o750 })
    if (folder === INSTALLED.config) giveTo(INSTALLED.user, path)
  }
  const outside = wanted.filter((path) => !`${path}${sep}`.startsWith(`${INSTALLED.data}${sep}`))
  if (outside.length === 0 || !hasSystemd(folder)) return
  const lines = outside.map((path) => `ReadWritePaths=${JSON.stringify(path).replaceAll('%', '%%')}\n`)
  mkdirSync(DROP_INS, { recursive: true })
  writeWhole(join(DROP_INS, 'folders.conf'), `[Service]\n${lines.join('')}`, 0o644)
  await runProgram(['systemctl', 'daemon-reload'])
}

/**
 * Starts the member of this folder, also at each start of the machine, and waits until it votes in a cluster that has a
 * leader. Without a service manager it runs in the background.
 */
export async function startMember(context: Context, folder: string): Promise<void> {
  const { listenAddresses, loadConfig } = await import('@tranca/node')
  const file = join(folder, 'node.yml')
  const config = loadConfig(file)
  let hasEnded = () => false
  let log = 'journalctl -u tranca'
  if (isSupervised(context.io.env) && folder === INSTALLED.config) {
    log = 'docker logs'
  } else if (hasSystemd(folder)) {
    const timers = [
      'tranca-renew.timer',
      ...(existsSync(join(folder, ALARM_FILE)) ? ['tranca-alarm.timer'] : []),
    ]
    await runProgram(['systemctl', 'enable', '--now', 'tranca.service', ...timers])
  } else if (hasWindowsService(folder)) {
    log = windowsLogOf(folder)
    context.io.stderr.write(await installWindowsService(folder))
  } else {
    log = join(folder, 'node.log')
    const args = backgroundMember(folder)
    // Look for a running member first, because an interrupted run may have started it.
    let pid = processWith(args)
    if (pid !== undefined) hasEnded = () => processWith(args) === undefined
    else if ((await listenFailure(listenAddresses(config).client)) !== 'EADDRINUSE') {
      const child = await inBackground(args, log)
      pid = child.pid
      hasEnded = () => (child.exitCode ?? child.signalCode) !== null
    }
    if (pid !== undefined) {
      writeFileSync(join(folder, 'node.pid'), `${pid}\n`)
      context.out.say('say.startedInBackground', { pid, log })
    }
  }
  await connectedTo(context, folder, config).withAdmin((admin) =>
    waitForVote(context, admin, { id: config.id, hasEnded, log }),
  )
}

/** Makes the member of this folder read its node.yml again. Returns false if no running member was reached. */
export async function reloadMember({ io }: Context, folder: string): Promise<boolean> {
  if (hasSystemd(folder)) return succeeds(['systemctl', '--no-block', 'reload', 'tranca.service'])
  if (hasWindowsService(folder)) return succeeds(['sc', 'control', SERVICE_NAME, 'paramchange'])
  // The supervisor of a container passes the signal on to the member.
  const supervisor = folder === INSTALLED.config ? supervisorPid(io.env) : undefined
  const pid = supervisor ?? processWith(backgroundMember(folder))
  return pid !== undefined && process.kill(pid, 'SIGHUP')
}

/** The arguments of `tranca` for a member that runs without a service manager. */
function backgroundMember(folder: string): string[] {
  const user = folder === INSTALLED.config && process.getuid?.() === 0 ? ['--user', INSTALLED.user] : []
  return ['node', 'start', '--config', join(folder, 'node.yml'), ...user]
}

/**
 * Starts the background job that sends a running member's alarms, under systemd or as a Windows service. In a container
 * nothing is done, because the process that supervises the member starts the job when alarm.yml appears.
 */
export async function startAlarms({ io }: Context, folder: string): Promise<void> {
  if (hasSystemd(folder)) await runProgram(['systemctl', 'enable', '--now', 'tranca-alarm.timer'])
  else if (hasWindowsService(folder)) io.stderr.write(await installWindowsService(folder))
}

function installWindowsService(folder: string): Promise<string> {
  return runProgram([process.execPath, BIN, 'service', 'install', '--config', join(folder, 'node.yml')])
}

/** Starts `tranca` as a background task that outlives this command and the user's login. */
export async function startTask(folder: string, name: string, args: readonly string[]): Promise<void> {
  // The task may be running already, if an interrupted run has started it.
  if (processWith(args) !== undefined) return
  if (!hasSystemd(folder)) return void (await inBackground(args, join(folder, `${name}.log`)))
  const properties = [
    'NoNewPrivileges=yes',
    'ProtectSystem=strict',
    'ProtectHome=yes',
    `ReadWritePaths=${folder}`,
  ]
  const options = [
    '--quiet',
    '--collect',
    `--unit=tranca-${name}`,
    ...properties.map((each) => `--property=${each}`),
  ]
  await runProgram(['systemd-run', ...options, process.execPath, BIN, ...args])
}

/** Returns a context that reaches this folder's cluster as its administrator, whatever the environment names. */
export function connectedTo(
  { io, out, owner, texts, timeoutMs }: Context,
  folder: string,
  config: Config,
  members: readonly string[] = clientAddresses(config),
): Context {
  const { admin, ca } = memberFiles(folder)
  const tls = config.tls && { ca, ...admin }
  const addresses = members.join(',')
  const options = { ...tls, addresses, output: out.form, timeout: `${timeoutMs}ms` }
  return new Context({ ...io, env: { USER: owner } }, texts, options)
}

/** Returns the id of the process that runs `tranca` with these arguments. It works only on Linux. */
function processWith(args: readonly string[]): number | undefined {
  const wanted = `${[BIN, ...args].join('\0')}\0`
  const found = (process.platform === 'linux' ? readdirSync('/proc') : []).find((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, 'utf8').endsWith(wanted)
    } catch {
      // The process has ended since /proc was listed.
      return false
    }
  })
  return found === undefined ? undefined : Number(found)
}

export function succeeds(command: readonly [string, ...string[]]): Promise<boolean> {
  return runProgram(command).then(
    () => true,
    () => false,
  )
}

async function inBackground(args: readonly string[], log: string) {
  const output = openSync(log, 'a', 0o600)
  try {
    const child = spawn(process.execPath, [V8_POOL_OPTION, BIN, ...args], {
      detached: true,
      stdio: ['ignore', output, output],
      windowsHide: true,
    })
    await once(child, 'spawn')
    child.unref()
    return child
  } finally {
    closeSync(output)
  }
}

/** Runs a program, and returns its standard error. Throws `serviceFailed` if the program fails. */
export async function runProgram([program, ...args]: readonly [string, ...string[]]): Promise<string> {
  try {
    return (await promisify(execFile)(program, args, { timeout: START_MS })).stderr
  } catch (error) {
    const { message, stderr } = error as Error & { stderr?: string }
    const command = [program, ...args].join(' ')
    throw new CliError('serviceFailed', message, { command, lines: stderr?.trim() || message })
  }
}
