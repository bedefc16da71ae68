import { createPublicKey, X509Certificate } from 'node:crypto'
import { dirname, resolve } from 'node:path'
import { isLoopback, isWildcard, parseAddress } from '@tranca/protocol'
import { readPem } from '@tranca/tool/saved-file'
import { readSettings } from '@tranca/tool/settings'
import { z } from 'zod'
import { addressList } from './headers.ts'

const target = z.url({ protocol: /^https?$/, error: 'expected an address such as http://127.0.0.1:8080' })

const uri = z
  .strictObject({
    /** The path prefix of this route. If several routes match a request, the one with the longest prefix is used. */
    path: z.string().startsWith('/'),
    target,
    /**
     * For an `https` target, the file with the certificate authorities against which the target's certificate is
     * verified. Default: the authorities that Node.js trusts.
     */
    ca: z.string().min(1).optional(),
    /**
     * If true, each request takes a license unit. If false, each thread of the service keeps a unit for as long as the
     * proxy runs.
     */
    stateless: z.boolean().default(true),
    feature: z.string().min(1).optional(),
    product: z.int().positive().optional(),
    module: z.int().nonnegative().optional(),
    threads: z.int().min(1).max(10_000).default(1),
    /** The time limit for the target service to begin its response, counted from the last byte of the request. */
    timeoutMs: z.int().min(100).max(3_600_000).default(60_000),
  })
  .refine(
    ({ feature, product, module }) =>
      [feature, product, module].filter((one) => one !== undefined).length === 1,
    {
      error: 'expected one of feature, product and module',
    },
  )
  .refine(({ ca, target }) => ca === undefined || /^https:/i.test(target), {
    path: ['ca'],
    error: 'expected only with an https target',
  })

const schema = z.strictObject({
  /** The address to listen on, as `host:port`. */
  listen: z.string().refine(isAddress, { error: 'expected host:port, such as 0.0.0.0:8443' }),
  /** The certificate and private key files for HTTPS. Their paths are relative to the configuration file. */
  tls: z.strictObject({ cert: z.string(), key: z.string() }).optional(),
  /** If true, plain HTTP is allowed even on a listen address that other machines can reach. */
  insecure: z.boolean().default(false),
  /**
   * The addresses or networks of trusted proxies in front of this reverse proxy. Their `X-Forwarded-Proto` and
   * `X-Forwarded-Host` headers are passed on to the service.
   */
  proxies: z
    .array(
      z.string().refine(isNetwork, { error: 'expected an IP address, or a network such as 10.0.0.0/24' }),
    )
    .optional(),
  /**
   * The settings for verifying an emergency key. They have the same meaning as `license` in a member's configuration.
   */
  license: z
    .strictObject({ vendorPublicKey: z.string().min(1), installationId: z.string().min(1).optional() })
    .optional(),
  uris: z.array(uri).min(1),
})

export type GateConfig = z.infer<typeof schema>
export type GateUri = z.infer<typeof uri>

/**
 * Reads and validates the configuration file of a gate (the licensing reverse proxy).
 *
 * @throws Error that names the file, the invalid field and the expected value
 */
export function loadGateConfig(file: string): GateConfig {
  const data = readSettings(file, schema)
  if (
    data.tls === undefined &&
    !data.insecure &&
    (isWildcard(data.listen) || !isLoopback(data.listen, { listen: true }))
  ) {
    throw new Error(
      `${file}: listen: ${data.listen} can be reached by others without encryption: expected tls, or insecure: true`,
    )
  }
  const from = (path: string) => resolve(dirname(file), path)
  const uris = data.uris.map((one, at) => {
    if (one.ca === undefined) return one
    try {
      // Parse the `ca` file at startup. TLS would silently ignore a file without certificates, and every request would
      // then fail.
      new X509Certificate(readPem(from(one.ca)))
      return { ...one, ca: from(one.ca) }
    } catch (cause) {
      throw new Error(
        `${file}: uris.${at}.ca: ${one.ca}: expected a file with certificates (PEM): ${(cause as Error).message}`,
        { cause },
      )
    }
  })
  const { tls, license } = data
  return {
    ...data,
    uris,
    ...(tls && { tls: { cert: from(tls.cert), key: from(tls.key) } }),
    ...(license && { license: { ...license, vendorPublicKey: vendorKeyIn(file, license.vendorPublicKey) } }),
  }
}

/**
 * Returns the absolute path of the vendor's public key file, after checking that the file holds a public key. Without
 * this check, a wrong file would be noticed only on the day of an emergency.
 */
function vendorKeyIn(file: string, given: string): string {
  const path = resolve(dirname(file), given)
  try {
    createPublicKey(readPem(path))
    return path
  } catch (cause) {
    throw new Error(
      `${file}: license.vendorPublicKey: ${given}: expected a file with a public key (PEM): ${(cause as Error).message}`,
      { cause },
    )
  }
}

function isAddress(text: string): boolean {
  try {
    parseAddress(text, { listen: true })
    return true
  } catch {
    return false
  }
}

function isNetwork(text: string): boolean {
  try {
    addressList([text])
    return true
  } catch {
    return false
  }
}
