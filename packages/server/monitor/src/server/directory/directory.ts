import { personRoles } from '@tranca/protocol'
import { type Entry, PresenceFilter } from 'ldapts'
import { ACTIVE_DIRECTORY, activeDirectory } from './active-directory.ts'
import {
  type BindRefusal,
  type Connection,
  DirectoryTrouble,
  valuesOf,
  withConnection,
} from './connection.ts'
import { anyOf, type Dialect, equal } from './dialect.ts'
import type { DirectorySettings, PersonRole, ServerStatus } from './settings.ts'
import { standardLdap } from './standard-ldap.ts'

/** A person's entry. */
export interface Account {
  readonly dn: string
  /** The person's name as the directory spells it. */
  readonly name: string
  /** The highest role of the person's groups, or undefined if no group has a role. */
  readonly role: PersonRole | undefined
  readonly isDisabled: boolean
  /** A value that changes with the password, or empty if the server does not keep one. */
  readonly passwordTime: string
}

type Found = Account | 'nobody' | 'ambiguousName'

const groupClasses = ['group', 'groupOfNames', 'groupOfUniqueNames', 'groupOfMembers', 'posixGroup']

/** The company's directory: the first of its servers that answers. */
export class Directory {
  readonly #settings: DirectorySettings
  /** The servers that have failed. They are asked last until they answer again. */
  readonly #failing = new Set<string>()
  /** A listener that gets the result of each query about a person, for each server that was asked. */
  onAsked: (server: ServerStatus, name: string) => void = () => undefined

  constructor(settings: DirectorySettings) {
    this.#settings = settings
  }

  /** @throws DirectoryTrouble */
  lookUp(name: string): Promise<Found> {
    return this.#ask(name, (connection) => this.#find(connection, name))
  }

  /**
   * @param mayTry is called once, before the password is sent for an entry; what it throws ends the attempt
   * @throws DirectoryTrouble
   */
  async verify(
    name: string,
    password: string,
    mayTry: (account: Account) => void,
  ): Promise<Found | BindRefusal> {
    let isAllowed = false
    const result = await this.#ask(name, async (connection) => {
      const found = await this.#find(connection, name)
      if (typeof found === 'string') return found
      try {
        if (!isAllowed) mayTry(found)
        isAllowed = true
      } catch (error) {
        // The error of `mayTry` is returned instead of thrown, so that it does not count as a failure of the server.
        return { error }
      }
      return (await connection.bind(found.dn, password)) ?? found
    })
    if (typeof result === 'object' && 'error' in result) throw result.error
    return result
  }

  /** Tries on each server what a sign-in needs, without a person. */
  check(): Promise<ServerStatus[]> {
    const check = async (url: string): Promise<ServerStatus> => {
      try {
        const missing = await this.#at(url, (connection) => this.#missingGroup(connection))
        return missing === undefined ? { url } : { url, trouble: 'groupMissing', detail: missing }
      } catch (error) {
        return statusOf(url, error)
      }
    }
    return Promise.all(this.#settings.urls.map(check))
  }

  async #missingGroup(connection: Connection): Promise<string | undefined> {
    const { base, groups } = this.#settings
    const { nameAttribute: attribute } = await this.#dialectOf(connection)
    const people = await connection.below(base, new PresenceFilter({ attribute }), [], 1)
    if (people.length === 0) throw new DirectoryTrouble('noPeople', attribute)
    const isGroup = anyOf(...groupClasses.map((name) => equal('objectClass', name)))
    for (const group of personRoles.flatMap((role) => groups[role] ?? [])) {
      if ((await connection.read(group, [], isGroup)) === undefined) return group
    }
    return undefined
  }

  async #find(connection: Connection, typed: string): Promise<Found> {
    const dialect = await this.#dialectOf(connection)
    const { nameAttribute, passwordTimeAttribute } = dialect
    const [entry, other] = await dialect.find(typed, [
      nameAttribute,
      passwordTimeAttribute,
      ...dialect.attributes,
    ])
    if (other !== undefined) return 'ambiguousName'
    const [name] = valuesOf(entry, nameAttribute)
    if (entry === undefined || name === undefined) return 'nobody'
    // The cluster knows the person by the directory's spelling of the name, so that spelling must be unique too.
    if (name !== typed && (await dialect.find(name, [])).length > 1) return 'ambiguousName'
    return {
      dn: entry.dn,
      name,
      role: await this.#roleOf(entry, dialect),
      isDisabled: dialect.isDisabled(entry),
      passwordTime: valuesOf(entry, passwordTimeAttribute)[0] ?? '',
    }
  }

  async #roleOf(person: Entry, dialect: Dialect): Promise<PersonRole | undefined> {
    const isMember = await dialect.membership(person)
    for (const role of ['admin', 'keyUser', 'monitor'] as const) {
      for (const group of this.#settings.groups[role] ?? []) if (await isMember(group)) return role
    }
    return undefined
  }

  async #dialectOf(connection: Connection): Promise<Dialect> {
    const contexts = ['namingContexts', 'defaultNamingContext', 'configurationNamingContext']
    const root = await connection.read('', ['supportedCapabilities', ...contexts])
    return root !== undefined && valuesOf(root, 'supportedCapabilities').includes(ACTIVE_DIRECTORY)
      ? activeDirectory(connection, this.#settings, root)
      : standardLdap(connection, this.#settings, root)
  }

  async #ask<T>(name: string, work: (connection: Connection) => Promise<T>): Promise<T> {
    const rank = (url: string) => Number(this.#failing.has(url))
    let trouble: unknown
    for (const url of this.#settings.urls.toSorted((one, other) => rank(one) - rank(other))) {
      try {
        const result = await this.#at(url, work)
        this.onAsked({ url }, name)
        return result
      } catch (error) {
        this.onAsked(statusOf(url, error), name)
        trouble ??= error
      }
    }
    throw trouble
  }

  async #at<T>(url: string, work: (connection: Connection) => Promise<T>): Promise<T> {
    try {
      const result = await withConnection(url, this.#settings, work)
      this.#failing.delete(url)
      return result
    } catch (error) {
      this.#failing.add(url)
      throw error
    }
  }
}

function statusOf(url: string, error: unknown): ServerStatus {
  const { trouble, detail } = error as DirectoryTrouble
  return { url, trouble, detail }
}
