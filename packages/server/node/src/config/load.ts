import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { isLoopback, isWildcard, parseAddress } from '@tranca/protocol'
import { FileError } from '@tranca/tool/saved-file'
import { checkSettings, type Parsed, parseYaml, readYaml } from '@tranca/tool/settings'
import { canonical } from '@tranca/virtual-address'
import { NodeError } from '../errors.ts'
import { say } from '../texts/errors.ts'
import { foundedFileOf } from './founded-file.ts'
import { type Config, configSchema } from './schema.ts'
import { addressPlace, anyAddressFor } from './virtual-address.ts'
import { windowsTrouble } from './windows-path.ts'

/**
 * Reads and validates a member's configuration file, which is YAML (JSON is valid YAML). The error lists all invalid
 * fields at once, each with the file, the line, the value and what was expected.
 *
 * @throws {NodeError} CONFIG_INVALID, INSECURE_LISTENER
 */
export function loadConfig(file: string): Config {
  const config = configOf(() => readYaml(file), file)
  const foundedFile = foundedFileOf(file)
  return existsSync(foundedFile) ? { ...config, foundedFile } : config
}

/**
 * Parses and validates a configuration like {@link loadConfig}, but from a string. Error messages name `file`, and
 * relative paths are resolved against its folder.
 */
export function parseConfig(text: string, file: string): Config {
  return configOf(() => parseYaml(text, file), file)
}

function configOf(parse: () => Parsed, file: string): Config {
  let written: Config
  try {
    written = checkSettings(parse(), file, configSchema)
  } catch (cause) {
    if (!(cause instanceof FileError)) throw cause
    throw new NodeError('CONFIG_INVALID', cause.message, { cause })
  }
  const config = withPathsFrom(dirname(file), written)
  refuseContradictions(config, file)
  return config
}

/**
 * Returns the configuration with all relative paths resolved against `directory`, the folder of the configuration file.
 */
function withPathsFrom(directory: string, config: Config): Config {
  const data = dataDirectory(directory, config.data)
  const { license, tls } = config
  const from = <F extends { ca: string; cert: string; key: string }>(files: F): F => ({
    ...files,
    ca: resolve(directory, files.ca),
    cert: resolve(directory, files.cert),
    key: resolve(directory, files.key),
  })
  const secured = tls && {
    ...from(tls),
    ...(tls.client && { client: from(tls.client) }),
    ...(tls.admin && { admin: from(tls.admin) }),
    ...(tls.browsers && {
      browsers: { cert: resolve(directory, tls.browsers.cert), key: resolve(directory, tls.browsers.key) },
    }),
  }
  const { backup } = config
  const saved = backup.directory && { backup: { ...backup, directory: resolve(directory, backup.directory) } }
  const hardlock = {
    ...config.hardlock,
    devices: config.hardlock.devices.map((device) => {
      if (device.driver === 'tpm') {
        const {
          cloneFile,
          ownerPasswordFile,
        }: Partial<Record<'cloneFile' | 'ownerPasswordFile', string | undefined>> = device
        return {
          ...device,
          ...(cloneFile && { cloneFile: resolve(directory, cloneFile) }),
          ...(ownerPasswordFile && { ownerPasswordFile: resolve(directory, ownerPasswordFile) }),
        }
      }
      return device.driver === 'soft' ? { ...device, folder: resolve(directory, device.folder) } : device
    }),
  }
  const ldap = config.http.directory
  const http = {
    ...config.http,
    ...(ldap && {
      directory: {
        ...ldap,
        bindPasswordFile: resolve(directory, ldap.bindPasswordFile),
        ...(ldap.ca && { ca: resolve(directory, ldap.ca) }),
      },
    }),
  }
  const placed = { ...config, data, hardlock, http, ...(secured && { tls: secured }), ...saved }
  if (license === undefined) return placed
  const vendorPublicKey = resolve(directory, license.vendorPublicKey)
  const borrowKey = license.borrowKey === undefined ? undefined : resolve(directory, license.borrowKey)
  const { validation } = license
  const placedIn = (file: string | undefined) => (file === undefined ? undefined : resolve(directory, file))
  const proxyCa = placedIn(validation?.proxyCa)
  const proxyLoginFile = placedIn(validation?.proxyLoginFile)
  return {
    ...placed,
    license: {
      ...license,
      vendorPublicKey,
      ...(borrowKey && { borrowKey }),
      ...(validation && {
        validation: { ...validation, ...(proxyCa && { proxyCa }), ...(proxyLoginFile && { proxyLoginFile }) },
      }),
    },
  }
}

/**
 * Resolves the path of the data directory.
 *
 * Earlier releases decoded a Windows-1252 configuration as UTF-8, and so created the directory with U+FFFD in place of
 * each accented letter. If only that misnamed directory has data, its path is returned, so that the member does not
 * start in an empty directory.
 */
