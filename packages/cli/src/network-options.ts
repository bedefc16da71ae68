import { readFileSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import type { ConnectOptions } from '@tranca/client'
import { isRefusedAs, readPem, readSecret } from '@tranca/tool/saved-file'
import { complaint } from './errors.ts'
import { given } from './given-files.ts'
import { INSTALLED } from './installed.ts'

/** The command-line options for TLS and the access token. */
export interface NetworkFlags {
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
  readonly tokenFile?: string
  readonly serverName?: string
}

/** The TLS settings and the access token, in the form that the client library takes. */
export type NetworkOptions = Pick<ConnectOptions, 'tls' | 'auth'>

/**
 * Reads the files named by the options or by environment variables. TLS is used as soon as one of its options is given.
 * A token comes only from a file, because all users of a machine can see its command lines.
 *
 * @param otherwise the settings if nothing is given
 * @throws CliError `USAGE`; it never quotes the content of a file
 */
export function networkOptions(
  options: NetworkFlags,
  env: Readonly<Record<string, string | undefined>>,
  otherwise?: NetworkFlags,
): NetworkOptions {
  const chosen = (given: string | undefined, variable: string): string | undefined =>
    given ?? (env[variable] || undefined)
  const pem = (part: 'ca' | 'cert' | 'key') => {
    const file = chosen(options[part], variables[part])
    return file === undefined ? undefined : pemOption(part, file)
  }
  const names = Object.keys(variables) as (keyof NetworkFlags)[]
  const isGiven = names.some((name) => chosen(options[name], variables[name]) !== undefined)
  if (!isGiven && otherwise !== undefined) return networkOptions(otherwise, {})
  const [ca, cert, key] = [pem('ca'), pem('cert'), pem('key')]
  const tokenFile = chosen(options.tokenFile, variables.tokenFile)
  const auth = tokenFile === undefined ? undefined : read('--token-file', tokenFile).trim()
  const serverName = chosen(options.serverName, variables.serverName)
  if ((cert === undefined) !== (key === undefined)) throw complaint('certWithKey')
  const hasTls = [ca, cert, serverName].some((each) => each !== undefined)
  return { ...(hasTls && { tls: { ...ca, ...cert, ...key, serverName } }), auth }
}

const variables: Readonly<Record<keyof NetworkFlags, string>> = {
  ca: 'TRANCA_CA',
  cert: 'TRANCA_CERT',
  key: 'TRANCA_KEY',
  tokenFile: 'TRANCA_TOKEN_FILE',
  serverName: 'TRANCA_SERVER_NAME',
}

/**
 * Returns the library's option for a PEM file. It passes the path, so that a long-running command picks up a renewed
 * certificate. For a pipe, or a file that is not UTF-8, it passes the text.
 */
function pemOption(part: 'ca' | 'cert' | 'key', file: string): NonNullable<ConnectOptions['tls']> {
  const text = read(`--${part}`, file)
  const isPlain = statSync(file).isFile() && readFileSync(file, 'utf8').trim() === text.trim()
  return isPlain ? { [`${part}File`]: file } : { [part]: text }
}

function read(flag: string, file: string): string {
  return given(flag, () => {
    try {
      return flag === '--token-file' ? readSecret(file, { mayBeEmpty: true }) : readPem(file)
    } catch (error) {
      // The files of `tranca init` are readable only by root, so say that.
      if (isRefusedAs(error, 'notPermitted') && dirname(file) === INSTALLED.config)
        throw complaint('onlyRootReads', { file })
      throw error
    }
  })
}
