import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isAlive, startOf } from '@tranca/tool'
import { replaceFiles } from '@tranca/tool/internal/replace-files'
import { MODE_SECRET } from '@tranca/tool/internal/secret-file'
import { CliError } from './errors.ts'
import { stateDirectory } from './state-file.ts'

/** The address of this user's running development cluster: written by `tranca dev`, read by all other commands. */
interface DevConnection {
  readonly version: 1
  readonly addresses: readonly string[]
  readonly directory: string
  /** The paths of the TLS files, if the cluster uses TLS. The certificate is an administrator's. */
  readonly tls?: DevConnectionTls | undefined
  /** The id of the `tranca dev` process; when it has ended, the file is ignored. */
  readonly pid: number
  /** The start time of the `tranca dev` process. After a power cut, another process may have its id. */
  readonly begun?: string
}

interface DevConnectionTls {
  readonly ca: string
  readonly cert: string
  readonly key: string
}

type Environment = Readonly<Record<string, string | undefined>>

export function writeDevConnection(
  env: Environment,
  connection: Pick<DevConnection, 'addresses' | 'directory' | 'tls'>,
): { remove(): void } {
  const file = path(env)
  if (file === undefined) return { remove: () => undefined }
  const former = read(file)
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
  const write = (content: DevConnection): void => {
    replaceFiles([{ file, text: `${JSON.stringify(content, null, 2)}\n`, mode: MODE_SECRET }], {
      flush: false,
    })
  }
  write({ version: 1, ...connection, pid: process.pid, begun: startOf(process.pid) })
  return {
    remove() {
      // Leave the file alone if another development cluster has overwritten it.
      if (read(file)?.pid !== process.pid) return
      // If an earlier development cluster is still running, restore its entry, so that commands find it again.
      if (former !== undefined && former.pid !== process.pid && isRunning(former)) write(former)
      else rmSync(file, { force: true })
    },
  }
}

/** How to reach the running development cluster. */
export function devConnection(env: Environment): Pick<DevConnection, 'addresses' | 'tls'> | undefined {
  const file = path(env)
  const connection = file === undefined ? undefined : read(file)
  return connection !== undefined && isRunning(connection) ? connection : undefined
}

function isRunning({ begun, pid }: DevConnection): boolean {
  return isAlive(pid) && (begun === undefined || begun === startOf(pid))
}

/** Returns the path of `dev.json`, or undefined if the user has no home directory. */
function path(env: Environment): string | undefined {
  try {
    return join(stateDirectory(env), 'dev.json')
  } catch (error) {
    if (error instanceof CliError && error.code === 'NO_HOME') return undefined
    throw error
  }
}

function read(file: string): DevConnection | undefined {
  try {
    const connection = JSON.parse(readFileSync(file, 'utf8')) as DevConnection
    return connection?.version === 1 && Array.isArray(connection.addresses) ? connection : undefined
  } catch {
    // A missing or foreign file means that no development cluster is known.
    return undefined
  }
}
