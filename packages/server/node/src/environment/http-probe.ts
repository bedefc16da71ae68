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
 * Checks whether this member's HTTP gateway responds at its configured listen address. The check requests a path that
 * does not exist, because the gateway rejects that with a JSON response and needs neither a login nor the cluster to do
 * so. If the gateway is still starting, the check waits for it, within the same time limit.
 *
 * @returns undefined if no address is configured, or if the operating system chooses the port
 */
export async function probeHttp(
  address: string | undefined,
  {
    isSecure,
    gatewayStarted,
  }: { readonly isSecure: boolean; readonly gatewayStarted?: Promise<void> | undefined },
): Promise<HttpPort | undefined> {
  const [, host = '', port = '0'] = /^\[?(.*?)\]?:(\d+)$/.exec(address ?? '') ?? []
  if (address === undefined || Number(port) === 0) return undefined
  const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS)
  await Promise.race([gatewayStarted, once(signal, 'abort')])
  const request = (isSecure ? secureGet : plainGet)({
    host: LOOPBACK_OF[host] ?? host,
    port,
    path: '/v1/probe',
    agent: false,
    signal,
    // The certificate is not verified, because it names the member and not the loopback address. This is safe: the
    // request has no secret, and the response body is not used.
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
