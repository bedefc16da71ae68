import { openAdmin, TrancaError } from '@tranca/client'
import { type Cluster, clientOptions, keyFile, type World } from '@tranca/simulator'

const againMs = 100

/** Installs a license key that asks for hardlocks, as soon as somebody leads. */
export async function installLicense(world: World, cluster: Cluster): Promise<void> {
  const host = world.addHost('admin')
  const admin = openAdmin(cluster.clientAddresses, { ...clientOptions(world, host), deadlineMs: 10_000 })
  try {
    const file = keyFile(1, cluster.dongles?.consent)
    for (let isDone = false; !isDone;) {
      isDone = await admin.request({ op: 'key.install', file, force: true }).then(
        () => true,
        (error: unknown) => {
          if (!(error instanceof TrancaError)) throw error
          // The answer to an earlier try was lost.
          return error.code === 'keyReplayed'
        },
      )
      if (!isDone) await new Promise<void>((resolve) => host.after(againMs, resolve))
    }
  } finally {
    await admin.close()
  }
}
