import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { ResultOf } from '@tranca/client'
import { parseAddress } from '@tranca/client/internal'
import { MACHINE_TPM } from '@tranca/hardlock'
import type { Config } from '@tranca/node'
import { readPem, readSecret } from '@tranca/tool/saved-file'
import { type AlarmSettings, readSettings } from '../alarm/settings.ts'
import { readKey } from '../key-file.ts'
import { authorityRoom, permitOf } from './authority-folder.ts'
import { ALARM_FILE } from './cluster-settings.ts'
import { listenerOf, type Member } from './configuration.ts'
import { HTTP_PORT, listOf, listOptions, type StartOptions } from './options.ts'

export interface ClusterFacts {
  readonly members: ResultOf<'member.list'>['members']
  readonly users: readonly string[]
  readonly clients: ResultOf<'credential.list'>['clients']
  /** The serial of the installed license key, or 0 if there is none. */
  readonly serial: number
}

interface Subject {
  readonly options: StartOptions
  readonly folder: string
  readonly config: Config
  readonly cluster: ClusterFacts | undefined
  /**
   * The alarm settings against which the given command-line options are checked. If undefined, those in alarm.yml are
   * used.
   */
  readonly alarms: Partial<AlarmSettings> | undefined
}

/** The values given for one option of `tranca init`, beside those that the member has now. */
interface Comparison {
  readonly option: keyof StartOptions
  /** Selects the advice on how to change this setting on an existing member. */
  readonly step:
    | 'fixed'
    | 'members'
    | 'places'
    | 'address'
    | 'node'
    | 'data'
    | 'permit'
    | 'alarm'
    | 'license'
    | 'user'
    | 'client'
  readonly wanted: readonly string[]
  readonly actual: readonly string[]
  /** True if messages must hide the option's values. */
  readonly isSecret: boolean
}

/**
 * Compares the options of a repeated `tranca init` with the member's settings. The first password and the path of the
 * recovery file are left out, because people change the password and move the file.
 */
export async function comparisons({
  alarms,
  cluster,
  config,
  folder,
  options,
}: Subject): Promise<Comparison[]> {
  const all: Comparison[] = []
  const itemsOf = (value: unknown) => [value].flat().filter(Boolean).map(String)
  /** Adds the comparison of one option. `read` converts the option's text into the form of `actual`. */
  const compare = (
    option: Comparison['option'],
    step: Comparison['step'],
    actual: unknown,
    read?: (text: string) => unknown,
  ) => {
    const text = options[option] && String(options[option])
    const wanted = text && (read ?? (listOptions.some((each) => each === option) ? listOf : String))(text)
    all.push({
      option,
      step,
      wanted: itemsOf(wanted),
      actual: itemsOf(actual),
      isSecret: HIDDEN.includes(option),
    })
  }
  const { balancer, hardlock, license, listen, tls, virtualAddress } = config
  const members: readonly Member[] = cluster?.members ?? config.members
  compare('cluster', 'fixed', config.cluster)
  compare(
    'members',
    'members',
    members.map(({ client, name }) => `${name}=${parseAddress(client).host}`.toLowerCase()),
    (text) => listOf(text.toLowerCase()),
  )
  compare(
    'places',
    'places',
    members.map(({ name, place }) => place && `${name}=${place}`),
  )
  compare(
    'witness',
    'places',
    members.map(({ name, witness }) => witness && name),
  )
  compare('address', 'address', virtualAddress?.address)
  compare('balancer', 'address', balancer)
  compare('vendorKey', 'node', license?.vendorPublicKey && readPem(license.vendorPublicKey), readPem)
  compare('backupCommand', 'node', config.backup.command)
  const port = listen.http && listenerOf(listen.http).port
  if (options.httpPort || port !== HTTP_PORT) compare('httpPort', 'node', port, Number)

  // The following options are compared only if they are given, because `init` otherwise chooses their values itself.
  if (options.id) compare('id', 'fixed', config.id, Number)
  if (options.tls) compare('tls', 'node', tls !== undefined)
  if (options.insecure) compare('insecure', 'node', tls === undefined)
  if (options.data) compare('data', 'data', config.data, (path) => resolve(path, 'data'))
  if (options.interface && virtualAddress) compare('interface', 'node', virtualAddress.interface)
  if (options.tpm)
    compare(
      'tpm',
      'node',
      hardlock.devices.map((device) => device.driver === 'tpm' && (device.path ?? MACHINE_TPM)),
      resolve,
    )
  if (options.permit && tls) {
    const { permitsAll } = await authorityRoom()
    const wanted = permitOf(options)
    compare(
      'permit',
      'permit',
      wanted.filter((entry) => permitsAll(readPem(tls.ca), [entry])),
      () => wanted,
    )
  }

  const file = join(folder, ALARM_FILE)
  const { ca, smtp, targets = [], watcher } = alarms ?? (existsSync(file) ? readSettings(file) : {})
  compare(
    'mail',
    'alarm',
    targets.map(({ mail }) => mail),
  )
  compare(
    'webhook',
    'alarm',
    targets.map(({ webhook }) => webhook),
  )
  compare(
    'webhookFormat',
    'alarm',
    targets.map(({ format }) => format),
  )
  compare('watcher', 'alarm', watcher)
  compare('alarmCa', 'alarm', ca, readPem)
  compare('smtp', 'alarm', smtp?.url, (url) => url.replace(/\/\/.*@/, '//***@'))
  compare('smtpUser', 'alarm', smtp?.user)
  compare('smtpNoTls', 'alarm', smtp?.tls === false)
  if (options.smtpPasswordFile) compare('smtpPasswordFile', 'alarm', smtp?.password, readSecret)

  // The remaining options need the cluster's answer. Further users and clients, and a newer key, are no differences.
  if (cluster === undefined) return all
  const { clients, serial, users } = cluster
  compare(
    'user',
    'user',
    users.filter((name) => name === options.user),
  )
  compare(
    'client',
    'client',
    listOf(options.client).filter((name) => clients.some((client) => client.name === name)),
  )
  if (options.license)
    compare('license', 'license', serial, (key) =>
      Math.max(serial, readKey(key, options.vendorKey).body.serial),
    )
  return all
}

const HIDDEN: readonly (keyof StartOptions)[] = [
  'backupCommand',
  'vendorKey',
  'webhook',
  'watcher',
  'alarmCa',
  'smtpPasswordFile',
]
