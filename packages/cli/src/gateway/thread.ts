import { dirname } from 'node:path'
import { parentPort, workerData } from 'node:worker_threads'
import type { GatewayOptions, People } from '@tranca/gateway'
import type { Config } from '@tranca/node'
import { clientAddresses, gatewayCredentials, logFor } from '@tranca/node/for-gateway'
import { readPem } from '@tranca/tool/saved-file'

// This module runs in the thread of `GatewayThread`.

const { config, logFd } = workerData as { readonly config: Config; readonly logFd: number }
const logger = logFor(config, 'gateway', logFd)

async function open() {
  // Import the gateway here, so that a failure to load it is logged too.
  const { openGateway } = await import('@tranca/gateway')
  const { monitorOptions, monitorSites, people } = await import('@tranca/monitor')
  const credentials = gatewayCredentials(config, logger, (refusal) => parentPort!.postMessage({ refusal }))
  return openGateway({
    listen: config.listen.http!,
    cluster: {
      nodes: clientAddresses(config),
      get tls() {
        return credentials?.cluster
      },
    },
    credentials: credentials?.server,
    hosts: [...config.http.hosts, ...(credentials?.hosts ?? [])],
    sites: monitorSites,
    ...monitorOptions({
      vendorUrl: config.license?.validation?.url,
      sendsUsage: config.license?.validation?.sendUsage,
    }),
    people: (await peopleOf(config)) ?? people,
    emergency: emergencyOf(config),
    log: logger,
  })
}

async function peopleOf({ http: { directory: settings } }: Config): Promise<People | undefined> {
  if (settings === undefined) return undefined
  const { Directory, peopleWith, watchDirectory } = await import('@tranca/monitor/internal/directory')
  const directory = new Directory(settings)
  watchDirectory(directory, (servers) => {
    for (const server of servers) {
      if (server.trouble === undefined) logger.info(server, 'the directory works')
      else logger.warn(server, "the directory has trouble; 'tranca user test' explains it")
    }
    parentPort!.postMessage({ directoryServers: servers })
  })
  return peopleWith(directory, settings.passwordHelp)
}

/** Returns the gateway's options for emergency mode, if `TRANCA_EMERGENCY` names the emergency key's path. */
function emergencyOf({ license }: Config): GatewayOptions['emergency'] {
  const file = process.env.TRANCA_EMERGENCY
  if (file === undefined || file === '' || license === undefined) return undefined
  const { vendorPublicKey, installationId } = license
  return {
    file,
    journal: dirname(file),
    vendorPublicKey: readPem(vendorPublicKey),
    installationId,
  }
}

async function serve(): Promise<void> {
  const gateway = await open().catch((err: unknown) => {
    logger.error({ err }, 'the gateway cannot start; it is tried again')
    throw err
  })
  process.on('uncaughtExceptionMonitor', (err) =>
    logger.error({ err }, 'the gateway failed; it starts again'),
  )
  parentPort!.once('message', () => {
    void gateway.close().finally(() => parentPort!.close())
  })
  logger.info({ url: gateway.url }, 'gateway listens')
  parentPort!.postMessage({ url: gateway.url })
}

// The bundle cannot use top-level await. A failure ends the thread as an unhandled rejection.
void serve()
