import type { personRoles } from '@tranca/protocol'

export type PersonRole = (typeof personRoles)[number]

/** `http.directory` of a configuration, with absolute paths. */
export interface DirectorySettings {
  readonly urls: readonly string[]
  readonly ca?: string | undefined
  readonly bindDn: string
  readonly bindPasswordFile: string
  readonly base: string
  /** The DNs of the groups whose members have a role. */
  readonly groups: Readonly<Partial<Record<PersonRole, readonly string[] | undefined>>>
  readonly nameAttribute?: string | undefined
  readonly timeoutMs: number
}

/** What a check has found out about one server. `node.examine` lists the troubles. */
export interface ServerStatus {
  readonly url: string
  readonly trouble?: string
  readonly detail?: string
}

/** The prefix of directory users' names in the cluster. It keeps them apart from local users and clients. */
export const DIRECTORY_PREFIX = 'ldap:'
