import { dirname, join } from 'node:path'
import { readText } from '@tranca/tool/saved-file'

/** Where the packages keep the configuration of a machine's member. */
export const INSTALLED =
  process.platform === 'win32'
    ? placesIn(`${process.env.ProgramData ?? 'C:\\ProgramData'}\\Tranca`)
    : {
        config: '/etc/tranca',
        node: '/etc/tranca/node.yml',
        alarm: '/etc/tranca/alarm.yml',
        data: '/var/lib/tranca',
        user: 'tranca',
        alarmState: '/var/lib/tranca-alarm/state.json',
      }

/** Of a declared set-up, in the folder of the configuration. Each service of the set-up runs while its file exists. */
export const SETUP_FILES = { identity: 'setup.json', pending: 'unfinished-setup.json' } as const

function placesIn(folder: string) {
  return {
    config: folder,
    node: `${folder}\\node.yml`,
    alarm: `${folder}\\alarm.yml`,
    data: `${folder}\\data`,
    user: 'tranca',
    alarmState: `${folder}\\alarm-state.json`,
  }
}

/** How to reach the cluster of this machine: written by `tranca init`, read by all commands that are told nothing else. */
export interface InstalledConnection {
  readonly version: 1
  readonly addresses: readonly string[]
  /** Files with absolute paths; the certificate is an administrator's, so only root can read its key. */
  readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string } | undefined
}

type Env = Readonly<Record<string, string | undefined>>

function connectionFile(env: Env): string {
  return env.TRANCA_CONNECTION || join(INSTALLED.config, 'connection.json')
}

/** The configuration of the member that the installed connection belongs to. */
export function installedConfigFile(env: Env): string {
  return join(dirname(connectionFile(env)), 'node.yml')
}

/** Undefined on a machine without one. */
export function installedConnection(env: Env): InstalledConnection | undefined {
  try {
    const connection = JSON.parse(readText(connectionFile(env))) as InstalledConnection
    return connection?.version === 1 && Array.isArray(connection.addresses) ? connection : undefined
  } catch {
    // The file is missing or not ours: use the defaults.
    return undefined
  }
}
