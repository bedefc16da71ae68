import { parse } from 'tldts'

/** They give names to their customers' machines, and the Public Suffix List lacks some of those domains. */
const PROVIDERS =
  /(^|\.)(amazonaws\.com|azure\.com|googleusercontent\.com|oraclecloud\.com|nip\.io|sslip\.io)$/

/** Whether the names directly below a domain may belong to different owners: `com`, `com.br`, `duckdns.org`; not `corp`. */
export function isPublicSuffix(domain: string): boolean {
  const below = `x.${domain}`
  const { isIcann, isPrivate, publicSuffix } = parse(below, {
    allowPrivateDomains: true,
    validateHostname: false,
  })
  const isListed = isIcann === true || isPrivate === true
  return (isListed && (publicSuffix === domain || publicSuffix === below)) || PROVIDERS.test(domain)
}
