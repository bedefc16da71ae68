import { X509Certificate } from 'node:crypto'
import type { Logger } from 'pino'
import type { Config } from '../config/schema.ts'
import { Credentials } from './credentials.ts'

/**
 * Loads the separate certificate for browsers from the setting `tls.browsers`. Returns undefined if the setting is
 * absent. Connections that get this certificate trust the same authorities for client certificates as the client port
 * does.
 *
 * @throws {NodeError} CONFIG_INVALID if the files are unusable
 */
export function browserCredentials(tls: NonNullable<Config['tls']>, logger: Logger): Credentials | undefined {
  if (tls.browsers === undefined) return undefined
  return new Credentials('tls.browsers', { ca: (tls.client ?? tls).ca, ...tls.browsers }, logger)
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
