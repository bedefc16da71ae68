import { X509Certificate } from 'node:crypto'
import type { Logger } from 'pino'
import type { Config } from '../config/schema.ts'
import { NodeError } from '../errors.ts'
import { Credentials } from './credentials.ts'

/**
 * The first major version of Node.js that can serve certificates with different key types (such as RSA and EC) on one
 * port. If the types differ, earlier versions present the port's default certificate instead of the one for the
 * requested host name (SNI).
 */
const MIXED_KEYS_NODE = 24

/**
 * Loads the separate certificate for browsers from the setting `tls.browsers`. Returns undefined if the setting is
 * absent. Connections that get this certificate trust the same authorities for client certificates as the client port
 * does.
 *
 * @param shown the certificate that the HTTP port presents for all other host names
 * @throws {NodeError} CONFIG_INVALID if the files are unusable, or this version of Node.js cannot mix the two key types
 */
export function browserCredentials(
  tls: NonNullable<Config['tls']>,
  shown: Credentials,
  logger: Logger,
): Credentials | undefined {
  if (tls.browsers === undefined) return undefined
  const browsers = new Credentials('tls.browsers', { ca: (tls.client ?? tls).ca, ...tls.browsers }, logger)
  const [own, other] = [browsers, shown].map(
    ({ options }) => new X509Certificate(String(options.cert)).publicKey.asymmetricKeyType,
  )
  if (own === other || Number.parseInt(process.versions.node, 10) >= MIXED_KEYS_NODE) return browsers
  const expected = `expected one of type ${other}, or Node ${MIXED_KEYS_NODE} as in the packages`
  throw new NodeError(
    'CONFIG_INVALID',
    `tls.browsers.key: ${tls.browsers.key} is of type ${own}, ${expected}`,
  )
}

/**
 * Returns true if the separate certificate for browsers should be presented for the requested host name. If the
 * member's own certificate (`shown`) lists that name, a wildcard match in the browsers' certificate is not enough.
 * Programs that request such a name may trust only the cluster's own authority.
 */
export function isForBrowsers(name: string, browsers: Credentials, shown: Credentials): boolean {
  const has = ({ options }: Credentials, wildcards: boolean) =>
    new X509Certificate(String(options.cert)).checkHost(name, { subject: 'never', wildcards }) !== undefined
  return /^[\w.-]+$/.test(name) && has(browsers, !has(shown, false))
}
