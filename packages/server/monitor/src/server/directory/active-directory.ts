import { type Entry, ExtensibleFilter } from 'ldapts'
import { type Connection, rawValues, valuesOf } from './connection.ts'
import { allOf, type Dialect, equal } from './dialect.ts'
import type { DirectorySettings } from './settings.ts'

/** The id that Active Directory and Samba list among their `supportedCapabilities`. */
export const ACTIVE_DIRECTORY = '1.2.840.113556.1.4.800'
/** The matching rule that follows groups in groups. */
const IN_CHAIN = '1.2.840.113556.1.4.1941'
/** The bit of `userAccountControl` that marks a disabled account. */
const DISABLED = 2
/** `accountExpires` counts 100 ns since 1601; 0 means never. */
const MS_FROM_1601_TO_1970 = 11_644_473_600_000

/**
 * Returns the queries for Active Directory.
 *
 * @param root the server's root entry
 */
export function activeDirectory(connection: Connection, settings: DirectorySettings, root: Entry): Dialect {
  const { base, nameAttribute = 'sAMAccountName' } = settings

  const isOwnDomain = async (attribute: 'nETBIOSName' | 'dnsRoot', domain: string) => {
    const [own = ''] = valuesOf(root, 'defaultNamingContext')
    const partitions = `CN=Partitions,${valuesOf(root, 'configurationNamingContext')[0]}`
    const filter = allOf(equal('nCName', own), equal(attribute, domain))
    return (await connection.below(partitions, filter, [], 1)).length > 0
  }

  return {
    nameAttribute,
    attributes: ['userAccountControl', 'accountExpires'],
    passwordTimeAttribute: 'pwdLastSet',

    async find(name, attributes) {
      const people = [equal('objectCategory', 'person'), equal('objectClass', 'user')]
      const by = (attribute: string, value: string) =>
        connection.below(base, allOf(...people, equal(attribute, value)), attributes, 2)
      const [, domain, account] = /^([^\\]+)\\(.+)$/.exec(name) ?? []
      if (domain && account)
        return (await isOwnDomain('nETBIOSName', domain)) ? by('sAMAccountName', account) : []
      const named = await by(nameAttribute, name)
      const [, user, suffix] = /^(.+)@([^@]+)$/.exec(name) ?? []
      if (named.length > 0 || !user || !suffix) return named
      const principals = await by('userPrincipalName', name)
      if (principals.length > 0) return principals
      // Every account also has this implicit principal name.
      return (await isOwnDomain('dnsRoot', suffix)) ? by('sAMAccountName', user) : []
    },

    isDisabled(person) {
      const expires = Number(valuesOf(person, 'accountExpires')[0] ?? 0)
      const hasExpired = expires > 0 && expires / 10_000 - MS_FROM_1601_TO_1970 <= Date.now()
      return hasExpired || (Number(valuesOf(person, 'userAccountControl')[0] ?? 0) & DISABLED) !== 0
    },

    // `memberOf` lacks the primary group, such as Domain Users. `tokenGroups` has it, but lacks distribution groups, and
    // not every service account may read it.
    async membership({ dn }) {
      const sidsOf = async (entry: string, attribute: string) =>
        rawValues(await connection.read(entry, [attribute]), attribute).map((sid) => sid.toString('hex'))
      const own = new Set(await sidsOf(dn, 'tokenGroups'))
      return async (group) => {
        const [sid] = await sidsOf(group, 'objectSid')
        if (sid === undefined) return false
        const inChain = new ExtensibleFilter({ matchType: 'memberOf', rule: IN_CHAIN, value: group })
        return own.has(sid) || (await connection.read(dn, [], inChain)) !== undefined
      }
    },
  }
}