function dataDirectory(directory: string, written: string): string {
  const right = resolve(directory, written)
  const bytes = Uint8Array.from(written, (letter) => (letter > '\xff' ? 0x80 : letter.charCodeAt(0)))
  const former = resolve(directory, new TextDecoder().decode(bytes))
  const hasData = (path: string) => existsSync(join(path, 'superblock'))
  return former !== right && !hasData(right) && hasData(former) ? former : right
}

function refuseContradictions(config: Config, file: string): void {
  const seen = new Map<string | number, string>()
  for (const member of config.members) {
    const { id, name, paths, client } = member
    const peers = paths.map((path) => ['peer', path] as const)
    for (const [field, value] of [['id', id], ['name', name], ...peers, ['client', client]] as const) {
      const other = seen.get(value)
      if (other !== undefined) {
        throw new NodeError(
          'CONFIG_INVALID',
          say('usedTwice', { file, field, value: JSON.stringify(value), name: member.name, other }),
        )
      }
      seen.set(value, `'${member.name}' (${field})`)
    }
  }
  const self = config.members.find((member) => member.id === config.id)
  const listening = listenAddresses(config)
  if (!self && (!config.listen.client || !config.listen.peer)) {
    throw new NodeError(
      'CONFIG_INVALID',
      `${file}: id: ${config.id} is not one of the members (${config.members.map((member) => member.id).join(', ')}), so listen.client and listen.peer are required`,
    )
  }
  checkVirtualAddress(config, file)
  const trouble = process.platform === 'win32' ? windowsTrouble(config.data) : undefined
  if (trouble !== undefined) {
    throw new NodeError('CONFIG_INVALID', `${file}: data: ${JSON.stringify(config.data)}: ${trouble}`)
  }
  if (config.timing.electionMs < 4 * config.timing.heartbeatMs) {
    throw new NodeError(
      'CONFIG_INVALID',
      `${file}: timing.electionMs: ${config.timing.electionMs}, expected at least four times heartbeatMs (${config.timing.heartbeatMs})`,
    )
  }
  if (config.tls && config.insecure) {
    throw new NodeError('CONFIG_INVALID', say('insecureWithTls', { file }))
  }
  if (config.tls) return
  const open = Object.entries(listening)
    .flatMap(([field, addresses]) => [addresses ?? []].flat().map((address) => [field, address] as const))
    .find(([, address]) => !isLoopback(address, { listen: true }))
  if (open === undefined) return
  const [field, address] = open
  if (!config.insecure) {
    throw new NodeError(
      'INSECURE_LISTENER',
      `${file}: listen.${field}: '${address}' is open to other machines, without encryption or authentication. Configure 'tls' ('tranca cert init' makes certificates), write 'insecure: true' to allow it, or use a loopback address`,
    )
  }
  if (config.access.tokens.length > 0) {
    throw new NodeError(
      'INSECURE_LISTENER',
      `${file}: listen.${field}: tokens would travel to '${address}' in plain text. Configure 'tls' or remove access.tokens`,
    )
  }
}

/**
 * Throws if the virtual IP address conflicts with other settings: if it is a member's own address, if the client
 * listener does not cover it, or if a load balancer is configured too.
 */
function checkVirtualAddress({ balancer, listen, members, virtualAddress }: Config, file: string): void {
  if (virtualAddress === undefined) return
  const { address } = addressPlace(virtualAddress)
  const complain = (field: string, text: string) => {
    throw new NodeError('CONFIG_INVALID', `${file}: ${field}: ${text}`)
  }
  if (balancer !== undefined) complain('balancer', 'expected either this or virtualAddress')
  for (const { name, client, paths } of members) {
    if (![client, ...paths].some((own) => canonical(parseAddress(own).host) === address)) continue
    const expected = 'expected an address that no machine has'
    complain('virtualAddress.address', `${address} is already an address of '${name}', ${expected}`)
  }
  const { client } = listen
  if (client === undefined || isWildcard(client)) return
  if (canonical(parseAddress(client, { listen: true }).host) === address) return
  const { port } = parseAddress(client, { listen: true })
  const expected = `expected ${anyAddressFor(virtualAddress)}:${port}, so that this node also answers at ${address}`
  complain('listen.client', `'${client}', ${expected}`)
}

/**
 * Returns the addresses on which this member listens. They come from `listen`, and by default from the member's entry
 * in `members`. With a virtual IP address, the client port defaults to the wildcard address. The peer port defaults to
 * one address for each network path.
 */
export function listenAddresses(config: Config): {
  client: string
  peer: readonly string[]
  admin: string | undefined
  http: string | undefined
} {
  const self = config.members.find((member) => member.id === config.id)
  const { virtualAddress } = config
  const own =
    virtualAddress && self
      ? `${anyAddressFor(virtualAddress)}:${parseAddress(self.client).port}`
      : self?.client
  return {
    client: config.listen.client ?? own ?? '',
    peer: config.listen.peer === undefined ? (self?.paths ?? []) : [config.listen.peer],
    admin: config.listen.admin,
    http: config.listen.http,
  }
}
