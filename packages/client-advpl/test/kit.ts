import { join } from 'node:path'
import { openAdmin } from '@tranca/client'
import { kitKey } from '@tranca/client-kit'
import { startDevCluster } from '@tranca/dev-cluster'
import { openGateway } from '@tranca/gateway'
import { generateKeyPair } from '@tranca/license-key'
import type { Test } from 'tap'

/** A cluster of one member and its gateway. Both end with the test. */
export async function startCluster(t: Test) {
  const vendor = generateKeyPair()
  const directory = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
  const vendorPublicKey = join(directory, 'vendor.pem')
  const cluster = await startDevCluster({ directory, members: 1, ports: 'free', vendorPublicKey })
  t.teardown(() => cluster.close())
  await cluster.whenReady()
  const gateway = await openGateway({ listen: '127.0.0.1:0', cluster: { nodes: cluster.addresses } })
  t.teardown(() => gateway.close())
  const installKey = async () => {
    const admin = openAdmin(cluster.addresses)
    await admin.request({ op: 'key.install', file: kitKey(vendor.privateKeyPem) })
    await admin.close()
  }
  /** Returns the number of commands that the cluster has executed. Each one takes at most one Raft entry. */
  const commands = async () => {
    const text = await (await fetch(`http://${cluster.members[0]!.admin}/metrics`)).text()
    return Number(/^tranca_commands_total\S* (\d+)/m.exec(text)![1])
  }
  return { directory, cluster, gateway, installKey, commands }
}
