import { isFree } from '@tranca/dev-cluster'
import { GatewayThread } from './gateway-thread.ts'

/** The port of a development cluster's gateway. If it is taken, any free port is used. */
const USUAL_PORT = 8080
/** The gateway logs to this file descriptor, because standard output is for the result of `tranca dev`. */
const STDERR = 2

/**
 * Starts a gateway on loopback for a development cluster. It runs in this process, so it survives a killed member.
 * @param configFile the configuration of a member, whose certificate the gateway uses
 * @param port 0 means any free port. The default is the usual port, if that is free.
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
  // Test the port first, because a thread needs seconds to load the gateway before it can fail to listen.
  return (await isFree(USUAL_PORT)) ? open(USUAL_PORT).catch(() => open(0)) : open(0)
}
