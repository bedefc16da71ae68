import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { memberFiles } from '@tranca/certificates'
import { readAddress } from '@tranca/protocol'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { complaint } from '../errors.ts'
import { INSTALLED } from '../installed.ts'
import { readKeptAuthority } from '../machine/authority-folder.ts'
import { PORTS } from '../machine/configuration.ts'
import { publishNotice } from '../machine/renewal/notice.ts'
import { SERVICE_NAME, startService, stateOf, stopService } from '../machine/windows/control.ts'
import {
  firewallRule,
  installation,
  runsWith,
  runWindows,
  type ServicePlan,
} from '../machine/windows/service.ts'
import { alarmTask, renewalTask, taskRemovals } from '../machine/windows/tasks.ts'

interface Options {
  readonly name?: string
}

/** Adds `tranca service`, which runs a member as a Windows service. On Linux, the packages bring a systemd unit. */
export function addService(kit: Kit, program: Command): void {
  const service = group(kit, program, 'service', 'help.service')
  const name = ['--name <name>', 'option.serviceName', SERVICE_NAME] as const
  leaf(
    kit,
    service,
    {
      name: 'install',
      help: 'help.service.install',
      options: [['-c, --config <file>', 'option.config'], ['--logs <folder>', 'option.serviceLogs'], name],
      shared: 'none',
      examples: [
        'tranca service install --config C:\\ProgramData\\Tranca\\node.yml',
        'tranca service install -c D:\\Tranca\\node.yml --logs D:\\Tranca\\logs',
        'tranca service install -c n2.yml --name tranca-n2',
      ],
      exits: ['ok', 'usage'],
    },
    install,
  )
    .options.find((option) => option.long === '--config')!
    .makeOptionMandatory()
  leaf(
    kit,
    service,
    {
      name: 'remove',
      help: 'help.service.remove',
      options: [name],
      shared: 'none',
      examples: [
        'tranca service remove',
        'tranca service remove --name tranca-n2',
        'tranca doctor --before-stop n2 && tranca service remove',
      ],
      exits: ['ok', 'usage'],
    },
    remove,
  )
  leaf(
    kit,
    service,
    {
      name: 'status',
      help: 'help.service.status',
      options: [name],
      shared: 'output',
      examples: [
        'tranca service status',
        'tranca service status --name tranca-n2',
        'tranca service status -o json',
      ],
      exits: ['ok', 'usage'],
    },
    async (context, options: Options) => {
      const state = await stateOf(nameOf(options))
      context.out.data({ name: nameOf(options), state }, () => context.out.line(context.out.word(state)))
    },
  )
}

async function install(
  context: Context,
  options: Options & { readonly config: string; readonly logs?: string },
): Promise<void> {
  const name = nameOf(options)
  const config = resolve(options.config)
  const plan = await planOf(name, config, options.logs)
  // The service may exist from an interrupted installation, which this run then finishes.
  const former = await runWindows(['sc', 'qc', name, '8192']).catch(() => '')
  const isThere = runsWith(former, config)
  for (const folder of plan.folders) mkdirSync(folder, { recursive: true })
  const home = dirname(config)
  const kept = readKeptAuthority(home)
  // Write the renewal's notice file now, because the service can get read access only to a file that exists.
  if (kept !== undefined) publishNotice(home, kept)
  const files = [...plan.files, ...(kept === undefined ? [] : [memberFiles(home).notice])]
  for (const command of installation({ ...plan, files }, isThere)) await runWindows(command)
  if (kept !== undefined) await runWindows(renewalTask(name, plan.command.slice(0, 2), home))
  if (home === INSTALLED.config && existsSync(join(home, 'alarm.yml')))
    await runWindows(alarmTask(name, plan.command.slice(0, 2), home))
  await startService(name)
  context.out.say('say.serviceInstalled', { name, file: plan.logFile })
  context.out.say('say.serviceFirewall', { command: firewallRule(plan) })
}

async function remove(context: Context, options: Options): Promise<void> {
  const name = nameOf(options)
  await stopService(name)
  await runWindows(['sc', 'delete', name])
  // Ignore failures, because a member without the authority or without alarms has no such scheduled task.
  for (const removal of taskRemovals(name)) await runWindows(removal).catch(() => '')
  context.out.say('say.serviceRemoved', { name })
}

function nameOf({ name = SERVICE_NAME }: Options): string {
  if (process.platform !== 'win32') {
    throw complaint('windowsOnly')
  }
  if (/^[A-Za-z][\w-]{0,79}$/.test(name)) return name
  throw complaint('notServiceName', { name: JSON.stringify(name) })
}

async function planOf(name: string, config: string, logs: string | undefined): Promise<ServicePlan> {
  const { listenAddresses, loadConfig } = await import('@tranca/node')
  const settings = loadConfig(config)
  const host = join(dirname(process.execPath), 'tranca-service.exe')
  if (!existsSync(host)) throw complaint('noServiceHost', { host })
  const logFile = join(resolve(logs ?? join(dirname(config), 'logs')), `${name}.log`)
  const { tls, license, hardlock, backup } = settings
  const pairs = [tls, tls?.client, tls?.admin].filter((pair) => pair !== undefined)
  const devices = hardlock.devices.flatMap((device) => (device.driver === 'soft' ? [device.folder] : []))
  const tpms = hardlock.devices.filter((device) => device.driver === 'tpm')
  const { client, peer, admin, http } = listenAddresses(settings)
  const addresses = [client, ...peer, admin, http].filter((address) => address !== undefined)
  const isThere = (path: string | undefined) => path !== undefined
  return {
    name,
    host,
    command: [process.execPath, process.argv[1]!, 'node', 'start', '--config', config, '--until-stdin-ends'],
    logFile,
    folders: [settings.data, dirname(logFile), backup.directory, ...devices].filter(isThere),
    secrets: [
      ...pairs.map(({ key }) => key),
      tls?.browsers?.key,
      license?.borrowKey,
      license?.validation?.proxyLoginFile,
      settings.http.directory?.bindPasswordFile,
      ...tpms.map((tpm) => tpm.ownerPasswordFile),
      // Each file of a soft hardlock is listed, because a secret file does not inherit the rights of its folder.
      ...devices
        .filter(existsSync)
        .flatMap((folder) => readdirSync(folder).map((file) => join(folder, file))),
    ].filter(isThere),
    files: [
      config,
      ...pairs.flatMap(({ ca, cert }) => [ca, cert]),
      tls?.browsers?.cert,
      license?.vendorPublicKey,
      license?.validation?.proxyCa,
      settings.http.directory?.ca,
      ...tpms.map((tpm) => tpm.cloneFile),
    ].filter(isThere),
    ports: [...new Set([...addresses.map(portOf), PORTS.join])],
  }
}

/**
 * Returns the port of a listening address.
 * @throws CliError if the address is malformed
 */
function portOf(address: string): number {
  const read = readAddress(address, { listen: true })
  if (typeof read === 'string') throw complaint('expected', { subject: address, expected: read })
  return read.port
}
