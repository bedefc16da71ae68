import { isFree } from '@tranca/dev-cluster'
import { GatewayThread } from './gateway-thread.ts'

/** Where a development cluster's gateway listens; if another program is there, at any free port. */
const USUAL_PORT = 8080
/** Standard output belongs to what `tranca dev` tells. */
const STDERR = 2

/**
 * A gateway on loopback beside the members of a development cluster: it stays when a member is killed.
 *
 * @param configFile of a member, whose certificate it uses
 * @param port 0: any free one. Default: the usual one, if it is free.
 */
export async function startDevGateway(
  configFile: string,
  port?: number,
): Promise<{ url: string; thread: GatewayThread }> {
  const { loadConfig } = await import('@tranca/node')
  const config = loadConfig(configFile)
  const open = async (at: number) => {
    const listen = { ...config.listen, http: `127.0.0.1:${at}` }
    const thread = new GatewayThread({ ...config, listen, log: { level: 'warn' } }, STDERR)
    try {
      return { url: await thread.started, thread }
    } catch (error) {
      await thread.close()
      throw error
    }
  }
  if (port !== undefined) return open(port)
  // A thread that fails has loaded the whole gateway first: that takes seconds on a slow machine.
  return (await isFree(USUAL_PORT)) ? open(USUAL_PORT).catch(() => open(0)) : open(0)
}
