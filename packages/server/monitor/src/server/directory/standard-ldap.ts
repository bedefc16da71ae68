import type { Entry, Filter } from 'ldapts'
import { type Connection, DirectoryTrouble, valuesOf } from './connection.ts'
import { allOf, anyOf, type Dialect, equal } from './dialect.ts'
import type { DirectorySettings } from './settings.ts'

/** The value of `pwdAccountLockedTime` for a lock that only an administrator ends. */
const LOCKED_FOR_GOOD = '000001010000Z'
const DAY_MS = 86_400_000
/** The limit on the groups of one person. OpenLDAP sends at most 500 entries, unless it is set up for more. */
const GROUPS_MAX = 2_000

/**
 * Returns the queries for OpenLDAP and similar servers.
 *
 * @param root the server's root entry
 */
export function standardLdap(
  connection: Connection,
  settings: DirectorySettings,
  root: Entry | undefined,
): Dialect {
  const { base, nameAttribute = 'uid' } = settings
  // Groups are searched in the whole tree that contains `base`, because they usually lie beside the people, not below
  // them.
  const plain = (dn: string) => `,${dn.toLowerCase().replaceAll(' ', '')}`
  const tree =
    valuesOf(root, 'namingContexts').find((context) => plain(base).endsWith(plain(context))) ?? base

  return {
    nameAttribute,
    attributes: ['uid', 'pwdAccountLockedTime', 'nsAccountLock', 'shadowExpire'],
    passwordTimeAttribute: 'pwdChangedTime',

    find: (name, attributes) => connection.below(base, equal(nameAttribute, name), attributes, 2),

    isDisabled(person) {
      const lastDay = Number(valuesOf(person, 'shadowExpire')[0] ?? -1)
      return (
        valuesOf(person, 'pwdAccountLockedTime').includes(LOCKED_FOR_GOOD) ||
        valuesOf(person, 'nsAccountLock')[0]?.toLowerCase() === 'true' ||
        (lastDay > 0 && lastDay * DAY_MS <= Date.now())
      )
    },

    async membership(person) {
      const byName = valuesOf(person, 'uid').map((uid) =>
        allOf(equal('objectClass', 'posixGroup'), equal('memberUid', uid)),
      )
      const groups = new Set<string>()
      let filter = anyOf(hasMember([person.dn]), ...byName)
      for (;;) {
        const found = await connection.all(tree, filter)
        if (found === undefined)
          throw new DirectoryTrouble('failed', `${person.dn}: more groups than the server's size limit`)
        const added = found.map(({ dn }) => dn).filter((dn) => !groups.has(dn))
        if (added.length === 0) break
        for (const dn of added) groups.add(dn)
        if (groups.size >= GROUPS_MAX)
          throw new DirectoryTrouble('failed', `${person.dn}: ${GROUPS_MAX} groups or more`)
        filter = hasMember(added)
      }
      // The server answers with its own spelling of the DN.
      return async (group) => groups.has((await connection.read(group, []))?.dn ?? '')
    },
  }
}

/**
 * Returns a filter for the groups that contain one of these DNs. The test of the class lets the server use an index,
 * which `uniqueMember` lacks.
 */
function hasMember(dns: readonly string[]): Filter {
  const unique = anyOf(...dns.map((dn) => equal('uniqueMember', dn)))
  return anyOf(
    ...dns.map((dn) => equal('member', dn)),
    allOf(equal('objectClass', 'groupOfUniqueNames'), unique),
  )
}
