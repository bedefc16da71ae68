import { readFileSync } from 'node:fs'
import { isIP, type OnReadOpts } from 'node:net'
import { connect, createSecureContext, type SecureContext } from 'node:tls'
import { dialHost } from './dial-host.ts'
import { parseAddress, type Transport, wireOf } from './transport.ts'

/**
 * The TLS settings with which the nodes and this client authenticate each other. `ca`, `cert` and `key` are PEM
 * contents, not file names.
 */
export interface TlsOptions {
  /**
   * The certificates of the authorities that are trusted to sign the nodes' certificates. Default: the system's
   * authorities.
   */
  readonly ca?: string | Buffer | undefined
  /** The client's certificate, which contains the client's role. Pass it together with `key`. */
  readonly cert?: string | Buffer | undefined
  readonly key?: string | Buffer | undefined
  /**
   * The path of a PEM file to use instead of `ca`. Likewise, `certFile` and `keyFile` replace `cert` and `key`. The
   * files are read for each connection, so renewed certificates need no restart.
   */
  readonly caFile?: string | undefined
  readonly certFile?: string | undefined
  readonly keyFile?: string | undefined
  /**
   * The name that the nodes' certificates must contain. Default: the host of the dialed address. All certificates made
   * by `tranca cert init` also contain the cluster's name.
   */
  readonly serverName?: string | undefined
}

/**
 * Creates a transport that uses TLS 1.3. It rejects a node whose certificate has an unknown authority, has expired, or
 * names another host.
 *
 * @throws RangeError for certificates or keys that cannot be used
 */
export function tlsTransport(options: TlsOptions): Transport {
  const currentContext = contextSource(options)
  currentContext()
  return {
    dial(address, handlers, attempt) {
      const { host, port } = parseAddress(address)
      const secureContext = currentContext()
      const servername = options.serverName ?? (isIP(host) === 0 ? host : undefined)
      return dialHost(host, attempt, handlers, (ip, each) => {
        const target = { host: ip, port, secureContext, ...(servername !== undefined && { servername }) }
        const open = (onread: OnReadOpts) => {
          const settings = { ...target, rejectUnauthorized: true, onread }
          return connect(settings).setNoDelay(true).setKeepAlive(true, keepAliveMs)
        }
        return wireOf(open, 'secureConnect', {
          onReached: () => each.onReached?.(),
          onOpen: () => each.onOpen(),
          onData: (chunk) => each.onData(chunk),
          onDrain: () => each.onDrain(),
          onClose: (error) => each.onClose(error && explained(error)),
        })
      })
    },
  }
}

/**
 * Returns a function that provides the TLS context. That function reads the certificate files at each call, and creates
 * a new context only if the files have changed.
 */
function contextSource(options: TlsOptions): () => SecureContext {
  let last: { readonly files: string; readonly context: SecureContext } | undefined
  return () => {
    const [ca, cert, key] = (['ca', 'cert', 'key'] as const).map((part) => fileOf(options, part))
    const files = [ca, cert, key].join('\0')
    if (last?.files !== files) {
      const context = contextOf({ ca: ca ?? options.ca, cert: cert ?? options.cert, key: key ?? options.key })
      last = { files, context }
    }
    return last.context
  }
}

function fileOf(options: TlsOptions, part: 'ca' | 'cert' | 'key'): string | undefined {
  const path = options[`${part}File`]
  if (path === undefined) return undefined
  if (options[part] !== undefined)
    throw new RangeError(`tls: both ${part} and ${part}File given, expected one`)
  // Reject PEM text that was passed instead of a file name. A failure to read the file would quote the name, and so
  // could leak a private key.
  if (path.includes('-----BEGIN'))
    throw new RangeError(`tls.${part}File: PEM text given, expected a file name`)
  let text: string
  try {
    text = readFileSync(path, 'utf8')
  } catch (cause) {
    throw new RangeError(`tls.${part}File cannot be read: ${(cause as Error).message}`, { cause })
  }
  // Reject a file without PEM content. With an empty CA file, Node.js would trust the system's authorities instead.
  if (!text.includes('-----BEGIN'))
    throw new RangeError(`tls.${part}File: ${path} given, expected a PEM file`)
  return text
}

const keepAliveMs = 15_000

function contextOf({ ca, cert, key }: TlsOptions): SecureContext {
  try {
    return createSecureContext({
      minVersion: 'TLSv1.3',
      ...(ca !== undefined && { ca }),
      ...(cert !== undefined && { cert }),
      ...(key !== undefined && { key }),
    })
  } catch (cause) {
    throw new RangeError(`tls: certificate or key cannot be used: ${(cause as Error).message}`, { cause })
  }
}

/**
 * Replaces a known TLS error with an error whose message explains the problem better. Other errors are returned
 * unchanged.
 */
function explained(error: Error): Error {
  const { code } = error as NodeJS.ErrnoException
  const meaning = code === undefined ? undefined : (meanings[code] ?? validityMessage(code))
  return meaning === undefined ? error : new Error(meaning, { cause: error })
}

/**
 * Returns the message for a certificate that was rejected because of its validity dates, or undefined for other error
 * codes. The message includes this machine's time, because the certificate may be correct and a clock wrong.
 */
function validityMessage(code: string): string | undefined {
  const what = { CERT_NOT_YET_VALID: 'is not valid yet', CERT_HAS_EXPIRED: 'has ended' }[code]
  if (what === undefined) return undefined
  return `the node's certificate ${what}, or a clock is wrong: here it is ${new Date().toISOString()}`
}

const meanings: Readonly<Record<string, string>> = {
  ERR_SSL_WRONG_VERSION_NUMBER: 'the node does not speak TLS',
  ERR_SSL_PACKET_LENGTH_TOO_LONG: 'the node does not speak TLS',
  ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION: 'the node does not speak TLS 1.3',
  DEPTH_ZERO_SELF_SIGNED_CERT: "the node's certificate comes from nobody known (ca)",
  SELF_SIGNED_CERT_IN_CHAIN: "the node's certificate comes from nobody known (ca)",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "the node's certificate comes from nobody known (ca)",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "the node's certificate comes from nobody known (ca)",
  ERR_TLS_CERT_ALTNAME_INVALID: "the node's certificate is for another address (serverName)",
}
