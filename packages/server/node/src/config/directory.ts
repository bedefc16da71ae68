import { z } from 'zod'
import { loopback } from './validation-url.ts'

const SERVERS_MAX = 4
const GROUPS_MAX = 16

const dn = z
  .string()
  .max(512)
  .regex(/^\s*[A-Za-z][\w-]*\s*=\s*\S/, "expected a distinguished name, such as 'OU=IT,DC=example,DC=com'")

const listOf = <T extends z.ZodType>(one: T, max: number) =>
  z.preprocess((given) => (typeof given === 'string' ? [given] : given), z.array(one).min(1).max(max))

const groups = listOf(dn, GROUPS_MAX).optional()

/**
 * Returns the schema of the settings for the company's LDAP directory, through which people sign in to the monitor (the
 * web console).
 *
 * @param path the schema of a file path
 */
export const directorySchema = (path: z.ZodString) =>
  z
    .strictObject({
      /**
       * The LDAP servers as `ldaps://host[:port]`, in the order in which they are tried. `ldap://` is allowed only for
       * a loopback address.
       */
      urls: listOf(z.string(), SERVERS_MAX),
      /**
       * The PEM file with the certificate authority of the LDAP servers. The default is the public authorities that
       * Node.js trusts.
       */
      ca: path.optional(),
      /**
       * The service account that searches for users in the LDAP directory: a DN or, for Active Directory,
       * `name@domain`.
       */
      bindDn: z.string().min(1).max(512),
      /**
       * The file with the password of the LDAP service account. The file is refused if it is open to users other than
       * its owner and the groups of the member's process.
       */
      bindPasswordFile: path,
      /** The base DN under which users are searched in the LDAP directory. */
      base: dn,
      /** The LDAP groups that grant each role. A user who is in several groups gets the highest role. */
      groups: z.strictObject({ admin: groups, keyUser: groups, monitor: groups }),
      /**
       * The LDAP attribute that holds the login name. The default is `sAMAccountName` for Active Directory, and `uid`
       * for other servers.
       */
      nameAttribute: z
        .string()
        .regex(/^[A-Za-z][A-Za-z0-9-]{0,63}$/, 'expected the name of an attribute, such as uid')
        .optional(),
      /** A text that tells users where they can change their password. */
      passwordHelp: z.string().min(1).max(300).optional(),
      /** The total timeout for all requests that one sign-in sends to one LDAP server. */
      timeoutMs: z.int().min(100).max(20_000).default(5_000),
    })
    // The LDAP URLs are validated on the enclosing object and not on their own field. The error for a field quotes the
    // field's value, and a URL may contain a password.
    .superRefine(({ urls, groups }, context) => {
      const hasGroup = Object.values(groups).some((dns) => dns !== undefined)
      const message =
        urls.map(complaintAbout).find((complaint) => complaint !== undefined) ??
        (hasGroup ? undefined : 'groups: empty; expected a group for admin, keyUser or monitor')
      if (message !== undefined) context.addIssue({ code: 'custom', message })
    })

function complaintAbout(text: string): string | undefined {
  const expected = 'expected ldaps://host or ldaps://host:port'
  if (text.includes('@'))
    return `urls: has credentials; write them into bindDn and bindPasswordFile; ${expected}`
  if (!/^ldaps?:\/\/[^\s/?#]+\/?$/.test(text) || !URL.canParse(text))
    return `urls: not such an address; ${expected}`
  const { protocol, hostname } = new URL(text)
  if (protocol === 'ldaps:' || loopback.test(hostname)) return undefined
  return `urls: ldap://${hostname} would send passwords in plain text; ${expected}`
}
