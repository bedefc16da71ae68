import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { FileError, readPem, readSecret } from '@tranca/tool/saved-file'
import { Client, type Entry, type Filter, PresenceFilter, ResultCodeError } from 'ldapts'
import type { DirectorySettings } from './settings.ts'

/** Result codes of RFC 4511. */
const results = {
  sizeLimit: 4,
  referral: 10,
  noSuchObject: 32,
  invalidDn: 34,
  invalidCredentials: 49,
  unwilling: 53,
}
const notThere = [results.referral, results.noSuchObject, results.invalidDn]
const DETAIL_SIZE_MAX = 200

/**
 * An error that keeps a directory server from identifying people. Its text never contains a password, nor the name of
 * the password's file, where somebody may have typed the password itself.
 */
export class DirectoryTrouble extends Error {
  readonly trouble: string
  readonly detail: string

  constructor(trouble: string, detail = '') {
    super(trouble)
    this.trouble = trouble
    this.detail = detail.replace(/[\p{Cc}\s]+/gu, ' ').slice(0, DETAIL_SIZE_MAX)
  }
}

export type BindRefusal = 'wrongPassword' | 'passwordExpired' | 'accountDisabled' | 'accountLocked'

/** Active Directory answers every refusal with `invalidCredentials`, and adds an error code of Windows: `data 532`. */
const windowsErrors: Readonly<Record<string, BindRefusal>> = {
  // A restricted account, such as one in the group Protected Users.
  '52f': 'accountDisabled',
  '530': 'accountDisabled',
  '531': 'accountDisabled',
  '532': 'passwordExpired',
  '533': 'accountDisabled',
  '701': 'accountDisabled',
  '773': 'passwordExpired',
  '775': 'accountLocked',
}

/** One connection to one server. Filters are objects and never parsed, so a name in them stays text. */
export class Connection {
  readonly #client: Client
  #isUsed = false

  constructor(client: Client) {
    this.#client = client
  }

  /** Checks a password. Returns the reason of the refusal, or undefined if the password is right. */
  async bind(dn: string, password: string): Promise<BindRefusal | undefined> {
    // Without a password a bind is anonymous, and succeeds (RFC 4513, 5.1.2). Servers in C may stop reading at a NUL.
    if (password === '' || password.includes('\0')) return 'wrongPassword'
    try {
      await this.#open().bind(dn, password)
      return undefined
    } catch (error) {
      if (!(error instanceof ResultCodeError)) throw error
      // 389 Directory Server answers in this way for a disabled account.
      if (error.code === results.unwilling && /inactivated/i.test(error.message)) return 'accountDisabled'
      if (error.code !== results.invalidCredentials && error.code !== results.invalidDn) throw error
      return windowsErrors[/\bdata (\w+)/.exec(error.message)?.[1] ?? ''] ?? 'wrongPassword'
    }
  }

