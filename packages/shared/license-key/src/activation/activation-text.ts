// Pages import this file, so it imports nothing of Node.js.

/** Where the vendor's service answers, and the public keys that it signs with: each the line inside of a PEM file. */
export interface VendorService {
  readonly url: string
  readonly publicKeys: readonly string[]
}

/** All that a cluster needs for its activation. */
export interface ActivationText {
  readonly installationId: string
  readonly code: string
  /** Absent: the cluster must know the service already. */
  readonly service?: VendorService
}

const patterns = {
  installationId: /^TR(-[0-9A-Z]{4}){4}$/i,
  code: /^[0-9A-Z]{4}-[0-9A-Z]{4}$/i,
  url: /^https?:\/\/./,
  // Every Ed25519 key begins like this. The cluster checks the rest.
  publicKey: /^MCow/,
}

/** The one line that people copy from the portal into the monitor. */
export function formatActivationText({ installationId, code, service }: ActivationText): string {
  return [installationId, code, ...(service === undefined ? [] : [service.url, ...service.publicKeys])].join(
    ' ',
  )
}

/**
 * Reads that line, also with the line breaks, quotes and other words that an e-mail adds. The command `tranca activate ID --code
 * CODE` counts too. Undefined: a part is missing, or there twice.
 */
export function readActivationText(text: string): ActivationText | undefined {
  const words = [...new Set(text.split(/[\s"'`<>“”]+/))]
  const all = (pattern: RegExp): string[] => words.filter((word) => pattern.test(word))
  const [installationId, ...moreIds] = all(patterns.installationId)
  const [code, ...moreCodes] = all(patterns.code)
  const [url, ...moreUrls] = all(patterns.url)
  const publicKeys = all(patterns.publicKey)
  if (installationId === undefined || code === undefined) return undefined
  if (moreIds.length + moreCodes.length + moreUrls.length > 0) return undefined
  if (url === undefined) return publicKeys.length === 0 ? { installationId, code } : undefined
  return publicKeys.length === 0 ? undefined : { installationId, code, service: { url, publicKeys } }
}
