import { statSync } from 'node:fs'
import { createSecureContext } from 'node:tls'
import { readPem } from '@tranca/tool/saved-file'
import type { ServerCredentials } from './server.ts'

/**
 * A certificate and its key (PEM files), read again when one of them has changed. Whoever renews them copies one after
 * the other: until both fit again, the last good pair stays in use, and `log` gets one line.
 *
 * @throws if they cannot be read or do not belong together at the start
 */
export function certificateFiles(
  files: { readonly cert: string; readonly key: string },
  log: (line: string) => void,
): ServerCredentials {
  const { cert, key } = files
  const read = () => {
    const options = { cert: Buffer.from(readPem(cert)), key: Buffer.from(readPem(key)) }
    createSecureContext(options)
    return options
  }
  let seen = stampOf(files)
  let known = { version: 1, options: read() }
  const refresh = () => {
    const stamp = stampOf(files)
    if (stamp === seen) return known
    seen = stamp
    try {
      known = { version: known.version + 1, options: read() }
    } catch (error) {
      log(`${cert} with ${key}: ${(error as Error).message}; the certificate from before stays in use`)
    }
    return known
  }
  return { ...known, refresh }
}

function stampOf({ cert, key }: { readonly cert: string; readonly key: string }): string {
  return [cert, key]
    .map((file) => {
      const found = statSync(file, { throwIfNoEntry: false })
      return found === undefined ? '-' : `${found.mtimeMs}:${found.size}:${found.ino}`
    })
    .join(' ')
}