  /** Reads one entry. Returns undefined if the entry is not on this server, or does not match the filter. */
  async read(
    dn: string,
    attributes: readonly string[],
    filter: Filter = anything,
  ): Promise<Entry | undefined> {
    return (await this.#search(dn, 'base', filter, attributes, 1))?.[0]
  }

  /** Searches below `base`. It follows no references to other servers, which would get the service account's password. */
  async below(base: string, filter: Filter, attributes: readonly string[], max: number): Promise<Entry[]> {
    const entries = await this.#search(base, 'sub', filter, attributes, max)
    if (entries === undefined) throw new DirectoryTrouble('baseMissing', base)
    return entries
  }

  /**
   * Returns all matching entries without attributes, or undefined if they are more than the server sends. It sets no
   * limit, because with one the library hides that the server has cut the list short.
   */
  async all(base: string, filter: Filter): Promise<Entry[] | undefined> {
    try {
      return await this.below(base, filter, [], 0)
    } catch (error) {
      if (error instanceof ResultCodeError && error.code === results.sizeLimit) return undefined
      throw error
    }
  }

  async #search(
    dn: string,
    scope: 'base' | 'sub',
    filter: Filter,
    attributes: readonly string[],
    sizeLimit: number,
  ): Promise<Entry[] | undefined> {
    const explicitBufferAttributes = ['objectSid', 'tokenGroups']
    // In LDAP, the attribute name `1.1` asks for no attributes, while an empty list asks for all.
    const options = { scope, filter, attributes: attributes.length === 0 ? ['1.1'] : [...attributes] }
    try {
      return (await this.#open().search(dn, { ...options, sizeLimit, explicitBufferAttributes }))
        .searchEntries
    } catch (error) {
      if (error instanceof ResultCodeError && notThere.includes(error.code)) return undefined
      throw error
    }
  }

  /**
   * Returns the client only while it is connected. The library would reconnect without a bind, and an anonymous search
   * finds nobody, which would look like a real answer.
   */
  #open(): Client {
    if (this.#isUsed && !this.#client.isConnected) throw new DirectoryTrouble('unreachable', 'ECONNRESET')
    this.#isUsed = true
    return this.#client
  }
}

const anything = new PresenceFilter({ attribute: 'objectClass' })

/** The values of an attribute, however the server writes its name. */
export function rawValues(entry: Entry | undefined, attribute: string): (string | Buffer)[] {
  const found = Object.entries(entry ?? {}).find(([name]) => name.toLowerCase() === attribute.toLowerCase())
  return [found?.[1] ?? []].flat()
}

export const valuesOf = (entry: Entry | undefined, attribute: string): string[] =>
  rawValues(entry, attribute).map(String)

/**
 * Works with a new connection of the service account, for `timeoutMs` at most. Its files are read each time, so a new
 * password or authority needs no restart.
 *
 * @throws DirectoryTrouble
 */
export async function withConnection<T>(
  url: string,
  settings: DirectorySettings,
  work: (connection: Connection) => Promise<T>,
): Promise<T> {
  const password = readFile('passwordFile', () => readSecret(settings.bindPasswordFile, { ownerOnly: true }))
  const client = new Client({
    url,
    ...(url.startsWith('ldaps:') && { tlsOptions: tlsOptionsOf(url, settings) }),
  })
  const connection = new Connection(client)
  const run = async () => {
    const refusal = await connection.bind(settings.bindDn, password)
    if (refusal !== undefined) throw new DirectoryTrouble('bindRefused', refusal)
    return work(connection)
  }
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new DirectoryTrouble('unreachable', 'timeout')), settings.timeoutMs)
  })
  try {
    return await Promise.race([run(), late])
  } catch (error) {
    throw troubleOf(error)
  } finally {
    clearTimeout(timer)
    client.unbind().catch(() => undefined)
  }
}

function tlsOptionsOf(url: string, { ca: file }: DirectorySettings) {
  const host = new URL(url).hostname.replace(/^\[|\]$/g, '')
  const ca =
    file &&
    readFile('caFile', () => {
      const pem = readPem(file)
      // The certificate is parsed here, because TLS would silently skip a damaged one and then blame the server.
      new X509Certificate(pem)
      return pem
    })
  const checks = { minVersion: 'TLSv1.2', rejectUnauthorized: true } as const
  return { ...checks, host, ...(isIP(host) === 0 && { servername: host }), ...(ca && { ca }) }
}

function readFile(trouble: string, read: () => string): string {
  try {
    return read()
  } catch (error) {
    const code = error instanceof FileError ? error.problems[0]?.code : undefined
    const isNamed = code === 'notFound' || code === 'notPermitted' || code === 'exposed'
    throw new DirectoryTrouble(trouble, isNamed ? `file.${code}` : 'file.content')
  }
}

function troubleOf(error: unknown): DirectoryTrouble {
  if (error instanceof DirectoryTrouble) return error
  const { code, message } = error as NodeJS.ErrnoException
  if (error instanceof ResultCodeError) return new DirectoryTrouble('failed', `${error.name}: ${message}`)
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return new DirectoryTrouble('certificateName')
  if (/CERT|LEAF_SIGNATURE|INVALID_(CA|PURPOSE)/.test(code ?? ''))
    return new DirectoryTrouble('certificate', code)
  return code === undefined
    ? new DirectoryTrouble('failed', message)
    : new DirectoryTrouble('unreachable', code)
}
