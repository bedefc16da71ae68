import { once } from 'node:events'
import { type IncomingMessage, get as plainGet } from 'node:http'
import { get as secureGet } from 'node:https'

const PROBE_TIMEOUT_MS = 2_000
const LOOPBACK_OF: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' }

export interface HttpPort {
  readonly address: string
  readonly trouble?: string
}

/**
 * Whether a gateway answers at the address where this node's configuration lets it listen. It asks for a path that does not
 * exist: the gateway refuses that in JSON, without a login and without the cluster.
 *
 * @returns undefined if there is no such address, or the system chooses the port
 */
export async function probeHttp(
  address: string | undefined,
  { isSecure }: { readonly isSecure: boolean },
): Promise<HttpPort | undefined> {
  const [, host = '', port = '0'] = /^\[?(.*?)\]?:(\d+)$/.exec(address ?? '') ?? []
  if (address === undefined || Number(port) === 0) return undefined
  const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS)
  const request = (isSecure ? secureGet : plainGet)({
    host: LOOPBACK_OF[host] ?? host,
    port,
    path: '/v1/probe',
    agent: false,
    signal,
    // The certificate names the member, not the loopback address. Nothing secret is sent, and no content is used.
    rejectUnauthorized: false,
  })
  request.on('error', () => {})
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    return response.headers['content-type']?.includes('json')
      ? { address }
      : { address, trouble: 'otherProgram' }
  } catch (error) {
    return {
      address,
      trouble: signal.aborted ? 'timeout' : ((error as NodeJS.ErrnoException).code ?? 'failed'),
    }
  } finally {
    request.destroy()
  }
}
