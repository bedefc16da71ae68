import { readFileSync } from 'node:fs'
import { type ConnectionOptions, createSecureContext } from 'node:tls'
import type { ProbeOptions } from '@tranca/health/internal/probe'
import type { Context } from './context.ts'
import { usage } from './errors.ts'

/** Returns the command's TLS settings in the form that a probe needs, which does not use the client library. */
export function tlsOf({ network: { tls = {} }, texts }: Context): ProbeOptions['tls'] {
  const [ca, cert, key] = (['ca', 'cert', 'key'] as const).map((part) => {
    const file = tls[`${part}File`]
    return file === undefined ? tls[part] : readFileSync(file)
  })
  const name: ConnectionOptions = tls.serverName === undefined ? {} : { servername: tls.serverName }
  try {
    return { ...name, secureContext: createSecureContext({ ca, cert, key }) }
  } catch (error) {
    throw usage(texts.get('probe.badFiles', { reason: (error as Error).message }))
  }
}
